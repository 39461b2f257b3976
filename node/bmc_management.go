// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Verbs of the operations that change one setting of a machine through its management interface.
const (
	VerbAttachMedia = "attach virtual media"
	VerbDetachMedia = "detach virtual media"
	VerbIndicator   = "set indicator"
	VerbBootMode    = "set boot mode"
	VerbSecureBoot  = "set secure boot"
)

// Effects of these verbs, with the fields of Effect that each uses. All may be repeated (S12).
const (
	InsertMedia      EffectKind = "insert media"       // Device, URL
	EjectMedia       EffectKind = "eject media"        // Devices
	SwitchIndicator  EffectKind = "switch indicator"   // Device, Mode
	SwitchBootMode   EffectKind = "switch boot mode"   // Mode
	SwitchSecureBoot EffectKind = "switch secure boot" // On
)

// FirmwareComponent is a part of a machine that has firmware of its own, as a driver reports it.
type FirmwareComponent struct {
	Component                   string // "bios", "bmc", "nic:ID"
	Version                     string
	Vendor, Model, SerialNumber string // "" = unknown
	Flashed                     bool   // the reporting step installed this version
}

func (n *Node) recordedSetting(group, key string) any {
	all, _ := n.DriverInternalInfo[group].(map[string]any)
	return all[key]
}
