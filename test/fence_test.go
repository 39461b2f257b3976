// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"ferrite/internal/testkit/testwait"
)

const fenceAdapter = "../packaging/drivers/fence"

func TestDebiansFenceAgentSwitchesAMachine(t *testing.T) {
	t.Parallel()
	f := newFarm(t, 1)
	dir := driversDir(t, "exec "+fenceAdapter+" /usr/sbin/fence_ipmilan lanplus=1 cipher=17 power_wait=0")
	s := newSite(t, "--drivers-dir", dir, "--enabled-hardware-types", "pdu")
	code, doc := s.call("POST", "/v1/nodes", map[string]any{"name": "m0", "driver": "pdu", "driver_info": map[string]any{
		"plugin_address": f.address(0), "plugin_port": f.port, "plugin_username": "admin", "plugin_password": "password",
	}})
	require.Equal(t, http.StatusCreated, code, doc)

	s.nodeCommand("provision", "manage", "m0", "--wait")
	for _, state := range []string{"on", "off"} {
		s.nodeCommand("power", state, "m0", "--yes", "--wait")
		assert.Equal(t, state, f.get(0)["power"])
	}
}

// fenceCall returns a power-on whose permit has some time left.
func fenceCall(t *testing.T, left time.Duration, values map[string]any) string {
	var now unix.Timespec
	require.NoError(t, unix.ClockGettime(unix.CLOCK_BOOTTIME, &now))
	call := map[string]any{
		"id": 1, "call": "set_power", "state": "on", "deadline": (time.Duration(now.Nano()) + left).Seconds(),
		"address": "127.0.0.1", "port": "", "system": "3", "username": "apc", "password": "a$b=c!",
	}
	maps.Copy(call, values)
	line, err := json.Marshal(call)
	require.NoError(t, err)
	return string(line) + "\n"
}

func TestNoValueAddsAnOptionOfAFenceAgent(t *testing.T) {
	t.Parallel()
	seen := filepath.Join(t.TempDir(), "options")
	calls := fenceCall(t, time.Minute, nil) + fenceCall(t, 0, nil)
	for _, key := range []string{"address", "port", "system", "username", "password"} {
		for _, value := range []string{"1\nverbose=1", "1\n", "1\rverbose=1", "1 -v", "-v", "1'"} {
			calls += fenceCall(t, time.Minute, map[string]any{key: value})
		}
	}

	adapter := exec.Command(fenceAdapter, plugAgent(t, `echo "$options" >>`+seen), "ssh=1")
	adapter.Stdin = strings.NewReader(calls)
	answers, err := adapter.Output()
	require.NoError(t, err)
	assert.Equal(t, 30, strings.Count(string(answers), `"refused"`))
	assert.Contains(t, string(answers), `"expired"`)
	assert.Equal(t, "ip=127.0.0.1\nplug=3\nusername=apc\npassword=a$b=c!\nssh=1\naction=on\n", awaitText(t, seen))
}

func TestAFenceAgentEndsAtTheDeadlineWhileItsAdapterIsPaused(t *testing.T) { // S24
	t.Parallel()
	file := filepath.Join(t.TempDir(), "pid")
	adapter := exec.Command(fenceAdapter, plugAgent(t, "sleep 100 & echo $! >"+file+"; wait"))
	adapter.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	input, err := adapter.StdinPipe()
	require.NoError(t, err)
	require.NoError(t, adapter.Start())
	defer adapter.Wait()
	defer adapter.Process.Kill()

	fmt.Fprint(input, fenceCall(t, 5*time.Second, nil))
	child := strings.TrimSpace(awaitText(t, file))
	require.NoError(t, syscall.Kill(-adapter.Process.Pid, syscall.SIGSTOP))
	testwait.Within(t, 10*time.Second, "the end of the agent's child", func() bool {
		command, _ := os.ReadFile("/proc/" + child + "/cmdline")
		return len(command) == 0
	})
}

