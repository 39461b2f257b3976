// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plot

import (
	"ferrite/node"
	"ferrite/test/safety/internal/timeline"
)

// This file has the moves that only a wild rack gets.

var otherRequests = []node.Msg{
	node.SetBootDevice{Device: "pxe"},
	node.SetBootDevice{Device: "disk", Persistent: true},
	node.CallVendor{Method: node.VerbRaw, Raw: []byte{6, 1}},
	node.Identify{Span: -1},
	node.ClearEvents{},
	node.Activated{},
	node.SetConsole{Enabled: true},
	node.SetConsole{},
	node.SetTraits{Traits: []string{"CUSTOM_A"}},
	node.SetTraits{},
	node.SetTraits{Remove: "CUSTOM_A"},
	node.SetTraits{Add: "CUSTOM_B"},
	node.SetRaidConfig{Config: map[string]any{"logical_disks": []any{}}},
	node.SetBootMode{Mode: "uefi"},
	node.SetSecureBoot{On: true},
	node.AttachMedia{Device: node.MediaCD, URL: "http://images.example/a.iso"},
	node.DetachMedia{},
	node.SetIndicator{Name: "led@system", State: "off"},
	node.Lookup{Token: "t"},
	node.Heartbeat{Callback: "https://192.0.2.9:9999", Token: "t"},
	node.SetPower{Target: "nonsense"},
}

var anyPower = []node.PowerState{node.PowerOn, node.PowerOff, node.PowerError, node.PowerUnknown}

func (u *user) otherRequest() {
	state := pick(u.dice, anyPower...)
	m := pick(u.dice, otherRequests...)
	switch u.dice.IntN(10) {
	case 0:
		m = node.SyncSample{Rev: u.Rev, State: state, Failed: state == node.PowerUnknown, Err: "no answer"}
	case 1:
		m = node.RecoverySample{Rev: u.Rev, State: state}
	}
	u.ask(timeline.Request{Text: m.MsgName()}, m)
}

func (u *user) otherEdit() {
	u.patch(pick(u.dice, "name", "maintenance", "instance_uuid", "disable_power_off", "extra", "automated_clean"), oneIn(u.dice, 2))
}

// garble replaces the next outcome by any that the effect can have, whatever the machine has done.
func (u *user) garble() {
	dice := u.dice
	u.fault("driver", "makes up the next outcome")
	u.play.site.Garble = func(e node.Effect, m *node.Done) {
		isStep := e.Kind == node.RunStep || e.Kind == node.FollowStep
		if m.NotBegun || e.Kind == node.None || e.Step.Interface == "firmware" {
			return
		}
		m.Vendor = pick(dice, "", "acme")
		if e.Kind == node.Verify {
			m.State = pick(dice, anyPower...)
		}
		switch way := dice.IntN(8); {
		case way == 0 && isStep:
			m.Err, m.Gone = "no answer", true
		case way == 1 && isStep:
			m.Err, m.StepsChanged = "other steps", true
		case way == 2 && isStep:
			m.Task = "task"
		case way == 3:
			m.Already = e.Read
		case way == 4 && (e.Read || e.Kind == node.Verify):
			m.ReadErr = "no answer"
		case way == 5:
			m.Err, m.Unknown = "no answer", true
		case way == 6:
			m.Err, m.Cause = "cannot", node.Unsupported
		default:
			m.Err = "refused"
		}
	}
}
