// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"math"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/host/launch"
	"ferrite/internal/host/launch/launchtest"
	"ferrite/internal/testkit/testwait"
)

const (
	// sessionLifetime is longer than any side keeps an unused session, or a console that gets no answer.
	sessionLifetime = 65 * time.Second
	// recovery allows for the back-off of the power sync and of consoles.
	recovery = 3 * patience
)

// TestPyghmi drives the engine of VirtualBMC. As there, each machine has a process and a port at one address.
func TestPyghmi(t *testing.T) {
	t.Parallel()
	args := []string{"--sync-power-state-interval", "2s", "--power-failure-recovery-interval", "5s"}
	shared := newEnsemble(t, 1, args...)

	var stories sync.WaitGroup // they mostly wait, so together they take one place among the parallel tests
	defer stories.Wait()
	for name, story := range map[string]func(*virtualMachine){
		"console":     (*virtualMachine).consoleStory,
		"maintenance": (*virtualMachine).maintenanceStory,
		"stall":       (*virtualMachine).stallStory,
		"restart":     (*virtualMachine).restartStory,
	} {
		stories.Go(func() {
			t.Run(name, func(t *testing.T) { story(newVirtualMachine(t, *shared, name)) })
		})
	}
	t.Run("takeover", func(t *testing.T) {
		newVirtualMachine(t, *newEnsemble(t, 3, args...), "takeover").takeoverStory()
	})
}

func (m *virtualMachine) consoleStory() {
	must(m.t, "pxe", "node", "boot-device", "pxe", m.name, "--api", m.e.all[0].api)
	require.Contains(m.t, m.ipmitool("chassis", "bootparam", "get", "5"), "Force PXE")
	must(m.t, "", "bmc", "check", "127.0.0.1", "--driver", "ipmi", "--bmc-port", m.port, "--bmc-user", "admin",
		"--bmc-password-file", m.write("password", "password"))

	for range 2 {
		m.setConsole(true)
		m.checkPower()
		m.checkConsole()
		m.setConsole(false)
		testwait.Until(m.t, "ipmitool to get the console", func() bool {
			return strings.Contains(m.ipmitool("sol", "activate"), "SOL Session operational")
		})
	}
	m.checkPower()
}

func (m *virtualMachine) maintenanceStory() {
	m.e.must(http.StatusAccepted, "PUT", m.path+"/maintenance", map[string]any{})
	time.Sleep(sessionLifetime)
	m.e.must(http.StatusAccepted, "DELETE", m.path+"/maintenance", nil)
	m.checkPower()
}

// stallStory lets requests pile up at the BMC, as when its hypervisor hangs.
func (m *virtualMachine) stallStory() {
	m.setConsole(true)
	m.awaitSync()
	m.bmc.Signal(syscall.SIGSTOP)
	time.Sleep(sessionLifetime)
	m.bmc.Signal(syscall.SIGCONT)
	m.checkConsole()
	m.checkPower()
}

// restartStory also changes the GUID, which pyghmi draws at each start.
func (m *virtualMachine) restartStory() {
	m.setConsole(true)
	m.bmc.Kill()
	m.startBMC()
	m.checkConsole()
	m.checkPower()
}

func (m *virtualMachine) takeoverStory() {
	m.setConsole(true)
	m.checkConsole()
	name := m.console()["conductor"]
	owner := m.e.all[slices.IndexFunc(m.e.all, func(s *site) bool { return s.name() == name })]

	owner.p.kill()
	m.checkConsole()
	m.checkPower()

	m.e.startAll()
	testwait.Within(m.t, recovery, "the node's return", func() bool { return m.console()["conductor"] == name })
	m.checkConsole()
	m.checkPower()
}

// virtualMachine is a node whose BMC is testdata/pyghmi_bmc.py.
type virtualMachine struct {
	t                     *testing.T
	e                     ensemble
	name, path, port, dir string
	bmc                   *launch.Process
	typed                 int
}

// newVirtualMachine enrolls a machine that is off.
func newVirtualMachine(t *testing.T, e ensemble, name string) *virtualMachine {
	e.t = t
	name = "vm-" + name
	m := &virtualMachine{t: t, e: e, name: name, path: "/v1/nodes/" + name, port: strconv.Itoa(freePort(t, "udp")), dir: t.TempDir()}
	m.write("power", "off")
	m.startBMC()

	info := map[string]any{"ipmi_address": "127.0.0.1", "ipmi_port": m.port, "ipmi_username": "admin", "ipmi_password": "password"}
	e.must(http.StatusCreated, "POST", "/v1/nodes",
		map[string]any{"name": name, "driver": "ipmi", "console_interface": "ipmitool-socat", "driver_info": info})
	m.request("provision", map[string]any{"target": "manage"}, provision("manageable"))
	return m
}

