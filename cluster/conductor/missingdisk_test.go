// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
)

// problemsSoon returns the list of problems after the watcher's next turns, and wants some parts in it.
func (r flowRig) problemsSoon(parts ...string) string {
	time.Sleep(2 * time.Minute)
	return r.want(200, "GET", "x/problems", "", parts...)
}

// provideUncleaned makes a node available although its cleaning has failed.
func (r flowRig) provideUncleaned(name string) {
	r.move(name, "manage", "", "manageable")
	r.set(name, "/automated_clean", "false")
	r.move(name, "provide", "", "available")
	r.set(name, "/automated_clean", "true")
}

func TestADiskThatMissedItsCleaningReachesNoTenant(t *testing.T) { // D5
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) {
			c.Policy.AutomatedClean = true
			c.Health.Interval = 15 * time.Minute
		})
		data := localDrive("sdb", "HIDDEN", 800)
		name := r.deployed(0, localDrive("sda", "OS", 480), data)

		r.farm.DetachLastDrive(0)
		r.move(name, "deleted", "", "clean failed", "HIDDEN) was not erased", `"maintenance":false`)
		r.want(200, "GET", "x/nodes/"+name+"/timeline", "", "HIDDEN")
		r.problemsSoon("missing, and not erased", "HIDDEN")
		r.provideUncleaned(name)

		r.farm.AttachDrive(0, data)
		r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum))
		r.moveChanges(0, "active", "deploy failed", nil, "earlier tenant")
		r.problemsSoon("back, and not erased")

		r.moveChanges(0, "deleted", "available", []string{"HIDDEN", "OS"}, `"last_error":null`)
		require.NotContains(t, r.problemsSoon(), "not erased")
	})
}

func TestAReturnedDiskStopsDeploymentsWithoutAnImage(t *testing.T) { // D5
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) {
			c.Policy.AutomatedClean = true
			c.Policy.Enabled["deploy"] = append(c.Policy.Enabled["deploy"], "custom-agent", "ramdisk")
		})
		data := localDrive("sdb", "HIDDEN", 800)
		name := r.deployed(0, localDrive("sda", "OS", 480), data)
		missAndReturn := func() {
			r.farm.DetachLastDrive(0)
			r.move(name, "deleted", "", "clean failed")
			r.provideUncleaned(name)
			r.farm.AttachDrive(0, data)
		}

		missAndReturn()
		r.set(name, "/deploy_interface", `"custom-agent"`)
		r.move(name, "active", stepsOf("deploy", `deploy.example_install,"args":{},"priority":80`), "deploy failed", "earlier tenant")

		missAndReturn()
		r.set(name, "/deploy_interface", `"ramdisk"`)
		r.set(name, "/instance_info", fmt.Sprintf(`{"kernel":%q,"ramdisk":%[1]q}`, r.url))
		r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"active"}`, "earlier tenant")

		r.set(name, "/driver_info/removed_disk", `"HIDDEN"`)
		r.move(name, "active", "", "active")
	})
}

func TestACleaningFailsUntilAMissingDiskIsAccountedFor(t *testing.T) { // D5
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) {
			c.Policy.AutomatedClean = true
			c.Health.Interval = 15 * time.Minute
		})
		name := r.deployed(0, localDrive("sda", "OS", 480), localDrive("sdb", "PULLED", 800))

		r.farm.DetachLastDrive(0)
		r.want(400, "PATCH", "nodes/"+name, `[{"op":"add","path":"/driver_info/removed_disk","value":true}]`, "serial number")
		r.moveChanges(0, "deleted", "clean failed", []string{"OS"}, "PULLED", "removed_disk")
		r.move(name, "manage", "", "manageable")
		r.move(name, "clean", stepsOf("clean", "deploy.erase_devices"), "clean failed", "PULLED")
		r.want(400, "PATCH", "nodes/"+name, `[{"op":"add","path":"/driver_info/removed_disk","value":"TYPO"}]`)
		r.set(name, "/driver_info/removed_disk", `"pulled"`)
		r.move(name, "manage", "", "manageable")
		r.move(r.withImage(name), "active", "", "active")
		require.NotContains(t, r.problemsSoon(), "not erased")

		r.farm.SetDrives(0, []agents.Drive{})
		r.move(name, "deleted", "", "clean failed", "The agent lists no disk")
	})
}

func TestBothNodesShowASharedDiskUntilItIsGivenUp(t *testing.T) { // D4
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 2, func(c *Config) {
			c.Policy.AutomatedClean = true
			c.Health.Interval = 15 * time.Minute
		})
		prod := r.deployed(1, localDrive("sda", "PROD", 480), sanDrive("sdb", "0x61"))
		free := r.inspected(0, []agents.Drive{localDrive("sda", "OS", 480), sanDrive("sdb", "0x61")})
		r.moveChanges(0, "provide", "clean failed", nil, "removed_disk")
		r.problemsSoon("also found in another machine", "belongs to another node")

		r.set(prod, "/driver_info/removed_disk", `"0x61"`)
		r.afterFailedCleaning(free)
		r.moveChanges(0, "provide", "available", []string{"LUN0x61", "OS"})
		require.NotContains(t, r.problemsSoon(), "another")
	})
}

func TestAfterDoubtAnErasedDiskReplacesAPulledRootDisk(t *testing.T) { // D3, L6
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		var cfg Config
		r := newFlowRig(t, 1, func(c *Config) {
			c.Policy.AutomatedClean = true
			cfg = *c
		})
		name := r.withImage(r.inspected(0, []agents.Drive{localDrive("sda", "DATA", 800), localDrive("sdb", "OS", 480)}))

		cfg.APIListen = strings.TrimPrefix(r.c.apiURL, "http://")
		cfg.Boot.Listen = strings.TrimPrefix(r.c.bootURL, "http://")
		stop(t, r.c)
		r.c = startAfterADay(t, cfg)
		r.want(200, "GET", "x/doubt", "", `"open":true`)
		time.Sleep(3 * cfg.SyncInterval)
		r.want(200, "DELETE", "x/doubt", "")

		r.farm.DetachLastDrive(0)
		written := r.changes(0, func() { r.move(name, "active", "", "active") })
		require.Equal(t, []string{"DATA"}, written)
	})
}
