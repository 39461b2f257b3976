// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import "ferrite/node"

// Skills is what this driver can do. It is known without an Engine.
var Skills = node.Skills{
	Kinds: []string{"power", "management", "vendor"},
	NMI:   true, Identify: true, EventLog: true, VendorMethods: []string{node.VerbResetBMC, node.VerbRaw},
	Reach: node.Reach{
		Address: "ipmi_address", Port: "ipmi_port", DefaultPort: "623", Bridge: keyBridging,
		Behind: map[string][]string{
			"single": {keyTargetChannel, keyTargetAddress},
			"dual":   {keyTransitChannel, keyTransitAddress, keyTargetChannel, keyTargetAddress},
		},
		Login: []string{
			"ipmi_address", "ipmi_port", "ipmi_username", "ipmi_password", "ipmi_priv_level", "ipmi_hex_kg_key", "ipmi_cipher_suite",
			"ipmi_protocol_version", "ipmi_quirks",
		},
		Properties: []string{"vendor", "ipmi_quirks"},
		Keys:       properties, Check: checkInfo,
	},
}

// checkInfo returns why no BMC can be commanded with a node's driver_info.
func checkInfo(n *node.Node) error {
	t, err := parseInfo(n)
	if err != nil {
		return err
	}
	return t.why
}
