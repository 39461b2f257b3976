// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/diskimage"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/persistence/datadir"
)

// loneYard is one conductor with machines that boot agents.
type loneYard struct {
	*site
	machines *yard // only its farm, image and ledgers
}

func newLoneYard(t *testing.T, machines int) loneYard {
	t.Helper()
	disk := diskimage.Sample([]byte(strings.Repeat("a system ", 5000)))
	images := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(disk) }))
	t.Cleanup(images.Close)
	sum := sha256.Sum256(disk)
	m := &yard{ensemble: &ensemble{t: t}, image: images.URL + "/disk.raw", sum: hex.EncodeToString(sum[:])}
	boot := fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))
	y := loneYard{machines: m, site: newSite(t, "--sync-power-state-interval", "1s", "--ipmi-min-command-interval", "0",
		"--boot-listen", boot, "--deploy-kernel", m.image, "--deploy-ramdisk", m.image)}
	m.farm = newFarm(t, machines, "--agents", "--boot-url", "http://"+boot, "--agent-speed", "50", "--agent-step", "1s")
	for i := range machines {
		id := y.enroll(fmt.Sprint("m", i), m.farm.driverInfo(i))
		y.wants(http.StatusCreated, "POST", "/v1/ports", map[string]any{"node_uuid": id, "address": m.farm.get(i)["mac"]})
	}
	return y
}

func (y loneYard) wants(status int, method, path string, body any) map[string]any {
	y.t.Helper()
	code, doc := y.call(method, path, body)
	require.Equal(y.t, status, code, "%s %s: %v", method, path, doc)
	return doc
}

func (y loneYard) asks(status int, name, verb string) {
	y.t.Helper()
	y.wants(status, "PUT", "/v1/nodes/"+name+"/states/provision", map[string]any{"target": verb})
}

func (y loneYard) patch(name, path string, value any) {
	y.t.Helper()
	y.wants(http.StatusOK, "PATCH", "/v1/nodes/"+name, []any{map[string]any{"op": "add", "path": path, "value": value}})
}

// provideUncleaned makes nodes available without an agent, and names their image.
func (y loneYard) provideUncleaned(names ...string) {
	y.t.Helper()
	for _, name := range names {
		y.patch(name, "/automated_clean", false)
		y.asks(http.StatusAccepted, name, "provide")
		y.await(name, provision("available"))
		y.nameImage(name)
	}
}

func (y loneYard) nameImage(name string) {
	y.t.Helper()
	y.patch(name, "/instance_info", map[string]any{"image_source": y.machines.image, "image_checksum": y.machines.sum})
}

// killWhileCleaning kills the conductor while the agent of m0 runs its first step.
func (y loneYard) killWhileCleaning() {
	y.t.Helper()
	y.asks(http.StatusAccepted, "m0", "provide")
	testwait.Until(y.t, "a clean step to run", func() bool {
		n := y.node("m0")
		step, _ := n["clean_step"].(map[string]any)
		return n["provision_state"] == "clean wait" && step["step"] != nil
	})
	y.p.kill()
}

// received lists the commands that the BMCs and the agents have got, apart from those that it takes to read the boot device and the health.
func (y loneYard) received(machines int) (all []string) {
	for i := range machines {
		bmc, _ := y.machines.farm.get(i)["commands"].([]any)
		for _, c := range bmc {
			name, _ := c.(map[string]any)["name"].(string)
			netfn, _ := c.(map[string]any)["netfn"].(float64)
			code, _ := c.(map[string]any)["command"].(float64)
			readsHealth := sim.Command{NetFn: byte(netfn), Cmd: byte(code)}.ReadsHealth()
			if !readsHealth && !slices.Contains([]string{"get boot options", "set session privilege level", "close session", "get device id"}, name) {
				all = append(all, fmt.Sprintf("BMC %d: %s", i, name))
			}
		}
		for _, c := range y.machines.ledger(i).Commands {
			all = append(all, fmt.Sprintf("agent %d: %s %s", i, c.Name, c.Step))
		}
	}
	return all
}

