// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/deploy/direct"
	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/persistence/archive"
)

func (u jobUser) erasures(targets string) (all []*client.Erasure) {
	for e, err := range u.Erasures(u.t.Context(), client.ErasureQuery{Targets: targets}) {
		require.NoError(u.t, err)
		all = append(all, e)
	}
	slices.SortFunc(all, func(a, b *client.Erasure) int { return a.FinishedAt.Compare(b.FinishedAt) })
	return all
}

// lastErasure checks how many records m0 has, the summary of the newest, and whether the node counts as erased.
func (u jobUser) lastErasure(count int, summary string, erased bool) *client.Erasure {
	u.t.Helper()
	all := u.erasures("m0")
	require.Len(u.t, all, count)
	e := all[count-1]

	var disks []string
	for _, disk := range e.Disks {
		disks = append(disks, disk.Serial+" "+disk.Result+disk.Method)
	}
	slices.Sort(disks)
	require.Equal(u.t, summary, fmt.Sprintf("%s %s: %s", e.Operation, e.Result, strings.Join(disks, ", ")))
	require.Equal(u.t, erased, u.selected("erased_at=*") == "m0")
	return e
}

// awaitErasing waits until the agent of a node runs erase_devices.
func (r flowRig) awaitErasing(name string) {
	testwait.Until(r.t, "erase_devices", func() bool {
		_, answer := r.send("GET", "nodes/"+name, "")
		return strings.Contains(answer, `"step":"erase_devices"`) && strings.Contains(answer, `"provision_state":"clean wait"`)
	})
}

type takenBackup struct{ bytes.Buffer }

func takeBackup(t *testing.T, c *Conductor) *takenBackup {
	b := &takenBackup{}
	_, err := c.store.Backup(b)
	require.NoError(t, err)
	return b
}

// restore runs a conductor on the backup for some checks.
func (b *takenBackup) restore(t *testing.T, cfg Config, check func(jobUser)) {
	cfg.DataDir = t.TempDir()
	_, err := archive.Restore(bytes.NewReader(b.Bytes()), archive.RestoreConfig{Dir: cfg.DataDir, Name: cfg.Name, Keys: [][]byte{cfg.Key}, Logger: cfg.Logger})
	require.NoError(t, err)
	c := start(t, cfg)
	check(newJobUser(t, c))
	stop(t, c)
}

func cleansAutomatically(c *Config) { c.Policy.AutomatedClean = true }

func erasesSlowly(a *agents.Config) { a.Erase = 15 * time.Second }

func TestAnErasureNamesItsTenantAndOutlastsItsNode(t *testing.T) { // D6
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) {
			cleansAutomatically(c)
			c.NotificationLevel = "info"
		})
		u := newJobUser(t, r.c)
		name := r.inspected(0, []agents.Drive{localDrive("sda", "OS", 480), localDrive("sdb", "KEPT", 800)})
		r.set(name, "/properties/skip_block_devices", `[{"serial":"KEPT"}]`)
		r.move(name, "provide", "", "available")
		u.lastErasure(1, "provide erased: KEPT spared, OS erased", true)

		r.set(name, "/instance_name", `"web-1"`)
		r.install(202, name, client.Deployment{Image: r.url, Checksum: r.sum, Lessee: "acme"})
		r.settles(name, "active", `"lessee":"acme"`)
		u.lastErasure(1, "provide erased: KEPT spared, OS erased", false)

		r.move(name, "deleted", "", "available", `"lessee":null`)
		e := u.lastErasure(2, "undeploy erased: KEPT spared, OS erased", true)
		require.Equal(t, client.Tenant{Project: "acme", Lessee: "acme", InstanceName: "web-1"}, e.Former)
		require.Equal(t, []client.ErasureStep{
			{Name: "deploy.erase_devices_metadata", Result: "succeeded"}, {Name: "deploy.erase_devices", Result: "succeeded"},
		}, e.Steps)
		require.NotEmpty(t, e.RequestID)
		require.Equal(t, name, u.selected("erased_at>="+e.FinishedAt.Format(time.DateOnly)))
		require.Empty(t, u.selected("erased_at<"+e.StartedAt.Format(time.RFC3339)))
		r.want(200, "GET", "x/notifications?subject=*.info.ferrite.node.erasure", "", e.UUID)

		r.want(204, "DELETE", "nodes/"+name, "")
		u.enroll(nil, name)
		for _, target := range []string{"m[0-3]", e.NodeUUID, "kept"} {
			require.Len(t, u.erasures(target), 2, target)
		}
		require.Empty(t, u.erasures("m1"))
	})
}

