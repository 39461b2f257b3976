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

// PlanName is the name by which a plan refers to the step. It is cut short, because users and agents name steps.
func (st StepSpec) PlanName() string {
	const longest = 40
	if len(st.Step) <= longest {
		return st.Step
	}
	return fmt.Sprintf("%.*s", longest, st.Step)
}

// HasPlan reports whether the stored plan is that of the running step. A record of 0.2.0 has no plan.
func (i *Intent) HasPlan() bool { return i.Plan.Step == i.Steps[0].PlanName() && i.Plan.Part == i.Part }

// Expand lists the parts of the running step that follow the finished ones. Part does not count the parts that drivers declare, so those
// after the last counted part are included: a record without a plan does not show that they have run.
func (i *Intent) Expand(declared []HookPart) (ids []string) {
	finished := i.Part
	add := func(id string) {
		if finished <= 0 {
			ids = append(ids, id)
		} else if !partNamed(id).Declared {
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

// Remaining returns the identifiers of the running step's unfinished parts. The operation may be nil.
func (i *Intent) Remaining() []string {
	switch {
	case i == nil || len(i.Steps) == 0:
		return nil
	case i.HasPlan():
		return i.Plan.Parts
	default: // the reader is not the node's owner, and the record is of 0.2.0
		return i.Expand(nil)
	}
}

// Pending reports whether a part of the running step has yet to finish.
func (i *Intent) Pending(id string) bool { return slices.Contains(i.Remaining(), id) }

// CurrentPart returns the operation's current part; false = its step is over.
func (i *Intent) CurrentPart() (StepPart, bool) {
	if ids := i.Remaining(); len(ids) > 0 {
		if p := partNamed(ids[0]); !p.Checks || i.ChecksBoot {
			return p, true
		}
	}
	return StepPart{}, false
}

// Switches returns the power state that the flow's current part sets; "" = none.
func (i *Intent) Switches() PowerState {
	if p, _ := i.CurrentPart(); !i.StaysOn || p.Power != PowerOff {
		return p.Power
	}
	return ""
}

// BootsAgent reports whether the machine is to boot its agent now: it is being switched on for that, or is waited for.
func (n *Node) BootsAgent() bool {
	if cmp.Or(n.Paused, n.Intent).bootsAgentFromCD() {
		return true
	}
	if p := n.Paused; p != nil && p.Agent { // it may have started by itself
		stepRuns := p.Waits == WaitTask && !n.SkipsRamdisk()
		if p.Waits == WaitAgent || stepRuns {
			return true
		}
	}
	i := n.Intent
	if i == nil || !i.Agent || len(i.Steps) == 0 {
		return false
	}
	if p, _ := i.CurrentPart(); i.Steps[0].Agent && p.Runs() { // the machine may restart by itself here, too
		return true
	}
	return i.Pending(PartAgent) && !i.Pending(PartOff)
}

// BootsInstance reports whether the machine is to get its instance from the boot server now: the kernel and ramdisk of its instance_info,
// or the script that attaches its volume.
func (n *Node) BootsInstance() bool { return n.RunsFromRamdisk() && !n.BootsAgent() || n.BootsVolume() }
