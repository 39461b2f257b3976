// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"errors"
	"maps"
	"strings"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

func TestConformance(t *testing.T) {
	slow.Costly(t)
	for _, vendor := range simredfish.Vendors() {
		t.Run(vendor, func(t *testing.T) {
			t.Parallel()
			bmctest.Run(t, func(t *testing.T) bmctest.Harness {
				r := newRig(t, vendor)
				h := bmctest.Harness{
					Driver: r.Drivers()["redfish"], Node: r.n, Bad: &node.Node{}, On: r.host.Power, SetOn: r.host.SetPower,
					Mutations: func() int { return r.bmc.Stats().Mutations }, Silence: r.server.Close,
				}
				if vendor == "lenovo" {
					h.Devices = bootDevices[:4]
				}
				return h
			})
		})
	}
}

func TestDriverInfo(t *testing.T) {
	d := newDriver(t)
	for _, row := range []struct {
		key   string
		value any
		want  string
	}{
		{"address", " BMC7.example ", "bmc7.example:443/redfish/v1/"},
		{"address", "2001:db8::7", "[2001:db8::7]:443/redfish/v1/"},
		{"address", "HTTP://bmc7/x/redfish/v1", "bmc7:80/x/redfish/v1/"},
		{"address", "", "Missing the following Redfish properties in node U driver_info: ['redfish_address']"},
		{"address", "ftp://bmc7", "Invalid Redfish address ftp://bmc7 set in driver_info/redfish_address on node U"},
		{"address", "bmc7:70000", "Invalid Redfish address"},
		{"address", 42.0, "Invalid Redfish address 42 "},
		{"address", "https://root:s3cret@bmc7", "Invalid Redfish address ******@bmc7 "},
		{"system_id", "/S/a b\r\n?", "/S/a%20b%0D%0A%3F"},
		{"system_id", 1.0, `Invalid value "1" set in driver_info/redfish_system_id`},
		{"verify_ca", "No", "bmc7:443"},
		{"verify_ca", "/no/such/file", "driver_info/redfish_verify_ca"},
		{"verify_ca", nil, "driver_info/redfish_verify_ca"},
		{"auth_type", "Basic", "Wanted basic, session or auto"},
		{"tls_minimum_version", "1.0", "Wanted 1.1, 1.2 or 1.3"},
		{"tls_ciphers", "ECDHE-RSA-AES256-GCM-SHA384:!aNULL", "bmc7:443"},
		{"tls_ciphers", "AES256-SHA:RC4:!AES", "selects a supported suite"},
		{"quirks", "usbcd, magic", "Wanted some of bootfull"},
	} {
		n := &node.Node{UUID: "U", DriverInfo: map[string]any{"redfish_address": "bmc7"}}
		n.DriverInfo["redfish_"+row.key] = row.value
		if got, err := d.target(n); err != nil {
			says(t, err, row.want)
		} else {
			says(t, got.String()+got.Root+got.systemID, row.want)
		}
	}
}

func TestNodesOfOneMachineAreRecognised(t *testing.T) { // S15
	for id, want := range map[string]string{"": "bmc7:443", "/redfish/v1/Systems/1/": "bmc7:443", "/redfish/v1/Systems/Blade2": "bmc7:443/blade2"} {
		n := &node.Node{Interfaces: map[string]string{"power": "redfish"}, DriverInfo: map[string]any{"redfish_address": "https://bmc7", "redfish_system_id": id}}
		equal(t, id, Skills.MachineOf(n), want)
	}
}