func TestAnIncompleteErasureSaysSo(t *testing.T) { // D5, D6
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRigWithAgents(t, 1, cleansAutomatically, erasesSlowly)
		u, data := newJobUser(t, r.c), localDrive("sdb", "DATA", 800)
		name := r.deployed(0, localDrive("sda", "OS", 480), data)
		r.set(name, "/lessee", `"acme"`)

		r.farm.DetachLastDrive(0)
		r.move(name, "deleted", "", "clean failed")
		require.Contains(t, u.lastErasure(2, "undeploy partial: DATA missed, OS erased", false).Error, "DATA")

		r.farm.AttachDrive(0, data)
		r.set(name, "/lessee", `"next"`)
		r.move(name, "manage", "", "manageable")
		r.move(name, "clean", stepsOf("clean", "deploy.erase_devices_metadata"), "manageable")
		require.Equal(t, "acme", u.lastErasure(3, "clean metadata only: DATA metadata only, OS metadata only", false).Former.Lessee)

		r.move(name, "clean", stepsOf("clean", "deploy.burnin_cpu"), "manageable")
		require.Len(t, u.erasures(name), 3, "nothing was to be erased")

		r.want(202, "PUT", "nodes/"+name+"/states/provision", `{"target":"provide"}`)
		r.awaitErasing(name)
		r.move(name, "abort", "", "clean failed")
		require.Equal(t, "aborted", u.lastErasure(4, "provide aborted: DATA metadata only, OS metadata only", false).Steps[1].Result)

		r.afterFailedCleaning(name)
		r.farm.SetDrives(0, []agents.Drive{})
		r.move(name, "provide", "", "clean failed")
		u.lastErasure(5, "provide failed: DATA unconfirmed, OS unconfirmed", false)
	})
}

func TestTheDisksBesideASoftwareArrayAreNotProven(t *testing.T) { // D6
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, cleansAutomatically)
		mirror := agents.Drive{Name: "/dev/md127", Serial: "MIRROR", Size: 479 << 30, Members: []string{"A", "B"}}
		r.move(r.inspected(0, []agents.Drive{localDrive("sda", "A", 480), localDrive("sdb", "B", 480), mirror}), "provide", "", "available")
		newJobUser(t, r.c).lastErasure(1, "provide unconfirmed: A unconfirmed, B unconfirmed, MIRROR erased", false)
	})
}

func TestAnOverwriteWithoutPassesProvesNothing(t *testing.T) { // D6
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) {
			cleansAutomatically(c)
			c.Direct.Erasure = direct.Erasure{Concurrency: 1}
		})
		r.move(r.inspected(0, []agents.Drive{localDrive("sda", "OS", 480)}), "provide", "", "available")
		newJobUser(t, r.c).lastErasure(1, "provide metadata only: OS metadata only", false)
	})
}

func TestAnInterruptedErasureLeavesOneRecord(t *testing.T) { // D6, L6
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		var cfg Config
		r := newFlowRigWithAgents(t, 1, func(c *Config) {
			cleansAutomatically(c)
			c.Key = bytes.Repeat([]byte{7}, 32)
			cfg = *c
		}, erasesSlowly)
		name := r.deployed(0, localDrive("sda", "OS", 480))
		r.want(202, "PUT", "nodes/"+name+"/states/provision", `{"target":"deleted"}`)
		r.awaitErasing(name)
		during := takeBackup(t, r.c)

		cfg.APIListen, cfg.Boot.Listen = strings.TrimPrefix(r.c.apiURL, "http://"), strings.TrimPrefix(r.c.bootURL, "http://")
		stop(t, r.c)
		r.c = start(t, cfg)
		r.settles(name, "available")
		u := newJobUser(t, r.c)
		u.lastErasure(2, "undeploy erased: OS erased", true)
		after := takeBackup(t, r.c)

		r.move(name, "manage", "", "manageable")
		r.want(202, "PUT", "nodes/"+name+"/states/provision", `{"target":"provide"}`)
		r.awaitErasing(name)
		r.want(202, "PUT", "nodes/"+name+"/maintenance", `{}`)
		r.want(204, "DELETE", "nodes/"+name, "")
		u.lastErasure(3, "provide aborted: OS metadata only", false)
		stop(t, r.c)

		during.restore(t, cfg, func(u jobUser) {
			require.Contains(t, u.lastErasure(2, "undeploy failed: OS metadata only", false).Error, "restored from a backup")
		})
		after.restore(t, cfg, func(u jobUser) { u.lastErasure(2, "undeploy erased: OS erased", false) })
	})
}

