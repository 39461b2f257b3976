// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/internal/host/launch"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// openipmi is a third-party BMC: OpenIPMI's ipmi_sim with the files of testdata/ipmi_sim.
type openipmi struct {
	addr   netip.AddrPort
	state  string       // folder of chassis.sh: power, boot, calls
	serial net.Listener // it connects here as to the machine's serial port
}

// more is put into the LAN section of its configuration, and commands follow the creation of its BMC.
func startOpenIPMI(t *testing.T, more string, commands ...string) openipmi {
	t.Helper()
	return startOpenIPMIChassis(t, nil, more, commands...)
}

// startOpenIPMIChassis adds a controller at each of the addresses, with the BMC's sensors and events, and a machine of its own.
func startOpenIPMIChassis(t *testing.T, blades []string, more string, commands ...string) openipmi {
	t.Helper()
	slow.Test(t, "it needs ipmi_sim")
	tool, err := exec.LookPath("ipmi_sim")
	if err != nil {
		t.Fatalf("ipmi_sim is missing, the BMC that this test needs: apt-get install -y openipmi (%v)", err)
	}
	console, err := net.Listen("tcp", "127.0.0.1:0") // the machine's serial line
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = console.Close() })
	address, err := launch.Address("127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	addr := netip.MustParseAddrPort(address)
	dir := t.TempDir()
	put := func(name string, mode os.FileMode, replace ...string) {
		b, err := os.ReadFile(filepath.Join("testdata", "ipmi_sim", name))
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name), []byte(strings.NewReplacer(replace...).Replace(string(b))), mode)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	put("chassis.sh", 0o700)
	put("min.emu", 0o600, "sel_enable", strings.Join(append(commands, "sel_enable"), "\n"))
	put("lan.conf", 0o600, "  endlan", more+"\n  endlan", "@DIR@", dir, "@PORT@", fmt.Sprint(addr.Port()), "@CONSOLE@", fmt.Sprint(console.Addr().(*net.TCPAddr).Port))
	o := openipmi{addr: addr, serial: console, state: filepath.Join(dir, "chassis")}
	for _, d := range []string{o.state, filepath.Join(dir, "state")} {
		if err := os.Mkdir(d, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, address := range blades {
		addOpenIPMIBlade(t, dir, address)
	}
	cmd := exec.Command(tool, "-c", filepath.Join(dir, "lan.conf"), "-f", filepath.Join(dir, "min.emu"), "-s", filepath.Join(dir, "state"), "-n")
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "BMC_STATE="+o.state)
	var out strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if t.Failed() {
			t.Logf("ipmi_sim said:\n%s", out.String())
		}
	})
	return o
}

func (o openipmi) read(name string) string {
	b, _ := os.ReadFile(filepath.Join(o.state, name))
	return strings.TrimSpace(string(b))
}

func (o openipmi) on() bool { return o.read("power") == "1" }

func (o openipmi) setOn(t *testing.T, on bool) {
	if err := os.WriteFile(filepath.Join(o.state, "power"), []byte(map[bool]string{true: "1\n", false: "0\n"}[on]), 0o600); err != nil {
		t.Error(err)
	}
}

// calls are the chassis calls that match.
func (o openipmi) calls(match func(string) bool) []string {
	var out []string
	for line := range strings.Lines(o.read("calls")) {
		if line = strings.TrimSpace(line); match(line) {
			out = append(out, line)
		}
	}
	return out
}

