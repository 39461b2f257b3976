// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

const pduPassword = "secret-of-the-pdu"

// driversDir returns a folder whose hardware type "pdu" runs a command.
func driversDir(t *testing.T, command string) string {
	dir := t.TempDir()
	require.NoError(t, os.Symlink(wrapper(t, command), filepath.Join(dir, "pdu")))
	return dir
}

// faultsOfADriver goes before the main loop of the guide's driver. Files beside it order a fault, and show its effect.
const faultsOfADriver = `
import os, pathlib, signal
os.chdir(os.path.dirname(__file__))
sound = handle
def handle(call):
    if os.path.exists("die"):
        sys.exit(str(call))
    if call["call"] != "set_power" or not os.path.exists("pause"):
        return sound(call)
    os.remove("pause")
    pathlib.Path("paused").write_text(str(os.getpid()))
    os.kill(os.getpid(), signal.SIGSTOP)
    result = sound(call)
    pathlib.Path("resumed").write_text(str(result))
    return result
`

// guidesDriver installs the driver of the guide. Its faults are ordered in the folder control.
func guidesDriver(t *testing.T) (dir, control string) {
	page, err := os.ReadFile("../docs/guides/DRIVERS.md")
	require.NoError(t, err)
	_, code, _ := strings.Cut(string(page), "```python\n")
	code, _, _ = strings.Cut(code, "```")
	code = strings.Replace(code, "\nfor call in", faultsOfADriver+"for call in", 1)

	control = t.TempDir()
	require.NoError(t, os.WriteFile(control+"/pdu.py", []byte(code), 0o600))
	return driversDir(t, "exec python3 "+control+"/pdu.py"), control
}

// nodeCommand runs "ferrite node" against a conductor.
func (s *site) nodeCommand(args ...string) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), 3*patience)
	defer cancel()
	out, err := exec.CommandContext(ctx, binary, slices.Concat([]string{"node"}, args, []string{"--api", s.api})...).CombinedOutput()
	require.NoError(s.t, err, "%v: %s", args, out)
}

func enrollOutlet(s *site, f *farm) {
	host, port, _ := net.SplitHostPort(f.control)
	file := filepath.Join(s.t.TempDir(), "rack.csv")
	rows := fmt.Sprintf("name,driver,bmc,bmc_port,plugin_system,bmc_password,mac\nm0,pdu,%s,%s,0,%s,%s\n",
		host, port, pduPassword, f.get(0)["mac"])
	require.NoError(s.t, os.WriteFile(file, []byte(rows), 0o600))
	s.nodeCommand("enroll", "--file", file, "--wait")
}

func awaitText(t *testing.T, file string) string {
	var text []byte
	testwait.Until(t, file, func() bool {
		text, _ = os.ReadFile(file)
		return len(text) > 0
	})
	return string(text)
}

func TestClusterWithADriverProgramOnTwoOfThree(t *testing.T) { // S24, L4
	t.Parallel()
	dir, control := guidesDriver(t)
	y := newYard(t, binary, func(s *site) []string {
		if s.name() == "c1" {
			return nil
		}
		return []string{"FERRITE_DRIVERS_DIR=" + dir, "FERRITE_ENABLED_HARDWARE_TYPES=ipmi,pdu"}
	}, 1, "--agent-fault", "fixed-order=1")
	plain := y.all[0]
	for _, s := range y.all {
		_, shown := s.call("GET", "/v1/drivers/pdu", nil)
		assert.Equal(t, []any{"c2", "c3"}, shown["hosts"])
		assert.Equal(t, "plugin", shown["default_management_interface"])
	}

	enrollOutlet(plain, y.farm)
	_, verdicts := plain.call("GET", "/v1/nodes/m0/validate", nil)
	require.Subset(t, verdicts["power"], map[string]any{"result": true}, "at the conductor without the program")
	plain.nodeCommand("provision", "provide", "m0", "--yes", "--wait")
	plain.nodeCommand("deploy", "m0", "--image", y.image, "--checksum", y.sum, "--yes", "--wait")
	testwait.Until(t, "the installed system", func() bool { return y.ledger(0).State == "system" })
	y.farm.put(0, map[string]any{"power": "off"})
	testwait.Until(t, "the power sync", func() bool { return y.farm.get(0)["power"] == "on" })
	on := map[string]any{"power_state": "power on", "reservation": nil}
	name := plain.await("m0", on)["conductor"]
	owner := y.all[slices.IndexFunc(y.all, func(s *site) bool { return s.name() == name })]

	// The program and its conductor are paused with a power-off in hand, until the machine is in use again.
	require.NoError(t, os.WriteFile(control+"/pause", nil, 0o600))
	y.must(http.StatusAccepted, "PUT", "/v1/nodes/m0/states/power", map[string]any{"target": "power off"})
	var pid int
	_, err := fmt.Sscan(awaitText(t, control+"/paused"), &pid)
	require.NoError(t, err)
	y.away.Store(owner)
	owner.p.halt()
	testwait.Within(t, 3*patience, "the takeover", func() bool { return y.farm.get(0)["power"] == "off" })
	plain.await("m0", map[string]any{"power_state": "power off", "reservation": nil})
	plain.nodeCommand("power", "on", "m0", "--wait")

	require.NoError(t, syscall.Kill(pid, syscall.SIGCONT))
	assert.Contains(t, awaitText(t, control+"/resumed"), "expired")
	require.NoError(t, os.WriteFile(control+"/pause", nil, 0o600)) // any further command removes it
	owner.p.signal(syscall.SIGCONT)
	y.whole()
	plain.await("m0", map[string]any{"conductor": name})
	assert.False(t, testwait.Poll(5*time.Second, func() bool {
		_, err := os.Stat(control + "/pause")
		return err != nil
	}), "the old conductor has repeated its command")
	assert.Equal(t, "on", y.farm.get(0)["power"])
}

