// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"

	"ferrite/node"
)

// ownStep returns the step as the child runs it.
func ownStep(m node.RunChildStep) node.StepSpec {
	return node.StepSpec{Interface: m.Step.Interface, Step: m.Step.Step, Args: m.Step.Args}
}

func (s *step) onRunChildStep(m node.RunChildStep) (node.Decision, error) {
	op, n := m.MsgName(), s.n
	st := ownStep(m)
	if err := s.locked(op); err != nil {
		return node.Decision{}, err
	}
	switches, driver := st.SwitchesPower(), s.env.Facts.Drivers.Of(n, st.Interface)
	switch {
	case n.ParentNode != m.Parent:
		return node.Decision{}, node.Refuse(op, n, node.Conflict, "it is no longer a child of node %s", m.Parent)
	case n.Paused != nil:
		return node.Decision{}, node.Refuse(op, n, node.Conflict, "it is in state %q: wanted no flow of its own under way", n.ProvisionState)
	case !switches && driver.OutOfBand && st.Interface != "management": // BIOS, RAID and firmware jobs take a reboot and a wait state
		return node.Decision{}, node.Refuse(op, n, node.Unsupported, "step %s.%s runs as a job on its BMC: clean or service the child itself", st.Interface, st.Step)
	case !switches && (driver.Agent || !driver.Runs(st)):
		return node.Decision{}, node.Refuse(op, n, node.Unsupported, "it does not support step %s.%s: wanted power_on, power_off, reboot or an out-of-band step of its drivers", st.Interface, st.Step)
	}
	s.history("conductor", fmt.Sprintf("Step %s.%s runs on behalf of parent node %s.", st.Interface, st.Step, m.Parent), false)
	s.begin(node.Intent{Verb: node.VerbSteps, Steps: []node.StepSpec{st}})
	s.d.Wait = true
	return s.commit()
}

// childrenClass is the class of a step on children. The parent's record does not say which of them are done, so only setting a power
// state may be repeated (S12).
func childrenClass(st node.StepSpec) node.Class {
	if st.Step == "power_on" || st.Step == "power_off" {
		return node.Repeat
	}
	return node.Once
}

// trackChildren records the children that a flow's power off takes down. It runs before they are switched, so a takeover keeps the list.
func (s *step) trackChildren(i *node.Intent, e node.Effect) {
	switch {
	case e.Act == node.PowerOff && !i.IsPowerAction() && len(s.env.Facts.ChildrenOn) > 0:
		i.ChildrenOff = slices.Compact(slices.Sorted(slices.Values(slices.Concat(i.ChildrenOff, s.env.Facts.ChildrenOn))))
	case e.Step.OnChildren && e.Step.Step == "power_off": // the user wants these off
		i.ChildrenOff = slices.DeleteFunc(slices.Clone(i.ChildrenOff), func(id string) bool {
			return len(e.Step.Children) == 0 || slices.Contains(e.Step.Children, id)
		})
	}
}

// restoreChildren adds a last step that switches those children on again if the machine ends up on, and reports whether it did. A job's
// update switches the machine on for them: its user has asked for new firmware, and not for the end of the children's systems.
func (s *step) restoreChildren(i *node.Intent) bool {
	isOn := s.n.PowerState == node.PowerOn
	staysOff := !isOn && !i.Revives
	if len(i.ChildrenOff) == 0 || staysOff {
		return false
	}
	var steps []node.StepSpec
	if !isOn {
		steps = append(steps, node.StepSpec{Interface: "power", Step: "power_on"})
	}
	s.startSteps(i, append(steps, node.StepSpec{Interface: "power", Step: "power_on", OnChildren: true, Children: i.ChildrenOff}))
	i.ChildrenOff = nil
	return true
}

func (s *step) onParentDeleted(m node.ParentDeleted) (node.Decision, error) {
	if err := s.locked(m.MsgName()); err != nil || s.n.ParentNode != m.Parent {
		return node.Decision{}, err
	}
	s.n.ParentNode = ""
	s.history("conductor", fmt.Sprintf("Parent node %s was deleted, so parent_node is cleared.", m.Parent), false)
	return s.commit()
}
