// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
)

// This file turns a request's obstacles into its refusal. Programs rely on the status, and some on the words of Ironic's own refusals.

// firm are the own protections that answer before any fault of the request, in the order in which they decide the status. Any other
// obstacle refuses only a request that is valid otherwise, with a conflict, which clients repeat.
var firm = []struct {
	kinds      []gate.Kind
	status     node.Kind
	beforeLock bool // it answers at once, instead of waiting for the node's operation
}{
	{gate.Flashing.About().Kinds, node.Conflict, false},
	{[]gate.Kind{gate.KeptOff}, node.Conflict, true},
	{[]gate.Kind{gate.Maintenance}, node.Invalid, false},
	{[]gate.Kind{gate.Protected}, node.Forbidden, true},
	{[]gate.Kind{gate.Enrolled}, node.Invalid, true},
	{[]gate.Kind{gate.InstallerEnds, gate.NoPowerOff}, node.Conflict, true},
	{[]gate.Kind{gate.Unread}, node.Conflict, false},
	{[]gate.Kind{gate.Retired}, node.Invalid, false},
}

func hasOwn(obstacles []protection.Protection, kinds []gate.Kind) bool {
	return slices.ContainsFunc(obstacles, func(p protection.Protection) bool { return p.Via == gate.Own && slices.Contains(kinds, p.Kind) })
}

// answersBefore reports whether some obstacles take the place of the rule's own refusal.
func answersBefore(obstacles []protection.Protection, fault *node.Error) bool {
	if fault.Kind == node.NotAcceptable || fault.WrongState {
		return false
	}
	for _, f := range firm {
		if hasOwn(obstacles, f.kinds) && (f.beforeLock || fault.Kind != node.Locked) {
			return true
		}
	}
	return false
}

// withObstacles adds to a rule's own refusal what the user would meet next. Even one for a lock or a state says that the machine must keep
// its power, because a user who is refused without a reason may use the BMC or the plug.
func withObstacles(fault *node.Error, obstacles []protection.Protection, n *node.Node) *node.Error {
	first := obstacles[0]
	badInput := fault.Kind == node.Invalid && !fault.WrongState
	switch {
	case first.Kind.IsFirmware():
		fault.Text += " " + protection.Explain(first, protection.Shows(n, first.Of)).Reason
	case badInput && fault.Err == nil: // a cause would follow the text
		fault.Text = strings.TrimSuffix(fault.Text, ".") + ". The request has another obstacle: " + protection.Describe(n, obstacles)
	}
	return fault
}

// refusalFor returns the refusal of the step's request.
func (s *step) refusalFor(obstacles []protection.Protection) *node.Error {
	n, first := s.old, obstacles[0]
	e := node.Refuse(s.msg.MsgName(), n, node.Conflict, "%s", protection.Describe(n, obstacles))
	e.Code = protection.Code(n, obstacles)
	for _, f := range firm {
		if hasOwn(obstacles, f.kinds) && s.origin() != gate.Relative {
			e.Kind = f.status
			break
		}
	}
	if first.Via != gate.Own {
		return e
	}
	more := protection.Further(n, obstacles)
	if text := s.ownWords(first.Kind); text != "" && more != "" {
		e.Text = strings.TrimSuffix(text, ".") + "." + more
	} else if text != "" {
		e.Text = text
	}
	if first.Kind == gate.OurNetwork && n.Paused == nil && !n.Installing() {
		e.Text, e.Err = strings.TrimSuffix(e.Text, "."), node.ErrNotCleanedUp
	}
	return e
}

// ownWords returns the text with which a node's own protection refuses the step's request; "" = that of Explain.
func (s *step) ownWords(kind gate.Kind) string {
	n := s.old
	power, switches := s.msg.(node.SetPower)
	switch {
	case kind == gate.Maintenance:
		return inMaintenance(s.msg.MsgName(), n).Text
	case kind == gate.Protected:
		return protectedText(n, s.msg)
	case kind == gate.KeptOff:
		return fmt.Sprintf(`Node %[1]s is kept off for %[2]s, until an operator runs "ferrite node power restore %[1]s".`, n.UUID, n.QuotedStops())
	case kind == gate.Retired:
		return fmt.Sprintf("Node %s is retired, so it is not put back into service. Unset retired first.", n.UUID)
	case kind == gate.NoPowerOff && switches:
		return fmt.Sprintf("Node %s has disable_power_off set: wanted %q, which would switch it off. Unset disable_power_off first, or reboot it.", n.UUID, power.Target)
	case kind == gate.Enrolled:
		return fmt.Sprintf("Node %s was in use when it was enrolled, and this could stop or erase it. Unset retired if it is free.", n.UUID)
	case kind == gate.Suspect:
		return fmt.Sprintf("The machine of node %s may be in use, although its record does not say so. Check the machine, and unset maintenance if this request is still right.", n.UUID)
	case kind == gate.Doubt:
		return fmt.Sprintf("Node %s was left alone: its machine could be in use without Ferrite knowing, because %s. %s.", n.UUID, doubtCause, doubtAdvice)
	case kind == gate.Unread:
		return fmt.Sprintf("Node %s has not been read since %s, so its machine may be in use. "+
			"Try again after the next power sync. If the power sync is off, request 'power on' first, which reads the machine.", n.UUID, unreadSince(n))
	case kind == gate.InstallerEnds:
		return fmt.Sprintf("The installer of node %s has made its last call, and may still be writing. Wait until the node is active, or abort the deployment first.", n.UUID)
	case kind == gate.OurNetwork:
		return notStartedText(n)
	default:
		return ""
	}
}

func inMaintenance(op string, n *node.Node) *node.Error {
	return node.Refuse(op, n, node.Invalid, "The %s operation can't be performed on node %s because it's in maintenance mode.", op, n.UUID).
		WithCode(errcode.Maintenance)
}

func protectedText(n *node.Node, m node.Msg) string {
	text := fmt.Sprintf("Node %s is protected and cannot be undeployed, rebuilt or deleted", n.UUID)
	if !node.DeclaredActs(m).Has(gate.EndsInstance | gate.Forgets) {
		text = fmt.Sprintf("Node %s is protected, and this request could erase or overwrite its disks "+
			"(a step of your own agent counts as that, unless harmless_agent_steps lists it)", n.UUID)
	}
	if reason := protection.Detail(n, gate.Protected); reason != "" {
		text += ". " + reason
	}
	return text
}

func notStartedText(n *node.Node) string {
	switch {
	case n.Installing():
		return fmt.Sprintf("Node %s is not switched on during its installation, because the system on its disk would start in the provisioning network. "+
			`Abort the deployment, and repeat it with "ferrite node deploy --reinstall".`, n.UUID)
	case n.Paused != nil:
		return fmt.Sprintf("Node %s is not switched on in state %q, because the system on its disk would start in the agent's network. "+
			"Abort the work, or let it go on: it starts the machine when it needs to.", n.UUID, n.ProvisionState)
	default:
		return fmt.Sprintf("Node %s is not switched on, because it may still be in the agent's network (%s)", n.UUID, n.CleanUp().Reason())
	}
}
