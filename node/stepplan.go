// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Plan holds the remaining parts of a flow's running step. A step is expanded once, when it begins, so a conductor that takes it over
// finishes that list, whatever its own tables and drivers would make of the step (ADR 45).
type Plan struct {
	// Step and Part say for which position of the intent the plan was written. A plan for another position is ignored.
	Step  string
	Part  int      `json:",omitzero"`
	Parts []string `json:",omitempty"` // identifiers, the current part first
}

// planName is the name by which a plan refers to the step. It is cut short, because users and agents name steps.
func (st StepSpec) planName() string {
	const longest = 40
	if len(st.Step) <= longest {
		return st.Step
	}
	return fmt.Sprintf("%.*s", longest, st.Step)
}

// planned reports whether the stored plan is that of the running step. A record of 0.2.0 has no plan.
func (i *Intent) planned() bool { return i.Plan.Step == i.Steps[0].planName() && i.Plan.Part == i.Part }

// planStep stores the plan of an operation's running step, unless it has one. The operation may be nil.
func (s *step) planStep(i *Intent) {
	if i == nil || len(i.Steps) == 0 || i.planned() {
		return
	}
	i.Plan = Plan{i.Steps[0].planName(), i.Part, i.expand(append(s.env.Facts.Drivers.hookParts(s.n), s.fastParts(i)...))}
	if i.Steps[0].is("", stepEnd) {
		s.planAgentEnd(i)
	}
}

// startSteps replaces the steps of an operation, and plans the first from its beginning.
func (s *step) startSteps(i *Intent, steps []StepSpec) {
	i.Steps, i.Part, i.Plan = steps, 0, Plan{}
	s.planStep(i)
}

// expand lists the parts of the running step that follow the finished ones. Part does not count the parts that drivers declare, so those
// after the last counted part are included: a record without a plan does not show that they have run.
func (i *Intent) expand(declared []HookPart) (ids []string) {
	finished := i.Part
	add := func(id string) {
		if finished <= 0 {
			ids = append(ids, id)
		} else if !partNamed(id).declared {
			finished--
		}
	}
	for _, id := range i.template(i.Steps[0]) {
		switch {
		case strings.HasPrefix(id, "@"):
			if i.Media {
				for _, media := range mediaParts[id] {
					add(media)
				}
			}
			for _, p := range declared {
				if p.At == id {
					add(p.Interface + "." + p.Step)
				}
			}
		case i.Media:
			add(cmp.Or(viaMedia[id], id))
		default:
			add(id)
		}
	}
	return ids
}

// remaining returns the identifiers of the running step's unfinished parts. The operation may be nil.
func (i *Intent) remaining() []string {
	switch {
	case i == nil || len(i.Steps) == 0:
		return nil
	case i.planned():
		return i.Plan.Parts
	default: // the reader is not the node's owner, and the record is of 0.2.0
		return i.expand(nil)
	}
}

// pending reports whether a part of the running step has yet to finish.
func (i *Intent) pending(id string) bool { return slices.Contains(i.remaining(), id) }

// part returns the operation's current part; false = its step is over.
func (i *Intent) part() (part, bool) {
	if ids := i.remaining(); len(ids) > 0 {
		if p := partNamed(ids[0]); !p.checks || i.ChecksBoot {
			return p, true
		}
	}
	return part{}, false
}

// finishPart takes the current part off the plan.
func (i *Intent) finishPart() {
	p, open := i.part()
	if !open {
		return
	}
	rest := i.remaining()[1:]
	if len(rest) == 0 {
		rest = nil // as the stored record is read
	}
	if !p.declared {
		i.Part++
	}
	i.ChecksBoot = i.ChecksBoot && !p.checks
	i.Plan = Plan{i.Steps[0].planName(), i.Part, rest}
}

// nextPart finishes the current part and drops the steps that have none left. It reports whether a step remains.
func (s *step) nextPart(i *Intent) bool {
	for i.finishPart(); len(i.Steps) > 0; s.startSteps(i, i.Steps[1:]) {
		if _, open := i.part(); open {
			return true
		}
	}
	return false
}

// switches returns the power state that the flow's current part sets; "" = none.
func (i *Intent) switches() PowerState {
	if p, _ := i.part(); !i.StaysOn || p.power != PowerOff {
		return p.power
	}
	return ""
}

// preparesBoot reports whether a driver prepares a boot of the agent, while the machine still runs whatever it ran before.
func (i *Intent) preparesBoot() bool {
	p, _ := i.part()
	return p.step != nil && i.pending(partOff) && i.pending(partAgent)
}

// countsOnOff reports whether the running step has switched the machine off, and has yet to start its ramdisk.
func (i *Intent) countsOnOff() bool {
	bootsRamdisk := i.pending(partAgent) || i.pending(partInstallerBoot)
	return bootsRamdisk && i.pending(partOn) && !i.pending(partOff) && !i.StaysOn
}

// backToPowerOff makes that step's power-off its next part.
func (s *step) backToPowerOff(i *Intent) {
	i.Part, i.Plan = 0, Plan{}
	i.Part = max(0, slices.Index(i.expand(nil), partOff))
	s.planStep(i)
	// The drivers' parts before it stand for an instance that still runs, so an abort there would not bring it back.
	first := max(0, slices.Index(i.Plan.Parts, partOff))
	i.Plan.Parts = i.Plan.Parts[first:]
}

// BootsAgent reports whether the machine is to boot its agent now: it is being switched on for that, or is waited for.
func (n *Node) BootsAgent() bool {
	if cmp.Or(n.Paused, n.Intent).bootsAgentFromCD() {
		return true
	}
	if p := n.Paused; p != nil && p.Agent && (p.Waits == WaitAgent || p.Waits == WaitTask && !n.SkipsRamdisk()) { // it may have started by itself
		return true
	}
	i := n.Intent
	if i == nil || !i.Agent || len(i.Steps) == 0 {
		return false
	}
	if p, _ := i.part(); i.Steps[0].Agent && p.runs() { // the machine may restart by itself here, too
		return true
	}
	return i.pending(partAgent) && !i.pending(partOff)
}

// BootsInstance reports whether the machine is to get its instance from the boot server now: the kernel and ramdisk of its instance_info,
// or the script that attaches its volume.
func (n *Node) BootsInstance() bool { return n.RunsFromRamdisk() && !n.BootsAgent() || n.BootsVolume() }