// write replaces a file of the machine at once, and returns its path.
func (m *virtualMachine) write(name, text string) string {
	file := filepath.Join(m.dir, name)
	require.NoError(m.t, os.WriteFile(file+".next", []byte(text), 0o600))
	require.NoError(m.t, os.Rename(file+".next", file))
	return file
}

func (m *virtualMachine) power() string {
	state, err := os.ReadFile(filepath.Join(m.dir, "power"))
	require.NoError(m.t, err)
	return string(state)
}

func (m *virtualMachine) startBMC() {
	cmd := exec.Command(python, "-u", "testdata/pyghmi_bmc.py", m.port, filepath.Join(m.dir, "power"))
	m.bmc = launchtest.Start(m.t, "pyghmi", cmd, math.MaxInt)
	testwait.Until(m.t, "pyghmi to listen", func() bool {
		require.True(m.t, m.bmc.Runs(), "pyghmi has ended; if it is missing: apt-get install python3-pyghmi")
		return strings.Contains(m.bmc.String(), "listening")
	})
}

// ipmitool returns its output, also of a failure. Its input is the escape that leaves a console.
func (m *virtualMachine) ipmitool(args ...string) string {
	login := []string{"-I", "lanplus", "-H", "127.0.0.1", "-p", m.port, "-U", "admin", "-P", "password", "-N", "10"}
	cmd := exec.Command("ipmitool", append(login, args...)...)
	cmd.Stdin = strings.NewReader("~.")
	out, err := cmd.CombinedOutput()
	require.NotErrorIs(m.t, err, exec.ErrNotFound, "install it: apt-get install ipmitool")
	return string(out)
}

// request asks for a state until that is accepted, since the power sync or a console may hold the node, and awaits the result.
func (m *virtualMachine) request(state string, body, want map[string]any) {
	testwait.Until(m.t, fmt.Sprint("the acceptance of ", body), func() bool {
		code, _, err := m.e.ask("PUT", m.path+"/states/"+state, body)
		return err == nil && code == http.StatusAccepted
	})
	m.e.await(m.name, want)
}

func (m *virtualMachine) setConsole(on bool) {
	m.request("console", map[string]any{"enabled": on}, map[string]any{"console_enabled": on, "reservation": nil})
}

func (m *virtualMachine) console() map[string]any {
	return m.e.must(http.StatusOK, "GET", "/v1/x/nodes/"+m.name+"/console", nil)
}

func (m *virtualMachine) awaitSync() {
	readings := func() int { return strings.Count(m.bmc.String(), "read ") }
	before := readings()
	testwait.Until(m.t, "a power reading", func() bool { return readings() > before })
}

// checkPower switches the machine on and off, and has the power sync undo a change by hand.
func (m *virtualMachine) checkPower() {
	for _, state := range []string{"on", "off"} {
		m.request("power", map[string]any{"target": "power " + state}, power("power "+state))
		require.Equal(m.t, state, m.power())
	}

	// A long silence can end in a power failure, whose recovery believes what it reads. The next reading gives the retries back.
	m.e.await(m.name, map[string]any{"maintenance": false})
	m.awaitSync()

	m.write("power", "on")
	testwait.Within(m.t, recovery, "the power sync's correction", func() bool { return m.power() == "off" })
	m.e.await(m.name, power("power off"))
}

// checkConsole types a new letter until the machine's answer, which fills several packets, is whole in the recording.
func (m *virtualMachine) checkConsole() {
	m.typed++
	letter := string(rune('a' + m.typed))
	answer := "<" + strings.Repeat(strings.ToUpper(letter), 600) + ">"

	testwait.Within(m.t, recovery, "an answer on the console", func() bool {
		require.True(m.t, m.bmc.Runs(), "pyghmi has crashed")
		_, _, _ = m.e.ask("POST", "/v1/x/nodes/"+m.name+"/console", map[string]any{"text": letter}) // the line may be down
		time.Sleep(time.Second)
		alive := m.e.all[slices.IndexFunc(m.e.all, (*site).runs)]
		log, _ := command(m.t, "console", m.name, "--log", "--api", alive.api)
		return strings.Contains(log, answer)
	})
}
