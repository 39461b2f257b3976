// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/internal/errcode"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/gate"
)

// This file puts protections into words.

// Obstacle is a protection as an operator reads it.
type Obstacle struct {
	Kind    gate.Kind
	Title   string
	Node    string    // UUID of the other node that has it; "" = it is the node's own, or the reader may not see that node
	Reason  string    // sentences
	Since   time.Time // zero = it is not known
	Ends    string    // sentences
	Command string    // that ends it; "" = none does, or the reader may not see the node
}

// relations introduce the protection of another node.
var relations = map[gate.Relation]string{
	gate.Child:     "has its power from this machine",
	gate.Parent:    "gives this machine its power",
	gate.Second:    "has the same machine",
	gate.Peer:      "has the same machine",
	gate.Neighbour: "has another machine of the same BMC",
}

// reasonLength bounds a reason that a user has given, in characters.
const reasonLength = 300

// Explain describes a protection. visible says that the reader may see the node that has it (A2).
func Explain(p Protection, visible bool) Obstacle {
	about, of := p.Kind.About(), p.Of
	if !visible {
		return Obstacle{
			Title:  "a node of another project",
			Reason: "A node outside this project " + relations[p.Via] + ", and must be left alone for now.",
			Ends:   `Ask an operator, who finds the reason with "ferrite node show".`,
		}
	}
	o := Obstacle{Kind: p.Kind, Title: about.Title, Reason: about.Reason, Since: protectedSince(of, p.Kind), Ends: about.Ends}
	if p.Kind != gate.Flashing { // a release does not end the guard of a running flow
		o.Command = strings.ReplaceAll(about.Command, "NODE", cmp.Or(of.Name, of.UUID))
	}
	detail, other := Detail(of, p.Kind), of.OtherMachine()
	switch {
	case p.Kind.IsFirmware():
		o.Reason = firmwareReason(of)
	case p.Kind.IsIdentity() && other != nil: // a plan also asks for the words that fit any node
		o.Reason = other.Note
		if other.Taken { // accepting is rarely right then
			o.Command = other.Fix
		}
	case p.Kind == gate.UnprovenMachine && of.StrayAgent() != nil:
		o.Reason = "The node's last agent or installer seemed to run on another machine, and got no work. Check the node's ports."
		if of.StrayAgent().Holder != "" {
			o.Command = ""
		}
	case p.Kind == gate.Suspect && of.RestoreHold() == node.RestoreOff:
		o.Ends, o.Command = "Adopt the node if its machine is in use. Otherwise free it.", "ferrite node free "+cmp.Or(of.Name, of.UUID)
	case p.Kind == gate.KeptOff && of.KeptOff != nil:
		o.Reason = "An operator keeps the machine off, for " + of.QuotedStops() + "."
		if len(node.StopReasons(of)) > 1 {
			o.Command = fmt.Sprintf("ferrite node power restore %s --reason TEXT", cmp.Or(of.Name, of.UUID))
		}
	case p.Kind == gate.SharedWithNode && of.Shared != "": // that note names the other node
		o.Reason = of.Shared
	case p.Kind == gate.Maintenance && of.HeldOnlyBy(node.HoldPower): // its reason is Ironic's long account of that
		o.Reason = "The node is in maintenance, because its power could not be read or restored."
		o.Ends = "It ends by itself when the BMC answers again, unless power_failure_recovery_interval is 0. You can also unset it."
	case detail != "":
		o.Reason += " " + detail
	}
	if p.Via != gate.Own {
		o.Node, o.Reason = of.UUID, fmt.Sprintf("Node %s %s. %s", labelOf(of), relations[p.Via], o.Reason)
	}
	return o
}

// labelOf names a node to people and to programs.
func labelOf(n *node.Node) string {
	if n.Name == "" {
		return n.UUID
	}
	return n.Name + " (" + n.UUID + ")"
}

func protectedSince(n *node.Node, kind gate.Kind) time.Time {
	switch {
	case kind == gate.InUse && n.ProvisionState == node.Active:
		return n.ProvisionUpdatedAt
	case kind == gate.OurNetwork:
		return n.CleanUp().Since
	case kind == gate.OtherUpdate:
		wait, _ := n.WriteWait()
		return wait.Since
	default:
		return n.MarkedSince(kind)
	}
}