func (y loneYard) doubt(say, verb string) string {
	y.t.Helper()
	return must(y.t, say, "doubt", verb, "--api", y.api)
}

// copyOver copies a folder as an operator does, over whatever the target holds.
func copyOver(t *testing.T, from, to string) {
	t.Helper()
	out, err := exec.Command("cp", "-a", from+"/.", to).CombinedOutput()
	require.NoError(t, err, "%s", out)
}

const (
	noDoubt     = "There is no doubt"
	doubtLifted = "The doubt is lifted"
)

// The folder is from a cleaning of m0, when m1 and m2 were available. Since then m0 and m1 were deployed, and m2 was deployed and switched off.
func TestAnOlderFolderHarmsNoMachine(t *testing.T) { // L6
	slow.Test(t, "it deploys machines through a real conductor")
	t.Parallel()
	y := newLoneYard(t, 3)
	y.provideUncleaned("m1", "m2")
	y.killWhileCleaning()
	// The original files stand for a snapshot of a virtual machine, which keeps inodes. The site goes on with a copy that has no note.
	snapshot, backup := y.dir, t.TempDir()
	y.dir = t.TempDir()
	copyOver(t, snapshot, backup)
	copyOver(t, snapshot, y.dir)
	require.NoError(t, os.Remove(datadir.Folder(y.dir).LastRunFile()))
	y.start()
	y.asks(http.StatusAccepted, "m1", "active")
	y.asks(http.StatusAccepted, "m2", "active")
	y.await("m0", provision("available"))
	y.nameImage("m0")
	y.asks(http.StatusAccepted, "m0", "active")
	for _, name := range []string{"m1", "m2", "m0"} {
		y.await(name, provision("active"))
	}
	y.power("m2", "power off")
	y.await("m2", map[string]any{"power_state": "power off", "reservation": nil})
	y.doubt(noDoubt, "show")
	y.ends()
	before := y.received(3)

	y.args = append(y.args, "--clean-callback-timeout", "1s", "--poweroff-in-cleanfail")
	for _, name := range []string{"wal", "snapshots", "state-1"} { // newer files would not fit the older ones
		require.NoError(t, os.RemoveAll(filepath.Join(y.dir, name)))
	}
	copyOver(t, backup, y.dir)
	for evidence, dir := range map[string]string{"copied: the data folder of c1": y.dir, "boot: node m": snapshot} {
		y.dir = dir
		y.start()
		y.await("m0", map[string]any{"provision_state": "clean failed", "maintenance": true})
		y.await("m1", map[string]any{"power_state": "power on", "maintenance": true})
		y.asks(http.StatusConflict, "m2", "active")
		testwait.Until(t, "the warning", func() bool { return strings.Contains(y.p.out.String(), "may be older than the machines") })
		y.p.kill()
		y.start()
		require.Contains(t, y.doubt(evidence, "show"), "Maintenance protects 2 nodes")

		require.Contains(t, y.doubt(doubtLifted, "lift"), "Maintenance protects 2 nodes")
		testwait.Until(t, "the audit line", func() bool { return strings.Contains(y.p.out.String(), "lift doubt") })
		y.asks(http.StatusBadRequest, "m1", "active")
		y.asks(http.StatusAccepted, "m0", "manage")
		y.asks(http.StatusConflict, "m0", "provide")
		y.ends()
		require.Equal(t, before, y.received(3), evidence)
	}
}