func TestADriverProgramThatDiesCausesNoMaintenance(t *testing.T) { // S24
	t.Parallel()
	dir, control := guidesDriver(t)
	s := newSite(t, "--drivers-dir", dir, "--enabled-hardware-types", "pdu", "--sync-power-state-interval", "1s",
		"--power-state-sync-max-retries", "1", "--enabled-power-interfaces", "ipmitool")
	enrollOutlet(s, newFarm(t, 1))

	require.NoError(t, os.WriteFile(control+"/die", nil, 0o600))
	testwait.Until(t, "four failures", func() bool { return strings.Count(s.p.out.String(), "program has failed") >= 4 })
	report, _ := exec.Command(binary, "doctor", "--api", s.api, "--data-dir", s.dir).CombinedOutput()
	assert.Contains(t, string(report), "pdu does not run")
	assert.NotContains(t, string(report), "a BMC that answers", "a PDU gets no IPMI probe")
	assert.Equal(t, false, s.node("m0")["maintenance"])

	require.NoError(t, os.Remove(control+"/die"))
	s.nodeCommand("power", "on", "m0", "--wait")
	assert.NotContains(t, fmt.Sprint(s.node("m0"), s.p.out), pduPassword)
	s.ends()
	require.NoError(t, filepath.WalkDir(s.dir, func(path string, _ fs.DirEntry, err error) error {
		stored, _ := os.ReadFile(path)
		assert.Zero(t, bytes.Count(stored, []byte(pduPassword)), path)
		return err
	}))
}

func TestAnOutletIsKnownUnderAnySpelling(t *testing.T) { // S15, B1
	t.Parallel()
	dir, _ := guidesDriver(t)
	s, f := newSite(t, "--drivers-dir", dir, "--enabled-hardware-types", "pdu"), newFarm(t, 1)
	host, port, _ := net.SplitHostPort(f.control)
	require.NoError(t, os.WriteFile(dir+"/pw", []byte(pduPassword), 0o600))
	must(t, "--driver pdu", "bmc", "check", host, "--program", dir+"/pdu", "--bmc-port", port,
		"--set", "plugin_system=0", "--bmc-password-file", dir+"/pw")
	enrollOutlet(s, f)

	out, err := exec.Command(binary, "node", "enroll", "m1", "--driver", "pdu", "--bmc", host,
		"--set", "plugin_system=00", "--api", s.api).CombinedOutput()
	require.Error(t, err)
	assert.Contains(t, string(out), "shares an outlet with node m0")

	info := map[string]any{"plugin_address": host, "plugin_port": port, "plugin_system": "00"}
	s.expect(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": "m1", "driver": "pdu", "driver_info": info})
	assert.Contains(t, fmt.Sprint(s.expect(http.StatusOK, "GET", "/v1/nodes/m1/validate", nil)), "is also that of node")
}

// outletSite returns a site whose program is a fence agent that runs a command, and a function that enrolls a node there.
func outletSite(t *testing.T, command string, options ...string) (_ *site, enroll func(name, port, system string)) {
	dir := driversDir(t, "exec "+fenceAdapter+" "+plugAgent(t, command)+" "+strings.Join(options, " "))
	s := newSite(t, "--drivers-dir", dir, "--enabled-hardware-types", "pdu", "--sync-power-state-interval", "1s",
		"--health-check-interval", "5s")
	return s, func(name, port, system string) {
		info := map[string]any{"plugin_address": "127.0.0.1", "plugin_system": system}
		if port != "" {
			info["plugin_port"] = port
		}
		s.expect(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": name, "driver": "pdu", "driver_info": info})
		s.nodeCommand("provision", "manage", name, "--wait")
	}
}

func awaitProblems(s *site, pattern string) {
	testwait.Until(s.t, pattern, func() bool {
		list, _ := command(s.t, "node", "problems", "--api", s.api)
		return regexp.MustCompile(pattern).MatchString(list)
	})
}

func TestOnlyAMissingPortMakesTwoOutletsOne(t *testing.T) { // S15
	t.Parallel()
	s, enroll := outletSite(t, "echo Status: ON", "plug_separator=:") // so a comma belongs to a name
	banks := map[string]string{"bank1": "1,3", "bank2": "1,4", "bank3": "2,3"}
	for name, system := range banks {
		enroll(name, "161", system)
	}
	enroll("m1", "161", "5")
	enroll("m2", "", "5")

	awaitProblems(s, `shares its outlet with another node +2 +m\[1-2\] `)
	must(t, "Give both their ports", "node", "problems", "m2", "--api", s.api)
	assert.Regexp(t, `^BMC 127.0.0.1 is also .* give both their ports`, s.node("m2")["last_error"])
	for name := range banks {
		assert.Nil(t, s.node(name)["last_error"], name)
	}

	s.nodeCommand("set", "m2", "driver_info.plugin_port=162")
	awaitProblems(s, "0 warning")
}

func TestAFailingFenceAgentMayHaveAWrongPassword(t *testing.T) {
	t.Parallel()
	changed := filepath.Join(t.TempDir(), "changed")
	s, enroll := outletSite(t, "[ -e "+changed+" ] && exit 1; echo Status: ON")
	enroll("m1", "", "1")
	enroll("m2", "", "2")

	require.NoError(t, os.WriteFile(changed, nil, 0o600))
	awaitProblems(s, `does not answer, or the password is wrong +2 `)
}
