// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
	"strings"
)

// Fed reports whether a node gets its power from its parent.
func (n *Node) Fed() bool {
	return n.ParentNode != "" && !strings.EqualFold(fmt.Sprint(n.DriverInfo["has_dedicated_power_supply"]), "true") // clients send text, too
}

// RunChildStep runs a step of the parent's flow on a child, under an intent of the child's own. The reply (nil) comes when it has ended.
type RunChildStep struct {
	Parent string // UUID
	Step   StepSpec
}

// MsgName names the message.
func (RunChildStep) MsgName() string { return "RunChildStep" }

func (m RunChildStep) through(*Node) []string { return []string{"power", m.Step.Interface} }

// own returns the step as the child runs it.
func (m RunChildStep) own() StepSpec {
	return StepSpec{Interface: m.Step.Interface, Step: m.Step.Step, Args: m.Step.Args}
}

func (m RunChildStep) apply(s *step) (Decision, error) {
	op, n := m.MsgName(), s.n
	st := m.own()
	if err := s.locked(op); err != nil {
		return Decision{}, err
	}
	switches, driver := st.switchesPower(), s.env.Facts.Drivers.Of(n, st.Interface)
	switch {
	case n.ParentNode != m.Parent:
		return Decision{}, refuse(op, n, Conflict, "it is no longer a child of node %s", m.Parent)
	case n.Paused != nil:
		return Decision{}, refuse(op, n, Conflict, "it is in state %q: wanted no flow of its own under way", n.ProvisionState)
	case !switches && driver.OutOfBand && st.Interface != "management": // BIOS, RAID and firmware jobs take a reboot and a wait state
		return Decision{}, refuse(op, n, Unsupported, "step %s.%s runs as a job on its BMC: clean or service the child itself", st.Interface, st.Step)
	case !switches && (driver.Agent || !driver.Runs(st)):
		return Decision{}, refuse(op, n, Unsupported, "it does not support step %s.%s: wanted power_on, power_off, reboot or an out-of-band step of its drivers", st.Interface, st.Step)
	}
	s.history("conductor", fmt.Sprintf("Step %s.%s runs on behalf of parent node %s.", st.Interface, st.Step, m.Parent), false)
	s.begin(Intent{Verb: VerbSteps, Steps: []StepSpec{st}})
	s.d.Wait = true
	return s.commit()
}

// childrenClass is the class of a step on children. The parent's record does not say which of them are done, so only setting a power
// state may be repeated (S12).
func childrenClass(st StepSpec) Class {
	if st.Step == "power_on" || st.Step == "power_off" {
		return Repeat
	}
	return Once
}

// trackChildren records the children that a flow's power off takes down. It runs before they are switched, so a takeover keeps the list.
func (s *step) trackChildren(i *Intent, e Effect) {
	switch {
	case e.Act == PowerOff && !i.IsPowerAction() && len(s.env.Facts.ChildrenOn) > 0:
		i.ChildrenOff = slices.Compact(slices.Sorted(slices.Values(slices.Concat(i.ChildrenOff, s.env.Facts.ChildrenOn))))
	case e.Step.OnChildren && e.Step.Step == "power_off": // the user wants these off
		i.ChildrenOff = slices.DeleteFunc(slices.Clone(i.ChildrenOff), func(id string) bool {
			return len(e.Step.Children) == 0 || slices.Contains(e.Step.Children, id)
		})
	}
}

// restoreChildren adds a last step that switches those children on again if the machine ends up on, and reports whether it did. A job's
// update switches the machine on for them: its user has asked for new firmware, and not for the end of the children's systems.
func (s *step) restoreChildren(i *Intent) bool {
	isOn := s.n.PowerState == PowerOn
	staysOff := !isOn && !i.Revives
	if len(i.ChildrenOff) == 0 || staysOff {
		return false
	}
	var steps []StepSpec
	if !isOn {
		steps = append(steps, StepSpec{Interface: "power", Step: "power_on"})
	}
	s.startSteps(i, append(steps, StepSpec{Interface: "power", Step: "power_on", OnChildren: true, Children: i.ChildrenOff}))
	i.ChildrenOff = nil
	return true
}

// ParentDeleted clears parent_node if it still names Parent. The child's own conductor sends it. The reply is nil.
type ParentDeleted struct{ Parent string }

// MsgName names the message.
func (ParentDeleted) MsgName() string { return "ParentDeleted" }

func (m ParentDeleted) apply(s *step) (Decision, error) {
	if err := s.locked(m.MsgName()); err != nil || s.n.ParentNode != m.Parent {
		return Decision{}, err
	}
	s.n.ParentNode = ""
	s.history("conductor", fmt.Sprintf("Parent node %s was deleted, so parent_node is cleared.", m.Parent), false)
	return s.commit()
}

// RunsOnChildren reports whether a step of the flow runs on child nodes.
func (f *PlannedFlow) RunsOnChildren() bool {
	return slices.ContainsFunc(f.Steps, func(st StepSpec) bool { return st.OnChildren })
}

// StopsChild reports whether a step of the plan may stop the system of a child. Any step on it may, unless it only switches it on.
func (p *FlowPlan) StopsChild(uuid string) bool {
	stops := func(st StepSpec) bool {
		reaches := st.OnChildren && (len(st.Children) == 0 || slices.Contains(st.Children, uuid))
		return reaches && st.Step != "power_on"
	}
	return slices.ContainsFunc(p.Flows, func(f PlannedFlow) bool { return slices.ContainsFunc(f.Steps, stops) })
}