// plugAgent returns an agent that has the option "plug", and runs a command.
func plugAgent(t *testing.T, command string) string {
	return wrapper(t, onMetadata(`echo '<parameter name="plug"/>'`)+command)
}

// onMetadata begins an agent's script. It leaves the input in $options.
func onMetadata(command string) string {
	return `options=$(cat); [ "$options" = action=metadata ] && exec ` + command + "\n"
}

func askAdapter(t *testing.T, values map[string]any, arguments ...string) string {
	adapter := exec.Command(fenceAdapter, arguments...)
	adapter.Stdin = strings.NewReader(fenceCall(t, time.Minute, values))
	answer, err := adapter.Output()
	require.NoError(t, err)
	return string(answer)
}

func TestAFenceAgentGetsOnlyASystemThatItSelectsBy(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ agent, option, system, want string }{
		{"redfish", "ssl=1", "Sled0", "selects no machine by plug"},
		{"redfish", "system_url=/S/{system}", "Sled0", "selects no machine by system_url"},
		{"redfish", "systems_uri=/S/{system}", "", "needs plugin_system"},
		{"redfish", "systems_uri=/S/{system}", "Sled0", "systems_uri=/S/Sled0"},
		{"netio", "plug=1", "2", "for all nodes"},
		{"netio", "power_wait=0", "2,3", `plug=2\n`},
		{"powerman", "power_wait=0", "n7", "plug=n7"},
		{"vmware", "power_wait=0", "vm7", "plug=vm7"},
		{"ipmilan", "port_as_ip=1", "bmc7", "plug=bmc7"},
		{"without_metadata", "power_wait=0", "7", "plug=7"},
	} {
		echoes := wrapper(t, onMetadata("/usr/sbin/fence_"+c.agent+" -o metadata")+`echo "$options"; exit 1`)
		assert.Contains(t, askAdapter(t, map[string]any{"system": c.system}, echoes, c.option), c.want)
	}
}

func TestAListOfWhichOneOutletFails(t *testing.T) { // S24
	t.Parallel()
	for _, c := range []struct{ name, state, atOutlet2, wantRuns, wantAnswer string }{
		{"a power-off stops", "off", "exit 1", "1 2", "outlet 2"},
		{"a power-on goes on", "on", "exit 1", "1 2 3 2", `"partial": true`},
		{"a busy outlet is tried again", "on", `mkdir "$seen.busy" && exit 1`, "1 2 3 2", `{"id": 1}`},
		{"the outlets share the deadline", "on", "sleep 100", "1 2", "deadline"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			seen := filepath.Join(t.TempDir(), "outlets")
			script := "seen=" + seen + `; plug=$(echo "$options" | sed -n s/^plug=//p); echo $plug >>$seen; ` +
				"if [ $plug = 2 ]; then " + c.atOutlet2 + "; fi; exit 0"
			adapter := exec.Command(fenceAdapter, plugAgent(t, script))
			adapter.Stdin = strings.NewReader(fenceCall(t, 10*time.Second, map[string]any{"system": "1,2,3", "state": c.state}))
			answer, err := adapter.Output()
			require.NoError(t, err)
			assert.Contains(t, string(answer), c.wantAnswer)
			assert.Equal(t, strings.Fields(c.wantRuns), strings.Fields(awaitText(t, seen)))
		})
	}
}

func TestAPowerOnPassesAFirstFailureOnlyIfTheLoginWorks(t *testing.T) {
	t.Parallel()
	for works, want := range map[bool]string{false: "plug=1\n", true: "plug=1\nplug=2\nplug=3\n"} {
		seen := filepath.Join(t.TempDir(), "outlets")
		agent := plugAgent(t, `echo "$options" | grep ^plug= >>`+seen+"; exit 1")
		assert.Contains(t, askAdapter(t, map[string]any{"system": "1,2,3", "login_works": works}, agent), `"maybe_login": true`)
		assert.Equal(t, want, awaitText(t, seen))
	}
}

