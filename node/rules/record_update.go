// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/internal/errcode"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

// loose are the states in which interfaces and resource class may change (spec fsm.json patch.interfaces).
var loose = []node.State{node.Enroll, node.Inspecting, node.InspectWait, node.Manageable, node.Available}

// onUpdateNode handles PATCH (spec api-rules.md section 5, rows 6-8), and start, end or error of node.update.
func (s *step) onUpdateNode(m node.UpdateNode) (node.Decision, error) {
	op, n := m.MsgName(), s.n
	if err := s.locked(op); err != nil {
		return s.refusedUpdate(m, err)
	}
	if m.Base != s.old.Outer {
		return node.Decision{}, node.Refuse(op, n, node.Stale, "Node %s changed while the request was made: it is at version %d, wanted %d. Read it and try again.", n.UUID, s.old.Outer, m.Base)
	}
	if err := s.patchAllowed(op, m); err != nil {
		return s.refusedUpdate(m, err)
	}
	s.assign(m)
	if err := s.patchRules(op, m); err != nil {
		if kindOf(err) == node.NoHost { // found before the start event (spec notifications.md section 2)
			return node.Decision{}, err
		}
		return s.refusedUpdate(m, err)
	}
	if m.Veto != "" {
		return s.refusedUpdate(m, node.Refuse(op, n, cmp.Or(m.VetoKind, node.Invalid), "%s", m.Veto))
	}
	if err := s.refuseOverlap(op); err != nil {
		return s.refusedUpdate(m, err)
	}
	if err := s.acceptByPatch(op); err != nil {
		return s.refusedUpdate(m, err)
	}
	if err := s.acceptHostKey(op); err != nil {
		return s.refusedUpdate(m, err)
	}
	if err := s.removeDiskByPatch(op); err != nil {
		return s.refusedUpdate(m, err)
	}
	s.sideEffects(m)
	s.notice(node.Notice{Action: "update", Status: node.Start, API: true, Node: s.snap()})
	s.notice(node.Notice{Action: "update", Status: node.End, API: true})
	s.d.Reply = s.n
	return s.commit()
}

// refusedUpdate reports a refused PATCH: its notices show the new values, which are not stored.
func (s *step) refusedUpdate(m node.UpdateNode, err error) (node.Decision, error) {
	s.assign(m)
	return s.refused("update", err)
}

// assign copies the changed fields.
func (s *step) assign(m node.UpdateNode) {
	for _, f := range m.Changed {
		if kind, ok := strings.CutSuffix(f, "_interface"); ok {
			in := make(map[string]string, len(s.n.Interfaces))
			maps.Copy(in, s.n.Interfaces)
			in[kind] = m.Want.Interfaces[kind]
			s.n.Interfaces = in
			s.n.ProvisionalDeploy = s.n.ProvisionalDeploy && kind != "deploy" // naming the same one again chooses it
			continue
		}
		node.Patchable.Copy(s.n, m.Want, f)
	}
	s.n.ConductorGroup = strings.ToLower(s.n.ConductorGroup)
}

// patchAllowed refuses a PATCH while the node is in a state transition (spec fsm.json patch.transition).
func (s *step) patchAllowed(op string, m node.UpdateNode) error {
	n := s.old
	onlyInstance := slices.Equal(m.Changed, []string{"instance_uuid"}) && m.Want.InstanceUUID == "" && n.Maintenance
	exempt := onlyInstance || correctsAddress(n, m) || correctsAccess(s.env.Facts.Drivers, n, m)
	if n.TargetProvisionState != "" && !n.ProvisionState.Row().Patch && !exempt {
		refusal := node.Refuse(op, n, node.Conflict, "Node %s can not be updated while a state transition is in progress.", n.UUID)
		refusal.InTransition = true
		if acceptsMachine(n, m) {
			refusal.Text += fmt.Sprintf(` Its operation cannot go on with another machine. Let it fail, or run "ferrite node provision abort %s", and then accept the machine.`, nodeWord(n))
		}
		return refusal
	}
	if n.ProvisionState == node.Inspecting && s.env.Meta.Minor >= 39 {
		return node.Refuse(op, n, node.Conflict, "Node %s can not be updated while it is in state %q.", n.UUID, n.ProvisionState).
			WithCode(errcode.Busy)
	}
	return nil
}