// firmwareReason says what the node's BMC is doing. Work that waits for a boot has written nothing yet.
func firmwareReason(n *node.Node) string {
	stage, _ := firmwareStage(n)
	i := n.RunningFlow()
	switch {
	case stage == gate.Staged || stage == gate.StagedForRestart:
		return n.BMCBusy()
	case n.PausedByMaintenance(): // the end of the wait is not recorded then, so its last reason may be out of date
		return fmt.Sprintf(`Maintenance has paused the operation: run "ferrite node maintenance off %s" to let it go on. `+
			"Do not cut the power, because the BMC may not have finished its work.", n.UUID)
	case i != nil && i.UnderWay().Interface == "firmware":
		return "Firmware is being written. Do not cut the power. " + n.BMCBusy() + waitReason(n)
	default:
		return "Do not cut the power. " + n.BMCBusy() + waitReason(n)
	}
}

// waitReason says why the node's step still waits, after a space; "" = that is not known.
func waitReason(n *node.Node) string {
	switch awaited := n.Intent.AwaitedSwitch(); {
	case awaited == node.PowerOff:
		return " The step waits: the machine has yet to shut down."
	case awaited == node.PowerOn:
		return " The step waits: the machine has yet to start."
	case n.Paused == nil || n.Paused.Reason == "":
		return ""
	default:
		return " The step waits: " + strings.TrimSuffix(n.Paused.Reason, ".") + "."
	}
}

// hiddenEvidence returns why a machine may be in use, unless the reason of its maintenance begins with that.
func hiddenEvidence(n *node.Node) string {
	holds := n.Holds()
	if len(holds) > 0 && holds[0].Kind == node.HoldSuspect && !n.HasHold(node.HoldOperator) {
		return ""
	}
	return n.HoldReason(node.HoldSuspect)
}

// Detail returns what the record says about one of its protections, in sentences.
func Detail(n *node.Node, kind gate.Kind) string {
	given := map[gate.Kind]string{
		gate.Protected: n.ProtectedReason, gate.Retired: n.RetiredReason, gate.Maintenance: n.MaintenanceReason, gate.Quarantined: n.Quarantined,
		gate.Suspect: hiddenEvidence(n),
	}[kind]
	if given == "" {
		return ""
	}
	shown := fmt.Sprintf("%.*s", reasonLength, given)
	if shown == given {
		return fmt.Sprintf("Its reason is %q.", given)
	}
	if lastBlank := strings.LastIndexByte(shown, ' '); lastBlank > len(shown)/2 {
		shown = shown[:lastBlank]
	}
	return fmt.Sprintf("Its reason begins with %q.", shown)
}

// Shows reports whether a text for the users of n may describe another node: each project that reads it sees that node too (A2).
func Shows(n *node.Node, other *node.Node) bool {
	sees := func(project string) bool { return project == "" || project == other.PlacedOwner }
	return other.UUID == n.UUID || sees(n.PlacedOwner) && sees(n.Lessee)
}

// Sentences returns the reason, and how it ends.
func (o Obstacle) Sentences() string {
	if o.Kind.IsFirmware() || o.Kind.IsIdentity() { // the reason has the advice for its case
		return o.Reason
	}
	return o.Reason + " " + o.Ends
}

// Describe says why some obstacles stop work on n: it gives the most serious one, and names the others.
func Describe(n *node.Node, obstacles []Protection) string {
	return Explain(obstacles[0], Shows(n, obstacles[0].Of)).Sentences() + Further(n, obstacles)
}

// Code returns the error code for what Describe says: the kind of the most serious obstacle, if n's users may know it.
func Code(n *node.Node, obstacles []Protection) string {
	if !Shows(n, obstacles[0].Of) {
		return errcode.OtherProject
	}
	return string(obstacles[0].Kind)
}

// Further names the obstacles after the first; "" = there are none.
func Further(n *node.Node, obstacles []Protection) string {
	first := Explain(obstacles[0], Shows(n, obstacles[0].Of))
	var titles []string
	for _, p := range obstacles[1:] {
		o := Explain(p, Shows(n, p.Of))
		if o.Title == first.Title && o.Node == first.Node {
			continue
		}
		if o.Node != "" {
			o.Title += " (another node)"
		}
		if !slices.Contains(titles, o.Title) {
			titles = append(titles, o.Title)
		}
	}
	if len(titles) == 0 {
		return ""
	}
	return fmt.Sprintf(` Further obstacles: %s. "ferrite node show %s" lists all of them.`, prose.And(titles), n.UUID)
}

// Passing reports whether an operation of the node can end the protection, so that a request that waits for the lock may then pass.
func Passing(p Protection) bool {
	return p.Kind.IsFirmware() || slices.Contains([]gate.Kind{gate.Unread, gate.OurNetwork, gate.GoesOff, gate.GoesOffStaged}, p.Kind)
}
