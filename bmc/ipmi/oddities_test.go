// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"errors"
	"fmt"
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

// BMCs that fail in one sensor, record or event, and BIOSes that want more than boot flags: checks for personalities_test.go.

// sensorsBut reads all standard sensors of BMC 0 and expects a reason for each that has no reading, except the two that never have.
func sensorsBut(t *testing.T, e *Client, f *sim.Fleet, missed, reason string) {
	t.Helper()
	got, err := e.Driver().Sensors.Sensors(t.Context(), at(f.Addr(0)))
	if err != nil {
		t.Error(err)
		return
	}
	var without []string
	for _, s := range got.All {
		if s.Known != (s.Reason == "") {
			t.Errorf("%s is read: %v, because %q", s.ID, s.Known, s.Reason)
		}
		if !s.Known && s.Name != "POST Err" && s.Name != "Intrusion" {
			without = append(without, s.ID+": "+s.Reason)
		}
	}
	missing(t, append(without, got.Missing...), reason)
	if n := len(sim.StandardSensors()) - len(got.All); (n != 0) != (missed != "") {
		t.Errorf("%d sensors are missing: wanted %q", n, missed)
	}
}

func busySensor(t *testing.T, e *Client, f *sim.Fleet) {
	sensorsBut(t, e, f, "", "Temp (0x1): node busy (0xc0)")
}

func silentSensor(t *testing.T, e *Client, f *sim.Fleet) {
	sensorsBut(t, e, f, "", "Temp (0x1): the BMC gives no answer")
	sensorsBut(t, e, f, "", "Temp (0x1): the BMC gave no answer; it is asked again after an hour")
}

func lostRecord(t *testing.T, e *Client, f *sim.Fleet) {
	sensorsBut(t, e, f, "Temp (0x2)", "sensor record 0001h: requested data not present (0xcb)")
}

func stuckRecord(t *testing.T, e *Client, f *sim.Fleet) {
	sensorsBut(t, e, f, "", "sensor record 0012h: timeout while processing the command (0xc3)")
}

func mixedSensors(t *testing.T, e *Client, f *sim.Fleet) {
	for vendor, want := range map[string]bool{"hewlett-packard": true, "": false} {
		n := at(f.Addr(0))
		n.Properties = map[string]any{"vendor": vendor}
		got, err := e.Driver().Sensors.Sensors(t.Context(), n)
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range got.All {
			if s.Name == "Power Supply 1" && (s.Unit == "Watts" && s.Value == 95) != want {
				t.Errorf("a power supply of vendor %q has %v %s", vendor, s.Value, s.Unit)
			}
		}
	}
}

// TestSensorsThatAreToldWrongly: two more FreeIPMI quirks, for working sensors that the BMC misreports.
func TestSensorsThatAreToldWrongly(t *testing.T) {
	f, e := fleet(t, nil), started(t, patient())
	f.BMC(0).SetSensors([]sim.Sensor{{Name: "Off", Number: 1, Type: 1, Reading: 1, Units: [3]byte{0, 1}, M: 1, Raw: 7, Off: true}, {Name: "Other", Number: 2, Type: 1, Reading: 1, Units: [3]byte{0, 1}, M: 1, Raw: 8, Owner: 0x22}})
	for quirks, want := range map[string]string{"none": "", "ignorescanningdisabled": "7", "assumebmcowner": "8", "assumebmcowner,ignorescanningdisabled": "78"} {
		got, err := e.Driver().Sensors.Sensors(t.Context(), at(f.Addr(0), "ipmi_quirks", quirks))
		if err != nil {
			t.Fatal(err)
		}
		read := ""
		for _, s := range got.All {
			if s.Known {
				read += fmt.Sprint(s.Value)
			}
		}
		if read != want {
			t.Errorf("with the quirks %s it read %q: wanted %q", quirks, read, want)
		}
	}
}