// patchRules are the rules outside the FSM (spec fsm.json rules_outside_fsm), checked on the new values.
func (s *step) patchRules(op string, m node.UpdateNode) error {
	a, b := s.old, s.n
	changed := func(f string) bool { return slices.Contains(m.Changed, f) }
	free := slices.Contains(loose, a.ProvisionState)
	if err := s.patchInterfaces(op, m); err != nil {
		return err
	}
	if a.ResourceClass != "" && a.ResourceClass != b.ResourceClass && !free {
		return node.Refuse(op, a, node.Conflict, "Cannot change resource_class of node %s while it is in state %q: wanted one of %s.", a.UUID, a.ProvisionState, prose.OneOf(loose)).
			WithCode(errcode.WrongState)
	}
	if a.InstanceUUID != "" && b.InstanceUUID != "" && a.InstanceUUID != b.InstanceUUID {
		return node.Refuse(op, a, node.Conflict, "Node %s is associated with instance %s.", a.UUID, a.InstanceUUID)
	}
	leavesAllocation := changed("instance_uuid") && b.InstanceUUID == "" && a.AllocationUUID != ""
	if leavesAllocation && !free && !a.Maintenance {
		return node.Refuse(op, a, node.Conflict, "Cannot remove instance_uuid of node %s while it is in state %q and allocated: set maintenance first.", a.UUID, a.ProvisionState).
			WithCode(errcode.WrongState)
	}
	runs := a.ProvisionState == node.Active || a.ProvisionState == node.Rescue
	protectable := runs || a.Reinstalls || a.AwaitsAdoption()
	if b.Protected && !a.Protected && !protectable {
		return node.Refuse(op, a, node.Conflict, "Node %s can not be protected in state %q: wanted \"active\" or \"rescue\".", a.UUID, a.ProvisionState).
			WithCode(errcode.WrongState)
	}
	if changed("protected_reason") && b.ProtectedReason != "" && !b.Protected {
		return node.Refuse(op, a, node.Invalid, "protected_reason needs protected to be true.")
	}
	if b.Retired && !a.Retired && a.ProvisionState == node.Available {
		return node.Refuse(op, a, node.Conflict, "Node %s can not be retired in state \"available\": manage it first.", a.UUID).
			WithCode(errcode.WrongState)
	}
	if changed("retired_reason") && b.RetiredReason != "" && !b.Retired {
		return node.Refuse(op, a, node.Invalid, "retired_reason needs retired to be true.")
	}
	if changed("owner") && a.AllocationUUID != "" && a.PlacedOwner != b.PlacedOwner {
		return node.Refuse(op, a, node.Conflict, "Cannot change owner of node %s while it is allocated.", a.UUID)
	}
	return nil
}

// sideEffects applies the changes that a PATCH implies (spec api-rules.md section 5 row 7).
func (s *step) sideEffects(m node.UpdateNode) {
	n := s.n
	if !sameLogin(s.env.Facts.Drivers, s.old, n) {
		s.countChangedLogin(m.Trial)
		s.forgetPasswordKey()
	}
	s.moved()
	s.readdress()
	s.correctUnverified(m)
	if slices.Contains(m.Changed, "maintenance") && n.Maintenance {
		s.expectRepair()
		s.holdByFlag()
	}
	if slices.Contains(m.Changed, "deploy_interface") || m.ResetInterfaces { // the operator's choice outlasts the instance
		n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.OriginalDeployKey, node.DetectedDeployKey)
	}
	if slices.Contains(m.Changed, "maintenance") && !n.Maintenance {
		n.KeepOnlyHolds(s.old.HoldsLeftBy(s.env.Meta, node.SetMaintenance{Only: m.Only}))
	}
	if !n.Protected {
		n.ProtectedReason = ""
	}
	if !n.Retired {
		n.RetiredReason = ""
	}
	if slices.Contains(m.Changed, "instance_uuid") && n.InstanceUUID == "" {
		n.AllocationUUID = ""
	}
	if d, _ := n.InstanceInfo["display_name"].(string); slices.Contains(m.Changed, "instance_info") && n.InstanceName == "" {
		n.InstanceName = d
	}
}

// correctUnverified follows a new login of a node in state enroll. The error was a verdict on the former one.
func (s *step) correctUnverified(m node.UpdateNode) {
	n, drivers := s.n, s.env.Facts.Drivers
	if n.ProvisionState != node.Enroll || sameLogin(drivers, s.old, n) {
		return
	}

	n.LastError = ""
	isNewer := !m.Enrolls && s.storedPassword(s.old) != s.storedPassword(n)
	if isNewer {
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.NewerPasswordKey, true)
	}
}

// traitsAfter returns the node's traits after the change.
func traitsAfter(m node.SetTraits, now []string) []string {
	switch {
	case m.Add != "":
		out := append(slices.Clone(now), m.Add)
		slices.Sort(out)
		return slices.Compact(out)
	case m.Remove != "":
		return slices.DeleteFunc(slices.Clone(now), func(t string) bool { return t == m.Remove })
	default:
		return m.Traits
	}
}

// onSetTraits changes the traits; it is a node.update for subscribers.
func (s *step) onSetTraits(m node.SetTraits) (node.Decision, error) {
	s.n.Traits = traitsAfter(m, s.old.Traits)
	if err := s.locked(m.MsgName()); err != nil {
		return s.refused("update", err)
	}
	if n := len(s.n.Traits); n > node.MaxTraits {
		return s.refused("update", node.Refuse(m.MsgName(), s.old, node.Invalid, "A node may have at most %d traits, found %d.", node.MaxTraits, n))
	}
	if m.Remove != "" && !slices.Contains(s.old.Traits, m.Remove) {
		return s.refused("update", node.Refuse(m.MsgName(), s.old, node.NotFound, "Node %s doesn't have a trait '%s'", s.old.UUID, m.Remove))
	}
	s.notice(node.Notice{Action: "update", Status: node.Start, API: true, Node: s.snap()})
	s.notice(node.Notice{Action: "update", Status: node.End, API: true})
	return s.commit()
}