// The exact requests with which each vendor boots from a virtual CD and ejects it.
func TestRequestsByVendor(t *testing.T) {
	want := map[string]string{
		"dell": `POST Systems/System.Embedded.1/VirtualMedia/1/Actions/VirtualMedia.InsertMedia {"Image":"nfs://h/a.iso"}
PATCH Systems/System.Embedded.1 {"Boot":{"Enabled":"Once","Target":"Cd"}}
POST Systems/System.Embedded.1/Actions/ComputerSystem.Reset {"ResetType":"On"}
POST Systems/System.Embedded.1/VirtualMedia/1/Actions/VirtualMedia.EjectMedia`,
		"hpe": `POST Managers/1/VirtualMedia/2/Actions/VirtualMedia.InsertMedia {"Image":"nfs://h/a.iso"}
PATCH Systems/1 {"Boot":{"Enabled":"Once","Target":"Cd"}}
POST Systems/1/Actions/ComputerSystem.Reset {"ResetType":"On"}
POST Managers/1/VirtualMedia/2/Actions/VirtualMedia.EjectMedia
POST Managers/1/VirtualMedia/2/Actions/VirtualMedia.EjectMedia {}`,
		"lenovo": `PATCH Systems/1/VirtualMedia/EXT1 {"Image":"nfs://h/a.iso","Inserted":true,"WriteProtected":true}
PATCH Systems/1 {"Boot":{"Enabled":"Once","Target":"Cd"}}
POST Systems/1/Actions/ComputerSystem.Reset {"ResetType":"On"}
PATCH Systems/1/VirtualMedia/EXT1 {"Image":null,"Inserted":false}`,
		"supermicro": `POST Managers/1/VirtualMedia/CD1/Actions/VirtualMedia.InsertMedia {"Image":"nfs://h/a.iso"}
PATCH Systems/1 {"Boot":{"Enabled":"Once","Target":"UsbCd"}}
POST Systems/1/Actions/ComputerSystem.Reset {"ResetType":"On"}
POST Managers/1/VirtualMedia/CD1/Actions/VirtualMedia.EjectMedia`,
		"ami": `POST Managers/BMC/VirtualMedia/CD1/Actions/VirtualMedia.InsertMedia {"Image":"nfs://h/a.iso"}
POST Managers/BMC/VirtualMedia/CD1/Actions/VirtualMedia.InsertMedia {"Image":"nfs://h/a.iso","TransferProtocolType":"NFS"}
PATCH Systems/Host/SD {"Boot":{"Enabled":"Once","Mode":"UEFI","Target":"Cd"}}
POST Systems/Host/Actions/ComputerSystem.Reset {"ResetType":"On"}
POST Managers/BMC/VirtualMedia/CD1/Actions/VirtualMedia.EjectMedia`,
	}
	eachVendor(t, func(t *testing.T, vendor string, r *rig) {
		ctx := t.Context()
		equal(t, "vendor", must(r.Vendor(ctx, r.n)), vendor)
		ok(t, r.AttachMedia(ctx, r.n, node.MediaCD, "nfs://h/a.iso", permit))
		says(t, must(r.MediaSlots(ctx, r.n)), "true nfs://h/a.iso")
		must(r.SetBootDevice(ctx, r.n, "cdrom", false, permit))
		ok(t, r.SetPower(ctx, r.n, bmc.On, permit))
		equal(t, "a used override", must(r.BootDevice(ctx, r.n)), bmc.BootDevice{})
		ok(t, r.DetachMedia(ctx, r.n, nil, permit))
		equal(t, "requests", strings.NewReplacer("/redfish/v1/", "", "BootSourceOverride", "").Replace(strings.Join(r.bmc.Stats().Log, "\n")), want[vendor])
		r.host.SetCD("nfs://h/old.iso")
		ok(t, r.AttachMedia(ctx, r.n, node.MediaCD, "nfs://h/b.iso", permit))
		equal(t, "the replaced CD", r.host.CD(), "nfs://h/b.iso")
	})
}

func TestPersistentBootDeviceOutlivesBoots(t *testing.T) {
	eachVendor(t, func(t *testing.T, vendor string, r *rig) {
		r.n.DriverInternalInfo = maps.Clone(must(r.SetBootDevice(t.Context(), r.n, "disk", true, permit)).Internal)
		for _, a := range []bmc.Action{bmc.On, bmc.Reset, bmc.Off, bmc.On} {
			ok(t, r.SetPower(t.Context(), r.n, a, permit))
			equal(t, "next boot", must(r.BootDevice(t.Context(), r.n)), bmc.BootDevice{Device: "disk", Persistent: true, Known: true})
		}
		equal(t, "times set", strings.Count(strings.Join(r.bmc.Stats().Log, ""), "Hdd"), map[bool]int{true: 3, false: 1}[vendor == "lenovo"])
	})
}

