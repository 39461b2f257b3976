// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machines

import (
	"fmt"
	"math/rand/v2"

	"ferrite/node"
)

// Components is the number of entries in a machine's firmware inventory.
const Components = 100

// Firmware returns what a BMC reports about a machine of one of 20 models. Its components are of 25 kinds. Each kind runs one of three
// versions, and one component in 20 differs from its kind, so hardly two machines are alike.
func Firmware(machine int) (node.Nameplate, node.FirmwareInventory) {
	const models, ofAKind, versions, oddOneIn = 20, 4, 3, 20
	model, random := machine%models, rand.New(rand.NewPCG(uint64(machine), 0))
	all, usual := node.FirmwareInventory{Ways: node.WaysKnown | node.SimpleUpdate}, 0
	for i := range Components {
		if i%ofAKind == 0 {
			usual = random.IntN(versions)
		}
		version := usual
		if random.IntN(oddOneIn) == 0 {
			version = versions
		}
		name := fmt.Sprintf("hgx_fw_%c%02d_device_%d", 'a'+i/ofAKind, model, i%ofAKind)
		all.Components = append(all.Components, node.Component{
			Name: name, Label: name, URI: "/redfish/v1/UpdateService/FirmwareInventory/" + name, Version: fmt.Sprintf("96.%02d.%02d.00.%02d", model, i/ofAKind, version),
		})
	}
	return node.Nameplate{Vendor: "Acme", Model: fmt.Sprint("Server ", model)}, all
}
