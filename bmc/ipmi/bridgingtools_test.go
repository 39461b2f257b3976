// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// addOpenIPMIBlade appends a controller to the files of ipmi_sim. Its machine's state is in the folder named by its address.
func addOpenIPMIBlade(t *testing.T, dir, address string) {
	t.Helper()
	appendTo := func(name, text string) {
		old, err := os.ReadFile(filepath.Join(dir, name))
		if err := errors.Join(err, os.WriteFile(filepath.Join(dir, name), append(old, text...), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	appendTo("lan.conf", fmt.Sprintf("set_working_mc %s\n  chassis_control \"env BMC_STATE=%s %s/chassis.sh %[1]s\"\n", address, filepath.Join(dir, address), dir))
	bmc, err := os.ReadFile("testdata/ipmi_sim/min.emu")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(bmc)) {
		words := strings.Fields(line)
		if words[1] = address; words[0] == "main_sdr_add" {
			words[7] = address // the sensor's owner
		}
		if words[0] != "mc_setbmc" {
			appendTo("min.emu", strings.Join(words, " ")+"\n")
		}
	}
	appendTo("min.emu", "mc_add_fru_data "+address+" 0 256 data"+strings.ReplaceAll(fmt.Sprintf(" % x\n", sim.Hardware{Serial: "S" + address}.OrPlain(0).FRUData()), " ", " 0x"))
}

// TestBladesOfOpenIPMI tests bridging against a third-party chassis, beside ipmitool. That chassis has only channel 0, and no second hop.
func TestBladesOfOpenIPMI(t *testing.T) {
	o, e := startOpenIPMIChassis(t, []string{"0x82", "0x84"}, ""), started(t, patient())
	ctx, d, p := t.Context(), e.Driver(), bmctest.Permit{}
	slot := func(address string, more ...any) (openipmi, *node.Node) {
		info := []any{"ipmi_password", "secret", keyBridging, "single", keyTargetChannel, 0, keyTargetAddress, address}
		return openipmi{state: filepath.Join(o.state, "..", address)}, at(o.addr, append(info, more...)...)
	}
	theirs := func(address string, args ...string) string {
		return ipmitool(t, o.addr, "secret", append([]string{"-b", "0", "-t", address}, args...)...)
	}
	first, n := slot("0x82")
	second, neighbour := slot("0x84")
	var err error
	if !testwait.Poll(testwait.Timeout, func() bool { _, err = d.Power.PowerState(ctx, n); return err == nil }) {
		t.Fatalf("ipmi_sim does not answer: %v", err)
	}

	if err := errors.Join(bmctest.ErrorOf(d.Boot.SetBootDevice(ctx, n, "pxe", false, p)), d.Power.SetPower(ctx, n, bmc.On, p), d.Power.SetPower(ctx, n, bmc.Reset, p)); err != nil {
		t.Fatal(err)
	}
	resets := first.calls(func(c string) bool { return strings.Contains(c, "set reset") })
	if !first.on() || first.read("boot") != "pxe" || len(resets) != 1 || second.on() {
		t.Errorf("the blade got %q, and its neighbour %q", first.read("calls"), second.read("calls"))
	}
	if on, off := theirs("0x82", "power", "status"), theirs("0x84", "power", "status"); !strings.Contains(on, "is on") || !strings.Contains(off, "is off") {
		t.Errorf("ipmitool reads %q and %q", on, off)
	}
	theirs("0x82", "power", "off")
	theirs("0x84", "power", "on")
	c := enclosure{t: t, driver: d}
	if off, on := <-c.poll(n), <-c.poll(neighbour); off.state != node.PowerOff || on.state != node.PowerOn {
		t.Errorf("after ipmitool has switched them, the sync reads %+v and %+v", off, on)
	}

	sensors, err := d.Sensors.Sensors(ctx, neighbour)
	if err != nil || len(sensors.All) != 3 || !sensors.All[0].Known {
		t.Fatalf("the sensors are %+v, %v", sensors, err)
	}
	same(t, sensors.All, theirs("0x84", "-v", "sdr"))
	if plate, err := d.Nameplate.Nameplate(ctx, neighbour); err != nil || plate.Serial != "S0x84" {
		t.Errorf("the nameplate is %+v, %v", plate, err)
	}
	if err := d.Events.ClearEvents(ctx, n, p); err != nil {
		t.Error(err)
	}
	for of, want := range map[*node.Node]int{n: 0, neighbour: 2, at(o.addr, "ipmi_password", "secret"): 2} {
		if log, err := d.Events.Events(ctx, of, 0); err != nil || len(log.All) != want {
			t.Errorf("the log of %v is %+v, %v: wanted %d events", of.DriverInfo[keyTargetAddress], log, err, want)
		}
	}

	for want, info := range map[string][]any{
		"NAK on write":    {keyTargetAddress, "0x86"},
		"check the chann": {keyTargetChannel, 7},
		"invalid command": {keyBridging, "dual", keyTransitChannel, 0, keyTransitAddress, "0x84"},
	} {
		_, lost := slot("0x82", info...)
		var b *bmc.Error
		if err := d.Power.SetPower(ctx, lost, bmc.Reset, p); !asBMC(err, &b) || b.Unknown || !b.Reached || !strings.Contains(err.Error(), want) {
			t.Errorf("with %v it gave %v: wanted %q", info, err, want)
		}
	}
	if calls := o.read("calls"); calls != "" {
		t.Errorf("the chassis controller's own machine got %q", calls)
	}
}

// unnumbered blanks the sequence numbers in the data of a Send Message, and the checksums over them.
func unnumbered(data []byte) string {
	data = slices.Clone(data)
	for m := data[1:]; ; m = m[7 : len(m)-1] {
		if m[4], m[len(m)-1] = m[4]&3, 0; m[5] != rmcp.CmdSendMessage {
			return fmt.Sprintf("% x", data)
		}
	}
}

// ipmitool understands the simulator's answers, and sends the same bytes as we do. It cannot read an answer that is embedded twice.
func TestBridgedPacketsAsIpmitool(t *testing.T) {
	for _, x := range []struct {
		form  sim.BridgeFault
		dual  bool
		local string
	}{
		{"", false, "0x20"},
		{"", true, "0x20"},
		{sim.BridgeEmbedded, false, "0x10"},
		{sim.BridgeWrapped, true, "0x10"},
		{sim.BridgeAnonymous, false, "0x20"},
		{sim.BridgeAnonymous, true, "0x20"},
	} {
		c := newEnclosure(t, 2, x.dual, x.form)
		n, args := c.node(1), []string{"-m", x.local, "-b", "7", "-t", "0x84"}
		if n.DriverInfo[keyLocalAddress] = x.local; x.dual {
			args = []string{"-m", x.local, "-B", "0", "-T", "0x84", "-b", "7", "-t", "0x72"}
		}
		last := func() string {
			sent := commandsOf(c.Controller(0), "send message")
			return unnumbered(sent[len(sent)-1].Data)
		}
		for command, ours := range map[string]func() error{
			"power on":           func() error { return c.driver.Power.SetPower(t.Context(), n, bmc.On, bmctest.Permit{}) },
			"power status":       func() error { return (<-c.poll(n)).err },
			"chassis identify 9": func() error { return c.driver.Light.Identify(t.Context(), n, 9*time.Second, bmctest.Permit{}) },
		} {
			ipmitool(t, c.Addr(1), "password", append(args, strings.Fields(command)...)...)
			theirs, count := last(), len(commandsOf(c.Controller(0), "send message"))
			if err := ours(); err != nil || last() != theirs || len(commandsOf(c.Controller(0), "send message")) != count+1 {
				t.Errorf("%+v, %s: we sent %s (%v), and ipmitool %s", x, command, last(), err, theirs)
			}
		}
	}
}