// The folder is moved to another disk during a cleaning, and the machine of m1 loses its power meanwhile.
func TestAMovedFolderGoesOnWhenTheDoubtIsLifted(t *testing.T) { // L6
	slow.Test(t, "it cleans a machine through a real conductor")
	t.Parallel()
	y := newLoneYard(t, 2)
	y.power("m1", "power on")
	y.await("m1", map[string]any{"power_state": "power on", "reservation": nil})
	y.killWhileCleaning()
	moved := t.TempDir()
	copyOver(t, y.dir, moved)
	y.dir = moved
	y.machines.farm.put(1, map[string]any{"power": "off"})
	before := y.received(1)
	y.start()

	require.Contains(t, y.await("m0", map[string]any{"provision_state": "clean hold"})["last_error"], "ferrite doubt lift")
	testwait.Until(t, "m1 to be switched on", func() bool { return y.machines.farm.get(1)["power"] == "on" })
	y.doubt("m0 (clean hold)", "show")
	report, _ := command(t, "doctor", "--api", y.api)
	require.Contains(t, report, "may be older than the machines")
	require.Equal(t, before, y.received(1))

	y.doubt(doubtLifted, "lift")
	y.await("m0", map[string]any{"provision_state": "available", "maintenance": false, "last_error": nil})
	_, twice := steps(y.machines.ledger(0).Commands)
	require.Empty(t, twice)
	y.p.kill()
	y.start()
	y.doubt(noDoubt, "show")
}

func TestOnlyARunningPeerConfirmsAnOlderFolder(t *testing.T) { // L6
	slow.Test(t, "it restarts three conductors")
	t.Parallel()
	e := newEnsemble(t, 3)
	e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"driver": "fake-hardware"})
	open := func() bool { return e.must(http.StatusOK, "GET", "/v1/x/doubt", nil)["open"] == true }
	replace := func(all ...*site) {
		for _, s := range all {
			s.p.kill()
		}
		for _, s := range all {
			copied := t.TempDir()
			copyOver(t, s.dir, copied)
			s.dir = copied
			s.launch()
		}
		e.whole()
	}
	replace(e.others(e.leader())[0])
	require.False(t, open())
	replace(e.all...)
	require.True(t, open())
	e.leader().p.kill()
	testwait.Until(t, "the others to keep the doubt", func() bool { _, doc, _ := e.ask("GET", "/v1/x/doubt", nil); return doc["open"] == true })
}

// The backup is from a deployment job that has yet to start m1. Afterwards m1 is deployed and switched off.
func TestARetryAfterARestoreOverwritesNoMachine(t *testing.T) { // L6, J3
	slow.Test(t, "it deploys machines through a real conductor")
	t.Parallel()
	y := newLoneYard(t, 3)
	y.provideUncleaned("m0", "m1", "m2")
	job, _ := y.wants(http.StatusAccepted, "POST", "/v1/x/bulk", map[string]any{"selector": "m0 m1", "verb": "provision", "target": "active", "concurrency": 1})["uuid"].(string)
	y.await("m0", map[string]any{"provision_state": "wait call-back"})
	file, key := filepath.Join(t.TempDir(), "backup"), filepath.Join(y.dir, "cluster.key")
	must(t, "", "backup", file, "--api", y.api)
	y.await("m0", provision("active"))
	y.await("m1", provision("active"))
	y.power("m1", "power off")
	y.await("m1", map[string]any{"power_state": "power off", "reservation": nil})
	y.ends()
	before := y.received(3)

	restore := []string{"restore", file, "--cluster-key-file", key, "--name", "c1", "--data-dir"}
	must(t, "holds 2 available nodes", slices.Concat(restore, []string{t.TempDir(), "--protect-available"})...)
	require.NotContains(t, must(t, "", slices.Concat(restore, []string{t.TempDir(), "--protect-available=false"})...), "node free")
	y.dir, y.args = t.TempDir(), append(y.args, "--cluster-key-file", key)
	require.NotContains(t, must(t, "pending in job "+job+": m0 m1\n", append(restore, y.dir)...), "m2")
	y.start()
	testwait.Until(t, "the job to be canceled", func() bool { return y.wants(http.StatusOK, "GET", "/v1/x/bulk/"+job, nil)["state"] == "canceled" })
	y.await("m0", map[string]any{"provision_state": "deploy failed", "maintenance": true})
	y.await("m1", map[string]any{"provision_state": "available", "maintenance": true})
	y.awaitHold("off", "m2")
	must(t, "m1 skipped", "node", "free", "--no-clean", "--yes", "--api", y.api)
	refused(t, "maintenance", "job", "retry", job, "--wait", "--api", y.api)
	require.Equal(t, before, y.received(3))
}
