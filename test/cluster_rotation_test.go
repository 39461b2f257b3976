// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/testwait"
)

// The machines of a workshop. The work on the first two ends after the rotation, and the others meet the restore.
const (
	installsFirst = iota
	flashesFirst
	installsLonger
	flashesLonger
	restsMeanwhile
	workshopMachines
)

// workshop is a cluster whose machines stay in their installers and firmware updates until the test lets them go on.
type workshop struct {
	*ensemble
	fleet    *sim.Fleet
	bmcs     *redfish.Server
	machines *agents.Farm
	doneURLs sync.Map // by the name of the node
}

func workshopNode(machine int) string { return fmt.Sprint("m", machine) }

// newWorkshop starts three conductors that know a second key, and begins the work.
func newWorkshop(t *testing.T, secondKey string) *workshop {
	w := &workshop{ensemble: prepared(t, 3, "--redfish-firmware-update-status-interval", "1s")}
	folder := bootFolder(t)
	for _, s := range w.all {
		s.args = append(s.args, installerFlags(t, folder)...)
		s.useOwnKeyFile(w.key, secondKey)
	}
	w.startAll()

	w.fleet = simtest.Fleet(t, func(c *sim.Config) { c.BMCs, c.Hurry = workshopMachines, 100 })
	w.bmcs = simtest.Redfish(t, w.fleet, "hpe")
	cfg := agents.Defaults()
	cfg.BootURL = "http://" + w.all[0].flagValue("--boot-listen")
	cfg.Speed = 50
	var err error
	w.machines, err = agents.New(cfg, w.fleet)
	require.NoError(t, err)
	go w.machines.Run(t.Context())
	t.Cleanup(func() { w.machines.Close() })

	for i := range workshopMachines {
		w.all[0].manageRedfish(workshopNode(i), w.bmcs.DriverInfo(i), w.fleet.MAC(i))
	}
	w.install(installsFirst, folder)
	w.install(installsLonger, folder)
	w.flash(flashesFirst)
	w.flash(flashesLonger)
	return w
}

// install runs an installer that hands its last call to the test.
func (w *workshop) install(machine int, folder string) {
	name := workshopNode(machine)
	desk := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		w.doneURLs.Store(name, r.URL.RawQuery)
	}))
	defer desk.Close()

	w.all[0].beginInstaller(name, folder, "%post\ncurl "+desk.URL+"/?__FERRITE_DONE_URL__\n%end\n")
	testwait.Until(w.t, "the installer of "+name, func() bool {
		_, runs := w.doneURLs.Load(name)
		return runs
	})
}

func (w *workshop) flash(machine int) {
	const steps = `[{"interface":"firmware","step":"update",
		"args":{"settings":[{"component":"bmc","url":"nfs://h/bmc-2.1.bin"}]}}]`
	w.bmcs.BMC(machine).SetFault(redfish.TaskStalls)
	w.must(http.StatusAccepted, "PUT", "/v1/nodes/"+workshopNode(machine)+"/states/provision",
		map[string]any{"target": "clean", "clean_steps": json.RawMessage(steps), "disable_ramdisk": true})
	w.await(workshopNode(machine), map[string]any{"provision_state": "clean wait"})
}

// commands lists all that the BMCs of some machines were told to change.
func (w *workshop) commands(machines ...int) (all []string) {
	for _, i := range machines {
		all = append(all, strings.Join(w.bmcs.BMC(i).Stats().Log, "\n"))
	}
	return all
}

// rotate takes the cluster through a stall and the death of its leader. It returns a backup from the middle.
func (w *workshop) rotate() (backup, keyCopy string) {
	leader := w.leader()
	witness := w.others(leader)[0]
	keyFile := witness.flagValue("--cluster-key-file")
	joinKeyFiles(w.t, keyFile, w.key) // as a configuration tool puts the former file back
	allow := forbidReplacing(w.t, keyFile)
	w.must(http.StatusAccepted, "POST", "/v1/x/secrets/rotate", nil)
	oldKey := witness.awaitKeys("problem", true)["rotating"]
	witness.requireStallReported("lacks the key")

	allow()
	testwait.Until(w.t, "the new key to seal", func() bool { return witness.awaitKeys("key", true)["key"] != oldKey })
	leader.p.kill()
	w.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{
		"name": "late", "driver": "fake-hardware", "driver_info": map[string]any{"ipmi_password": "of the new key"},
	})
	backup, keyCopy = witness.backupWithKey(keyFile)

	w.startAll()
	witness.awaitKeys("old_key", true)
	must(w.t, "is the only one in use", "secrets", "drop", "--api", witness.api)
	return backup, keyCopy
}

// restore replaces all data folders and key files.
func (w *workshop) restore(backup, keyFile string) {
	for _, s := range w.all {
		s.p.kill()
		s.dir = w.t.TempDir()
		s.useOwnKeyFile(keyFile)
	}
	first := w.all[0]
	must(w.t, "work open on 4 nodes", "restore", backup,
		"--data-dir", first.dir, "--cluster-key-file", keyFile, "--name", first.name())
	first.start()
	w.startAll()
}

func TestClusterRotatesAndRestoresAmidInstallersAndFirmwareUpdates(t *testing.T) { // L3, L6
	if !long() {
		t.Skip("make chaos runs it")
	}
	t.Parallel()
	fresh := newKey(t)
	w := newWorkshop(t, fresh)
	atWork := w.commands(installsLonger, flashesLonger)

	backup, keyCopy := w.rotate()
	for _, s := range w.all {
		s.backupWithKey(fresh)
	}

	done, _ := w.doneURLs.Load(workshopNode(installsFirst))
	w.all[0].p.awaitURL(done.(string))
	w.bmcs.BMC(flashesFirst).SetFault("")
	w.await(workshopNode(installsFirst), map[string]any{"provision_state": "active", "reservation": nil})
	w.await(workshopNode(flashesFirst), map[string]any{"provision_state": "manageable", "last_error": nil})
	require.Equal(t, 1, w.machines.Look(installsFirst).Installs)
	require.Equal(t, 1, strings.Count(w.commands(flashesFirst)[0], "SimpleUpdate"))
	finished := w.commands(installsFirst, flashesFirst)

	w.restore(backup, keyCopy)
	w.must(http.StatusOK, "GET", "/v1/nodes/late", nil)
	must(t, "re-encrypted", "secrets", "rotate", "--api", w.all[0].api) // a restore forgets the rotation
	must(t, "is the only one in use", "secrets", "drop", "--api", w.all[0].api)
	w.all[0].backupWithKey(fresh)

	switchTo := func(status, machine int, target string) {
		w.must(status, "PUT", "/v1/nodes/"+workshopNode(machine)+"/states/power", map[string]any{"target": target})
	}
	switchTo(http.StatusConflict, flashesLonger, "power off")
	switchTo(http.StatusAccepted, restsMeanwhile, "power on")
	w.await(workshopNode(restsMeanwhile), power("power on"))
	require.Equal(t, atWork, w.commands(installsLonger, flashesLonger))
	require.Equal(t, finished, w.commands(installsFirst, flashesFirst))
}