func TestARestoreFailsAnErasureWhoseStepsHaveEnded(t *testing.T) { // D6, L6
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		var cfg Config
		r := newFlowRig(t, 1, func(c *Config) {
			c.Key = bytes.Repeat([]byte{7}, 32)
			cfg = *c
		})
		name := r.inspected(0, []agents.Drive{localDrive("sda", "OS", 480)})
		r.want(202, "PUT", "nodes/"+name+"/states/provision", `{"target":"clean","clean_steps":[`+
			`{"interface":"deploy","step":"erase_devices"},{"interface":"deploy","step":"wait","args":{"seconds":600}}]}`)
		testwait.Until(t, "the step after the erasure", func() bool {
			_, answer := r.send("GET", "nodes/"+name+"?fields=clean_step", "")
			return strings.Contains(answer, `"step":"wait"`)
		})
		backup := takeBackup(t, r.c)
		stop(t, r.c)

		backup.restore(t, cfg, func(u jobUser) { u.lastErasure(1, "clean failed: OS erased", false) })
	})
}

func TestATeardownThatCannotBeginItsCleaningLeavesARecord(t *testing.T) { // D6
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, cleansAutomatically)
		name := r.deployed(0, localDrive("sda", "OS", 480))
		r.set(name, "/lessee", `"acme"`)
		r.set(name, "/properties/skip_block_devices", `[{"serial":"MISTYPED"}]`)
		r.move(name, "deleted", "", "clean failed")

		e := newJobUser(t, r.c).lastErasure(2, "undeploy failed: OS unconfirmed", false)
		require.Equal(t, "acme", e.Former.Lessee)
		require.Contains(t, e.Error, "MISTYPED")
		require.Empty(t, e.Steps)
	})
}

func TestALeaseEndsWithAFailedDeploymentsTeardown(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, nil)
		u, name := newJobUser(t, r.c), r.free(0)
		deployment := map[string]any{"image": r.url, "checksum": r.sum, "lessee": "acme"}
		require.Equal(t, "m0:succeeded", u.results(u.CreateJob(t.Context(), client.JobRequest{
			Selector: name, Verb: "provision", Target: "active", Args: map[string]any{"deployment": deployment},
		})))
		r.settles(name, "active", `"lessee":"acme"`)
		other := client.Deployment{Image: r.url, Checksum: r.sum, Lessee: "other"}
		r.install(400, name, other, "differs in lessee")
		r.move(name, "deleted", "", "available", `"lessee":null`)

		r.farm.SetDrives(0, []agents.Drive{})
		r.install(202, name, other)
		r.settles(name, "deploy failed", `"lessee":"other"`)
		r.move(name, "deleted", "", "available", `"lessee":null`)
	})
}

func TestRunbooksRebuildsAndServicesThatEraseLeaveRecords(t *testing.T) { // D6
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, nil)
		u, name := newJobUser(t, r.c), r.inspected(0, []agents.Drive{localDrive("sda", "OS", 480)})
		r.want(201, "POST", "runbooks", `{"name":"CUSTOM_WIPE","steps":[{"interface":"deploy","step":"erase_devices","args":{},"order":1}]}`)
		r.want(204, "PUT", "nodes/"+name+"/traits/CUSTOM_WIPE", "")
		r.move(name, "clean", `,"runbook":"CUSTOM_WIPE"`, "manageable")
		u.lastErasure(1, "clean erased: OS erased", true)

		r.move(r.withImage(name), "active", "", "active")
		r.set(name, "/lessee", `"acme"`)
		r.move(name, "rebuild", stepsOf("deploy", `deploy.erase_devices_metadata,"args":{},"priority":90`), "active")
		require.Equal(t, "acme", u.lastErasure(2, "rebuild metadata only: OS metadata only", false).Former.Lessee)

		r.move(name, "service", stepsOf("service", "deploy.erase_devices"), "service failed") // the stock agent does not offer it
		require.Equal(t, "acme", u.lastErasure(3, "service failed: OS unconfirmed", false).Former.Lessee)
	})
}
