// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"fmt"
	"testing"

	"ferrite/bmc"
	simredfish "ferrite/internal/sim/redfish"
)

func TestDellPreparesDrives(t *testing.T) {
	t.Parallel()
	const mirror = `{"delete_existing":true,"raid_config":{"logical_disks":[{"raid_level":"1","size_gb":100}]}}`
	r := newRig(t, "dell")
	r.bmc.SetFault(simredfish.SecondHand)
	r.fails("raid.apply_configuration", mirror, "code 400")
	r.n.Interfaces = map[string]string{"raid": idrac, "inspect": idrac}
	says(t, must(r.flow("raid.apply_configuration", mirror)).RaidConfig, "raid_level:1 size_gb:100")
	for _, want := range []string{`"TargetFQDD":"RAID.1"`, `"ControllerMode":"RAID"`, `"PDArray":["Disk.1"]`} {
		says(t, r.bmc.Stats().Log, want)
	}
	x := must(r.flow("inspect.inspect_hardware", `{}`)).Inspection
	equal(t, "PXE", x.NICs[0].PXE, false)
	equal(t, "LLDP", fmt.Sprint(x.PluginData["parsed_lldp"]), "map[NIC1:map[switch_chassis_id:02:00:00:00:00:01 switch_port_id:Ethernet1]]")
}

func TestDellVirtualCD(t *testing.T) {
	t.Parallel()
	r := newRig(t, "dell")
	r.n.Properties = map[string]any{"vendor": "Dell Inc."}
	ok(t, r.CheckBoot(t.Context(), r.n))
	must(r.flow("firmware.update", `{"settings":[{"component":"bmc","url":"nfs://h/bmc-5.1.bin"}]}`))
	says(t, r.CheckBoot(t.Context(), r.n), "use idrac-redfish-virtual-media")
	r.n.Interfaces = map[string]string{"boot": "idrac-redfish-virtual-media"}
	ok(t, r.CheckBoot(t.Context(), r.n))
	for _, device := range []string{"cdrom", "disk"} {
		must(r.SetBootDevice(t.Context(), r.n, device, true, permit))
		equal(t, "boot device", must(r.BootDevice(t.Context(), r.n)), bmc.BootDevice{Device: device, Persistent: true, Known: true})
	}
	says(t, r.bmc.Stats().Log, `BootOnce":"Disabled","ServerBoot.1.FirstBootDevice":"VCD-DVD"`)
	says(t, r.bmc.Stats().Log, `FirstBootDevice":"Normal"`)
}
