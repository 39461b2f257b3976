// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plot

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"ferrite/node"
	"ferrite/node/enroll/intake"
	"ferrite/node/inventory/wire"
	"ferrite/test/safety/internal/standin"
	"ferrite/test/safety/internal/timeline"
)

// beginArrival gives a machine a node again, from a file or from Ironic.
func (u *user) beginArrival() {
	a := &wire.Arrival{UUID: standin.Name(u.place), Manage: !oneIn(u.dice, 4)}
	if oneIn(u.dice, 2) {
		a.Node = map[string]any{"retired": true, "retired_reason": node.InUsePrefix + "it runs"}
		a.Serial = pick(u.dice, "", u.Machine.Board.Serial, "ANOTHER")
	} else {
		a.Maintenance = pick(u.dice, "", "", "bad DIMM")
		a.Ironic = &wire.InIronic{
			State: node.Active, Goal: node.Active, Protection: map[string]any{"protected": true},
			Instance: map[string]any{"instance_uuid": fmt.Sprintf("00000000-0000-4000-8000-%012d", u.place)},
		}
	}

	u.arrival = a
	u.continueArrival()
}

// continueArrival runs the stages of the arrival. It may die after any write, and a later move repeats it.
func (u *user) continueArrival() {
	plan := intake.Enroll
	if u.arrival.Ironic != nil {
		plan = intake.TakeOver
	}

	for {
		stage := plan(*u.arrival, intake.Records{Node: u.record()})
		for _, w := range slices.Concat(stage.Protection, stage.Writes) {
			if !u.writeInUse(w) {
				u.arrival = nil
				return
			}
			if oneIn(u.dice, 6) {
				return
			}
		}
		if stage.Outcome.Awaits == "" {
			u.arrival = nil
			return
		}

		u.play.wait(atRest, 0)
		if u.ProvisionState != stage.Outcome.Awaits {
			return
		}
	}
}

// writeInUse makes a write for a machine in use, and reports whether it was accepted.
func (u *user) writeInUse(w intake.Write) bool {
	wasInUse := u.record() == nil || u.InUse()
	if !u.write(w) || u.record() == nil {
		return false
	}

	switch {
	case wasInUse && !u.InUse():
		u.play.site.Fail(u.Node, errors.New("F6: a write of an arrival leaves a machine in use free"))
	case u.ProvisionState == node.Adopting && (!u.Protected || u.InstanceUUID == ""):
		u.play.site.Fail(u.Node, errors.New("F6: a takeover adopts a node without its instance or its protection"))
	}
	return true
}

func (u *user) write(w intake.Write) bool {
	switch w := w.(type) {
	case intake.Create:
		return u.try(timeline.Request{Text: "enroll as in use", Intent: timeline.EnrollsInUse}, func() error {
			u.play.site.Create(u.place, func(n *node.Node) { takeFromSource(n, w.Fields) })
			return nil
		})
	case intake.Patch:
		return u.ask(timeline.Request{Text: fmt.Sprint("patch ", w)}, *u.changes(w))
	case intake.SetTraits:
		return u.ask(timeline.Request{Text: "set traits"}, node.SetTraits{Traits: w})
	case intake.SetMaintenance:
		return u.ask(timeline.Request{Text: "set maintenance"}, node.SetMaintenance{On: true, Reason: w.Reason, Suspect: w.Suspect})
	case intake.Provision:
		u.request(node.SetProvision{Verb: w.Verb, Changes: u.changes(w.Changes)}, " for an arrival", 0)
		return u.refusal == nil
	}
	u.play.site.Fail(u.Node, fmt.Errorf("search: an arrival wants a write of type %T", w))
	return false
}

func takeFromSource(n *node.Node, fields map[string]any) {
	n.Retired = fields["retired"] == true
	n.RetiredReason = node.Text(fields["retired_reason"])
	info, _ := fields["driver_info"].(map[string]any)
	for key, value := range info {
		n.DriverInfo = node.With(n.DriverInfo, key, value)
	}
}

// changes returns the message of a patch; nil = it is empty.
func (u *user) changes(p intake.Patch) *node.UpdateNode {
	if len(p) == 0 {
		return nil
	}

	body, encoding := json.Marshal(p)
	ops, parsing := wire.Nodes.ParsePatch(body, wire.MaxMinor)
	m, patching := wire.PatchNode(u.record(), ops, wire.MaxMinor)
	if err := errors.Join(encoding, parsing, patching); err != nil {
		u.play.site.Fail(u.Node, fmt.Errorf("search: an arrival has an invalid patch: %w", err))
		m.Want = u.record()
	}
	return &m
}
