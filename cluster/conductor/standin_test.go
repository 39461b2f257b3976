// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// enrollPlainly creates a manageable node with a port. Unless more says so, it names no interface.
func (r flowRig) enrollPlainly(i int, more string) string {
	r.t.Helper()
	name := fmt.Sprint("m", i)
	id := field(r.want(201, "POST", "nodes", simulatedNode(r.bmcs, i, name, more)), "uuid")
	r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":%q}`, id, r.bmcs.MAC(i)))
	r.move(name, "manage", "", "manageable")
	return name
}

// planOf returns the plan of a provision request for one node.
func (r flowRig) planOf(name, target string, parts ...string) string {
	r.t.Helper()
	return r.want(200, "POST", "x/plan", fmt.Sprintf(`{"selector":%q,"verb":"provision","target":%q}`, name, target), parts...)
}

func TestWithoutARamdiskNoStateClaimsWhatWasNotDone(t *testing.T) { // F5
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 2, func(c *Config) { c.Direct.Kernel, c.Direct.Ramdisk, c.Policy.AutomatedClean = "", "", true })
		r.want(201, "POST", "nodes", `{"driver":"fake-hardware"}`, `"deploy_interface":"fake"`)
		name := r.enrollPlainly(0, "")
		r.want(200, "GET", "nodes/"+name, "", `"deploy_interface":"direct"`, `"network_interface":"noop"`)
		refuses := func(target string) {
			t.Helper()
			r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"`+target+`"}`, "deploy_ramdisk", "FIRST-RACK.md")
			r.planOf(name, target, `"refused":1`, `"running":0`, `"losses":[]`, "deploy_ramdisk")
		}

		refuses("provide")
		r.move(name, "adopt", "", "active")
		r.bmcs.BMC(0).SetPower(true)
		refuses("rebuild")
		refuses("deleted")
		assert.True(t, r.bmcs.BMC(0).Power())

		r.set(name, "/automated_clean", "false")
		r.planOf(name, "deleted", "No step erases the disks")
		r.move(name, "deleted", "", "available")
		assert.False(t, r.bmcs.BMC(0).Power())
		refuses("active")

		patch := fmt.Sprintf(`[{"op":"add","path":"/driver_info/deploy_kernel","value":%q},{"op":"add","path":"/driver_info/deploy_ramdisk","value":%[1]q}]`, r.url)
		own := r.enrollPlainly(1, "")
		r.want(200, "PATCH", "nodes/"+own, patch)
		r.move(own, "provide", "", "available")
		assert.NotContains(t, r.want(200, "GET", "nodes/"+own+"/history?detail=true", ""), "were not erased")
	})
}

func TestWithoutARamdiskAnInstanceFromMemoryEndsAndItsCleaningFails(t *testing.T) { // F5
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) { c.Direct.Kernel, c.Direct.Ramdisk, c.Policy.AutomatedClean = "", "", true })
		name := r.enrollPlainly(0, `,"deploy_interface":"ramdisk","automated_clean":false`)
		r.move(name, "provide", "", "available")
		r.set(name, "/automated_clean", "true")
		r.set(name, "/instance_info", fmt.Sprintf(`{"kernel":%q,"ramdisk":%[1]q}`, r.url))
		r.move(name, "active", "", "active")

		r.planOf(name, "deleted", "It will be switched off. Its instance", "the cleaning fails before it erases anything")
		r.move(name, "deleted", "", "clean failed", "deploy_ramdisk")
		assert.False(t, r.bmcs.BMC(0).Power())
	})
}

func TestAPlanIsCertainOfARefusalOnlyIfNoConductorHasARamdisk(t *testing.T) { // F5
	slow.Costly(t)
	for ramdisk, want := range map[string]string{"": `"refused":1`, "file:///agent": "will probably be refused"} {
		machines := simulated(t, 1) // it outlasts the conductors
		cs := several(t, 2, func(i int, cfg *Config) {
			cfg.Policy.AutomatedClean = true
			if i == 1 {
				cfg.Direct.Kernel, cfg.Direct.Ramdisk = ramdisk, ramdisk
			}
		})
		agree(t, cs...)
		managed(t, cs[0], machines, 1)
		testwait.Until(t, "the plan says "+want, func() bool {
			_, text := ask(t, cs[0], "POST", "/v1/x/plan", `{"selector":"m0","verb":"provision","target":"provide"}`)
			return strings.Contains(text, want) && strings.Contains(text, "deploy_ramdisk")
		})
	}
}

func TestAPlanPromisesOnlyThePowerOffThatFollows(t *testing.T) { // F5
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 4, func(c *Config) { c.Policy.AutomatedClean = true })
		for i, c := range []struct {
			fields, sentence string
			staysOn          bool
		}{
			{`,"deploy_interface":"fake"`, "is in use. Its instance will be removed.", true},
			{`,"automated_clean":false`, "It will be switched off. Its instance", false},
			{`,"automated_clean":false,"disable_power_off":true`, "is in use. Its instance will be removed.", true},
			{`,"disable_power_off":true`, "It will be restarted, and disks erased", true},
		} {
			r.bmcs.BMC(i).SetPower(true)
			name := r.enrollPlainly(i, c.fields)
			r.move(name, "adopt", "", "active")
			r.planOf(name, "deleted", c.sentence)
			r.move(name, "deleted", "", "available")
			assert.Equal(t, c.staysOn, r.bmcs.BMC(i).Power(), c.fields)
		}
	})
}