func adminOnly(t *testing.T, e *Client, f *sim.Fleet) {
	sensorsBut(t, e, f, "", "")
	f.BMC(0).LogEvent(systemKind, [13]byte{})
	if got, err := e.Driver().Events.Events(t.Context(), at(f.Addr(0)), 0); err != nil || len(got.All) != 1 {
		t.Errorf("the event log has %+v, %v: wanted one event", got, err)
	}
	if _, err := e.Driver().Sensors.Sensors(t.Context(), at(f.Addr(0), "ipmi_priv_level", "OPERATOR")); !errors.Is(err, rmcp.ErrPrivilege) {
		t.Errorf("an operator's sensors: %v: wanted a refusal for want of privilege", err)
	}
}

func wholeLog(t *testing.T, e *Client, f *sim.Fleet) {
	const events = 50
	for range events {
		f.BMC(0).LogEvent(systemKind, [13]byte{})
	}
	got, err := e.Driver().Events.Events(t.Context(), at(f.Addr(0)), 0)
	if err != nil || len(got.All) != events || got.Missing != nil {
		t.Errorf("%d events were read, missing %q, %v: wanted %d", len(got.All), got.Missing, err, events)
	}
}

func bootAcknowledge(t *testing.T, e *Client, f *sim.Fleet) {
	for _, device := range []string{"pxe", "disk"} {
		if _, err := e.Driver().Boot.SetBootDevice(t.Context(), at(f.Addr(0)), device, true, bmctest.Permit{}); err != nil {
			t.Fatal(err)
		}
		if got, _ := f.BMC(0).BootDevice(); got != device {
			t.Errorf("the machine boots from %q: wanted %q", got, device)
		}
	}
}

// TestPowerGoesBeforeABusySensor: while a sensor is asked again and again, the BMC is free for others.
func TestPowerGoesBeforeABusySensor(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		cfg := patient()
		cfg.BusyDelay = 2 * time.Second
		f, e := fleet(t, nil), started(t, cfg)
		b, n := f.BMC(0), at(f.Addr(0))
		if err := b.SetFault(sim.BusySensor); err != nil {
			t.Fatal(err)
		}
		read := make(chan error, 1)
		go func() {
			_, err := e.Driver().Sensors.Sensors(t.Context(), n)
			read <- err
		}()
		busy := func() (at []int) {
			for i, c := range b.Commands() {
				if c.NetFn == rmcp.NetSensor && c.Completion == 0xc0 {
					at = append(at, i)
				}
			}
			return at
		}
		testwait.Until(t, "the sensor says that it is busy", func() bool { return len(busy()) > 0 })
		if err := e.Driver().Power.SetPower(t.Context(), n, bmc.On, bmctest.Permit{}); err != nil {
			t.Fatal(err)
		}
		if err := <-read; err != nil {
			t.Error(err)
		}
		var order []string
		for _, c := range b.Commands() {
			if c.NetFn == rmcp.NetChassis || c.Completion == 0xc0 {
				order = append(order, c.Name)
			}
		}
		const again = "get sensor reading"
		if got, want := strings.Join(order, ", "), again+", chassis control: power on, "+again+", "+again; got != want {
			t.Errorf("the BMC was sent %s: wanted %s", got, want)
		}
	})
}

// bootFlagsOnly: BMCs need not support boot info acknowledge; the user decides whether flags may expire.
func bootFlagsOnly(t *testing.T, e *Client, f *sim.Fleet) {
	set := func(n *node.Node) error {
		return bmctest.ErrorOf(e.Driver().Boot.SetBootDevice(t.Context(), n, "pxe", false, bmctest.Permit{}))
	}
	if err := set(at(f.Addr(0))); err == nil || !strings.Contains(err.Error(), "ipmi_disable_boot_timeout") {
		t.Errorf("a BMC that drops boot flags: %v: wanted an error that says what to do", err)
	}
	if err := set(at(f.Addr(0), "ipmi_disable_boot_timeout", "false")); err != nil {
		t.Error(err)
	}
	if got, _ := f.BMC(0).BootDevice(); got != "pxe" {
		t.Errorf("the machine boots from %q: wanted pxe", got)
	}
}
