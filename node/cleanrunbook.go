// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"strings"
)

// Values of automated_cleaning_step_source that use runbooks. With any other, the steps' priorities make the list.
const (
	cleanByRunbook = "runbook" // a node without a runbook cannot be cleaned
	cleanHybrid    = "hybrid"  // such a node is cleaned by priorities
)

// CleaningRunbook is the runbook that the settings choose for a node's automated cleaning.
type CleaningRunbook struct {
	Name           string     // "" = none is chosen
	Steps          []StepSpec // in order
	DisableRamdisk bool
	Invalid        string // why it cannot run on the node; "" = it can
}

// RunbookToClean returns the name or UUID of the most specific runbook for a node's automated cleaning; "" = none.
func (p *Policy) RunbookToClean(n *Node) string {
	if p.CleanSource != cleanByRunbook && p.CleanSource != cleanHybrid {
		return ""
	}
	if own := str(n.DriverInfo["cleaning_runbook"]); own != "" && p.CleanRunbookFromNode {
		return own
	}
	for _, entry := range p.CleanRunbookByClass {
		if class, name, _ := strings.Cut(entry, ":"); strings.TrimSpace(class) == n.ResourceClass {
			return strings.TrimSpace(name)
		}
	}
	return p.CleanRunbook
}

// lacksRunbook says why automated cleaning cannot run the runbook that it should; "" = it can, or needs none.
// It never falls back to other steps, which might leave what the runbook erases.
func (s *step) lacksRunbook() string {
	switch book := s.env.Facts.Runbook; {
	case !s.autoCleans():
		return ""
	case book.Name == "" && s.env.Policy.CleanSource == cleanByRunbook:
		return "automated_cleaning_step_source is runbook, and no setting names one for this node: set automated_cleaning_runbook"
	default:
		return book.Invalid
	}
}

// planCleaning gives an operation the steps of automated cleaning, none where it is off (spec fsm.json automated_clean).
func (s *step) planCleaning(i *Intent) {
	switch book := s.env.Facts.Runbook; {
	case !s.autoCleans():
		i.Steps = nil
	case book.Name == "":
		i.Steps = s.withAgent(s.allowed(s.env.Policy.cleanBan(), s.driverCleanSteps()), stepEnd)
	default:
		s.history(cleaning.history, fmt.Sprintf("Automated cleaning runs runbook %s.", book.Name), false)
		if i.Steps, i.Runbook = s.allowed(s.env.Policy.cleanBan(), book.Steps), true; !book.DisableRamdisk {
			i.Steps = s.withAgent(i.Steps, stepEnd)
		}
	}
}
