// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"ferrite/node"
)

func TestTheRequestRefusesOnlyWhatIsKnownToFail(t *testing.T) {
	const accepted, url = "accepted", "http://h/a.bin"
	known := node.Summary{
		Ways: node.WaysKnown | node.MultipartPush, ReadAt: time.Now(), Firmware: []node.FirmwareVersion{{Component: "nic:A", Version: "1"}},
		Inventory: node.PackComponents([]node.Component{{Name: "gpu0", ReadOnly: true}, {Name: "psu0"}}),
	}
	partial, without := known, known
	partial.Partial, without.Ways = true, node.WaysKnown
	for _, c := range []struct {
		summary    node.Summary
		power      node.PowerState
		args, want string
	}{
		{known, node.PowerOn, oneImage("bios", url, ""), accepted},
		{known, node.PowerOn, oneImage("nic:A", url, ""), accepted},
		{known, node.PowerOn, oneImage("psu0", url, ""), accepted},
		{known, node.PowerOn, oneImage("gpu0", url, `,"targets":["/board"]`), accepted},
		{known, node.PowerOn, oneImage("gpu0", url, ""), "refused: settings[0] has the component gpu0, which the BMC cannot update"},
		{known, node.PowerOn, oneImage("psu9", url, ""), `refused: settings[0] has the component "psu9", which the BMC does not list`},
		{known, node.PowerOn, oneImage("nic:nothing", url, ""), "wanted one of nic:A; if the machine has changed"},
		{known, node.PowerOn, oneImage("bios", "nfs://h/a.bin", ""), "refused: settings[0] cannot be sent: the image must be uploaded"},
		{known, node.PowerOn, oneImage("BIOS", url, ""), "wanted bios, bmc, nic:ID or"},
		{known, node.PowerOn, oneImage("bios", url, `,"sha1":"0"`), `unknown key "sha1"`},
		{known, node.PowerOn, oneImage("bios", url, `,"version":2.10`), "wanted text"},
		{known, node.PowerOn, `{}`, "refused: it needs the argument settings"},
		{without, node.PowerOn, oneImage("bios", url, ""), "refused: settings[0] cannot be sent: the BMC offers neither"},
		{partial, node.PowerOn, oneImage("psu9", url, ""), "warned: The machine is not known to have"},
		{partial, node.PowerOn, oneImage("nic:B", url, ""), "warned: The machine is not known to have"},
		{partial, node.PowerOff, oneImage("nic:B", url, ""), "refused: "},
		{node.Summary{}, node.PowerOff, oneImage("nic:B", "nfs://h/a.bin", ""), "warned: It is not known whether the BMC takes firmware"},
	} {
		v := checkImages("settings", true)(&node.Node{Hardware: &c.summary, PowerState: c.power}, parse(c.args))
		var got string
		if v.Refusal != "" {
			got = "refused: " + v.Refusal
		} else if v.Warnings != nil {
			got = "warned: " + strings.Join(v.Warnings, " ")
		}
		says(t, cmp.Or(got, accepted), c.want)
	}
}