// TestOpenIPMI tests the driver against a third-party BMC. It refuses cipher suite 17, so this is also the test of the fallback to
// suite 3.
func TestOpenIPMI(t *testing.T) {
	startWith := func(t *testing.T, more string, info ...any) (openipmi, *Client, *node.Node) {
		cfg := quick()
		cfg.Timeouts = []time.Duration{time.Second, time.Second, 2 * time.Second} // it forks a script for each command
		o, e := startOpenIPMI(t, more), started(t, cfg)
		n := at(o.addr, append([]any{"ipmi_password", "secret", "ipmi_username", "admin"}, info...)...)
		var err error
		if !testwait.Poll(testwait.Timeout, func() bool { _, err = e.Driver().Power.PowerState(t.Context(), n); return err == nil }) {
			t.Fatalf("ipmi_sim does not answer: %v", err)
		}
		return o, e, n
	}
	start := func(t *testing.T) (openipmi, *Client, *node.Node) { return startWith(t, "") }
	t.Run("suite", func(t *testing.T) {
		bmctest.Run(t, func(t *testing.T) bmctest.Harness {
			o, e, n := start(t)
			return bmctest.Harness{
				Driver: e.Driver(), Node: n, On: o.on, SetOn: func(on bool) { o.setOn(t, on) },
				Devices: []string{"pxe", "disk", "cdrom", "bios"}, // its chassis script interface has no "safe"
				Mutations: func() int {
					return len(o.calls(func(c string) bool { return strings.Contains(c, " set ") }))
				},
			}
		})
	})
	t.Run("reset and vendor", func(t *testing.T) {
		o, e, n := start(t)
		d := e.Driver()
		if v, err := d.Identity.Vendor(t.Context(), n); v != "montavista software, inc." || err != nil { // number 4753 in min.emu
			t.Errorf("vendor is %q, %v", v, err)
		}
		if err := d.Power.SetPower(t.Context(), n, bmc.Reset, bmctest.Permit{}); err != nil {
			t.Errorf("reset: %v", err)
		}
		if got := o.calls(func(c string) bool { return strings.Contains(c, "set reset") }); len(got) != 1 {
			t.Errorf("the machine was reset %d times (%q): wanted once", len(got), got)
		}
	})
	t.Run("sensors and events", func(t *testing.T) {
		o, e, n := start(t)
		d := e.Driver()
		got, err := d.Sensors.Sensors(t.Context(), n)
		if err != nil {
			t.Fatal(err)
		}
		same(t, got.All, ipmitool(t, o.addr, "secret", "-v", "sdr"))
		var all []string
		for _, s := range got.All {
			all = append(all, fmt.Sprintf("%s %v %s %s %q", s.ID, s.Value, s.Unit, s.Status, s.States))
		}
		want := []string{`Inlet Temp (0x5) 21 degrees C ok []`, `Fan1A (0x30) 360 RPM Lower Critical []`, `Status (0x85) 0   ["Presence detected" "Power Supply input lost (AC/DC)"]`}
		if !slices.Equal(all, want) {
			t.Errorf("read %q: wanted %q", all, want)
		}
		log, err := d.Events.Events(t.Context(), n, 0)
		events := log.All
		if err != nil || len(events) != 2 || events[0].Sensor != "Inlet Temp (0x5)" || events[0].Text != "Upper Critical - going high" || events[1].Record != 0xe1 || len(events[1].Data) != 13 {
			t.Errorf("the log is %+v, %v: wanted an event of the inlet and one of the maker's", events, err)
		}
		if err := d.Events.ClearEvents(t.Context(), n, bmctest.Permit{}); err != nil {
			t.Errorf("clear: %v", err)
		}
		if events, err := d.Events.Events(t.Context(), n, 0); err != nil || len(events.All) != 0 {
			t.Errorf("after that it is %+v, %v: wanted nothing", events, err)
		}
	})
	t.Run("health", func(t *testing.T) {
		o, e, n := start(t)
		d := e.Driver()
		found, err := d.Examiner.Examine(t.Context(), n)
		require.NoError(t, err)
		require.Len(t, found.Faults, 2)
		assert.Equal(t, []string{"Fan: too slow", "Power supply 1: input lost"}, []string{found.Faults[0].Cause(), found.Faults[1].Cause()})

		r := &newsReader{t: t, e: e, n: n}
		assert.Empty(t, r.next(), "history")
		add := func(event string) { // Add SEL Entry
			ipmitool(t, o.addr, "secret", strings.Fields("raw 0x0a 0x44 0 0 2 0 0 0 0 0x20 0 4 "+event)...)
		}
		add("0x08 0x85 0x6f 0x03 0xff 0xff")
		add("0x0c 0x03 0x6f 0x01 0xff 0xff")
		add("0x08 0x85 0xef 0x03 0xff 0xff")
		assert.Equal(t, []string{"Power supply lasting=false over=false", "Memory lasting=true over=false", "Power supply lasting=false over=true"}, r.next())
		assert.Empty(t, r.next())

		log, err := d.Events.Events(t.Context(), n, 0)
		require.NoError(t, err)
		lines := strings.Split(strings.TrimSpace(ipmitool(t, o.addr, "secret", "sel", "elist")), "\n")
		require.Len(t, lines, len(log.All))
		for i, words := range map[int]string{0: "Inlet Temp . Upper Critical going high", 2: "Status . Power Supply AC lost", 3: "Uncorrectable ECC", 4: "Status . Power Supply AC lost"} {
			event := log.All[i]
			assert.Regexp(t, fmt.Sprintf("^ *%x .* %s .*%s . %s", event.ID, event.Type, words, map[bool]string{false: "Asserted", true: "Deasserted"}[event.Deassert]), lines[i])
		}

		ipmitool(t, o.addr, "secret", "sel", "clear")
		add("0x13 0x09 0x6f 0x0a 0xff 0xff")
		assert.Equal(t, []string{"PCIe device lasting=true over=false", "cleared"}, r.next())
	})
	t.Run("persistent boot device", func(t *testing.T) {
		o, e, n := start(t)
		n.Properties = map[string]any{"capabilities": "boot_mode:bios"}
		if _, err := e.Driver().Boot.SetBootDevice(t.Context(), n, "pxe", true, bmctest.Permit{}); err != nil {
			t.Fatal(err)
		}
		if got := o.read("boot"); got != "pxe" {
			t.Errorf("the machine boots from %q: wanted pxe", got)
		}
	})
	t.Run("kg", func(t *testing.T) {
		_, e, n := startWith(t, `    bmc_key "0123456789012345"`, "ipmi_hex_kg_key", "30313233343536373839303132333435")
		for _, kg := range []any{"30313233343536373839303132333436", nil} {
			n.DriverInfo["ipmi_hex_kg_key"] = kg
			_, err := e.Driver().Power.PowerState(t.Context(), n)
			if b := new(bmc.Error); !asBMC(err, &b) || !b.Auth || !strings.Contains(err.Error(), "kg") {
				t.Errorf("with key %v it gave %v: wanted a refused login that names the key", kg, err)
			}
		}
	})
	t.Run("wrong password", func(t *testing.T) {
		_, e, n := start(t)
		n.DriverInfo["ipmi_password"] = "wrong"
		_, err := e.Driver().Power.PowerState(t.Context(), n)
		if b := new(bmc.Error); !asBMC(err, &b) || !b.Auth {
			t.Errorf("gave %v: wanted a refused login", err)
		}
	})
	t.Run("operator level of an administrator", func(t *testing.T) {
		o, e, n := start(t)
		n.DriverInfo["ipmi_priv_level"] = "OPERATOR"
		if err := e.Driver().Power.SetPower(t.Context(), n, bmc.On, bmctest.Permit{}); err != nil || !o.on() {
			t.Errorf("power on as operator: %v, machine on: %v", err, o.on())
		}
	})
	t.Run("sessions are closed", func(t *testing.T) {
		// It has few session slots: opening and closing more often than that works only if Close Session does.
		o, _, n := start(t)
		cfg := quick()
		cfg.Timeouts = []time.Duration{time.Second, time.Second, 2 * time.Second} // on a busy machine
		for range 80 {
			e := started(t, cfg)
			if _, err := e.Driver().Power.PowerState(t.Context(), n); err != nil {
				t.Fatal(err)
			}
			if err := e.Close(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if got := o.calls(func(c string) bool { return strings.Contains(c, "get power") }); len(got) < 80 {
			t.Errorf("the machine was asked %d times: wanted at least 80", len(got))
		}
	})
}