func TestAnOutletThatStaysOffIsRepeatedAndShown(t *testing.T) {
	t.Parallel()
	dir := t.TempDir() // it has a file for each outlet that is on, and one while outlet 1 is stuck
	s, enroll := outletSite(t, "cd "+dir+`; plug=$(echo "$options" | sed -n s/^plug=//p); case $options in
		*action=on*) echo $plug >>tries; [ -e stuck$plug ] && exit 1; touch $plug;;
		*) [ -e $plug ] && echo Status: ON || echo Status: OFF;; esac`)
	stuck := filepath.Join(dir, "stuck1")
	require.NoError(t, os.WriteFile(stuck, nil, 0o600))
	enroll("m1", "", "1,2")

	s.nodeCommand("power", "on", "m1", "--wait")
	assert.Equal(t, 6, strings.Count(awaitText(t, filepath.Join(dir, "tries")), "1"))
	awaitProblems(s, "outlet is off")

	require.NoError(t, os.Remove(stuck))
	s.nodeCommand("power", "on", "m1", "--wait", "--allow", "broken-update")
	assert.FileExists(t, filepath.Join(dir, "1"))
	awaitProblems(s, "0 warning")
}

func TestListsThatOverlapAreRefusedBehindAFenceAgent(t *testing.T) { // S15
	t.Parallel()
	s, enroll := outletSite(t, "echo Status: ON")
	enroll("m1", "161", "2,3")
	enroll("m2", "161", "4")
	enroll("other-device", "162", "3,4")

	for _, system := range []string{"3", "3,2", "04,5"} {
		info := map[string]any{"plugin_address": "127.0.0.1", "plugin_system": system}
		refusal := s.expect(http.StatusBadRequest, "POST", "/v1/nodes", map[string]any{"driver": "pdu", "driver_info": info})
		assert.Contains(t, fmt.Sprint(refusal), "overlap")
	}
	move := []map[string]any{{"op": "add", "path": "/driver_info/plugin_system", "value": "3,4"}}
	code, doc := s.call("PATCH", "/v1/nodes/m2", move)
	assert.Equal(t, http.StatusBadRequest, code, doc)
	s.nodeCommand("set", "m1", "driver_info.plugin_system=2,3,5")
}

func TestAListWaitsOnlyAfterItsLastOutlet(t *testing.T) {
	t.Parallel()
	seen := filepath.Join(t.TempDir(), "options")
	askAdapter(t, map[string]any{"system": "1,2"}, plugAgent(t, `echo "$options" | grep power_wait | tail -1 >>`+seen), "power_wait=4")
	assert.Equal(t, "power_wait=0\npower_wait=4\n", awaitText(t, seen))
}

func TestAListIsSplitAtTheAgentsOwnSeparator(t *testing.T) {
	t.Parallel()
	seen := filepath.Join(t.TempDir(), "options")
	askAdapter(t, map[string]any{"system": "1,5:6"}, plugAgent(t, `echo "$options" | grep ^plug= >>`+seen), "plug_separator=:")
	assert.Equal(t, "plug=1,5\nplug=6\n", awaitText(t, seen))
}

// A PDU with one session greets and hangs up while an admin is logged in. A pause would leave a rebooted machine off.
func TestABusyDeviceIsNoRefusedLogin(t *testing.T) {
	t.Parallel()
	device, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer device.Close()
	go func() {
		for conn, err := device.Accept(); err == nil; conn, err = device.Accept() {
			fmt.Fprintln(conn, "Another user is logged in")
			conn.Close()
		}
	}()

	_, port, _ := net.SplitHostPort(device.Addr().String())
	answer := askAdapter(t, map[string]any{"port": port, "state": "status"}, "/usr/sbin/fence_netio")
	assert.Contains(t, answer, `"failed"`)
}
