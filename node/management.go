// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "ferrite/node/gate"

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

// managementOperation is the row of such a verb.
func managementOperation(acts gate.Acts, effect func(args map[string]any) Effect, done func(*step, Effect, Done) (Decision, error)) operation {
	return operation{
		acts: acts, phase: "set", through: []string{"management"}, login: true,
		effect: func(_ *step, i *Intent) Effect {
			e := effect(i.Steps[0].Args)
			e.Phase, e.Class = i.Phase, Repeat
			return e
		},
		done: func(s *step, m Done) (Decision, error) { return done(s, effect(s.n.Intent.Steps[0].Args), m) },
	}
}

// beginManagement opens such an operation. The intent holds the arguments as those of a single step, because the store seals
// secrets there (L3), and an image's URL can be one.
func (s *step) beginManagement(verb string, args map[string]any) (Decision, error) {
	if !s.d.Wait { // clients read the result from last_error, so an older error must go
		s.n.LastError = ""
	}
	s.begin(Intent{Verb: verb, Steps: []StepSpec{{Interface: "management", Step: verb, Args: args}}})
	return s.commit()
}

// management is what the node's management driver can do.
func (s *step) management() Skills { return s.env.Facts.Drivers.Of(s.n, "management") }

// recordSetting keeps a setting in driver_internal_info[group][key] for a driver without a machine, so that the setting survives a
// restart or a takeover. A nil value removes it.
func (s *step) recordSetting(group, key string, value any) {
	if !s.management().Pretends {
		return
	}
	all, _ := s.n.DriverInternalInfo[group].(map[string]any)
	if all = Without(all, key); value != nil {
		all = With(all, key, value)
	}
	if s.n.DriverInternalInfo = Without(s.n.DriverInternalInfo, group); len(all) > 0 {
		s.n.DriverInternalInfo = With(s.n.DriverInternalInfo, group, all)
	}
}

func (n *Node) recordedSetting(group, key string) any {
	all, _ := n.DriverInternalInfo[group].(map[string]any)
	return all[key]
}