func TestBootModeAndSecureBoot(t *testing.T) {
	eachVendor(t, func(t *testing.T, _ string, r *rig) {
		ctx := t.Context()
		r.host.SetPower(true)
		ok(t, r.SetBootMode(ctx, r.n, "bios", permit))
		r.host.Restart()
		must(r.SetBootDevice(ctx, r.n, "pxe", false, permit)) // resets the mode on Supermicro
		equal(t, "mode", must(r.BootMode(ctx, r.n)), "bios")
		says(t, r.SetSecureBoot(ctx, r.n, true, permit), "Configuring secure boot requires UEFI for node U")
		ok(t, r.SetBootMode(ctx, r.n, "uefi", permit))
		r.host.Restart()
		ok(t, r.SetSecureBoot(ctx, r.n, true, permit))
		r.host.Restart()
		equal(t, "secure boot", must(r.SecureBoot(ctx, r.n)), new(true))
		r.bmc.SetFault(simredfish.Unlicensed)
		equal(t, "without a licence", must(r.SecureBoot(ctx, r.n)), nil)
		equal(t, "logins", r.bmc.Stats().Logins, 1)
	})
}

func TestIndicatorsAndSensors(t *testing.T) {
	eachVendor(t, func(t *testing.T, _ string, r *rig) {
		ctx := t.Context()
		ok(t, r.SetIndicator(ctx, r.n, must(r.Indicators(ctx, r.n))[1].Name, "on", permit))
		equal(t, "light", []any{r.host.Light(), must(r.Indicators(ctx, r.n))[1].State}, []any{true, "on"})
		says(t, r.SetIndicator(ctx, r.n, "x@disk", "on", permit), "Unknown indicator x for component disk of node U")
		all := must(r.Sensors(ctx, r.n)).All
		equal(t, "sensors", []any{len(all), all[1].Value, all[2].Known, node.HealthOf(all, time.Time{}).State}, []any{10, 21.0, false, "ok"})
		r.bmc.SetFault(simredfish.FanFailed)
		equal(t, "health", node.HealthOf(must(r.Sensors(ctx, r.n)).All, time.Time{}).State, "critical")
	})
}

func TestResetTypeIsCheckedBeforeItIsSent(t *testing.T) {
	r := newRig(t, "ami")
	says(t, r.SetPower(t.Context(), r.n, bmc.SoftReset, permit), "does not allow ResetType GracefulRestart. It allows: ForceOff")
	equal(t, "mutations", r.bmc.Stats().Mutations, 0)
}

func TestLostCommandIsNotSentAgain(t *testing.T) { // S12
	r := newRig(t, "dell")
	r.host.SetPower(true)
	r.host.SetLoseReplies(true)
	b, _ := errors.AsType[*bmc.Error](r.SetPower(t.Context(), r.n, bmc.NMI, permit))
	equal(t, "unknown, sent", []any{b.Unknown, r.bmc.Stats().Mutations}, []any{true, 1})
}

func TestCommandsSurviveFaults(t *testing.T) {
	for _, fault := range strings.Fields("closes drip no-length chunked gzip redirects forgets-sessions full busy no-select wrong-etag no-boot in-post late-on") {
		t.Run(fault, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, "hpe")
			ok(t, r.bmc.SetFault(simredfish.Fault(fault)))
			r.host.SetPower(true)
			ok(t, r.SetPower(t.Context(), r.n, bmc.Off, permit))
			must(r.SetBootDevice(t.Context(), r.n, "pxe", true, permit))
			testwait.Until(t, "power on", func() bool {
				b, failed := errors.AsType[*bmc.Error](r.SetPower(t.Context(), r.n, bmc.On, permit))
				if failed && (!b.Later || fault != "late-on") {
					t.Fatal(b)
				}
				return !failed
			})
			device, _ := r.host.BootDevice()
			equal(t, "machine", []any{r.host.Power(), device, len(r.host.Commands())}, []any{true, "pxe", 2})
		})
	}
}
