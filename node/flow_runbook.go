// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"strings"
)

// Values of automated_cleaning_step_source that use runbooks. With any other, the steps' priorities make the list.
const (
	CleanByRunbook = "runbook" // a node without a runbook cannot be cleaned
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
	if p.CleanSource != CleanByRunbook && p.CleanSource != cleanHybrid {
		return ""
	}
	if own := Text(n.DriverInfo["cleaning_runbook"]); own != "" && p.CleanRunbookFromNode {
		return own
	}
	for _, entry := range p.CleanRunbookByClass {
		if class, name, _ := strings.Cut(entry, ":"); strings.TrimSpace(class) == n.ResourceClass {
			return strings.TrimSpace(name)
		}
	}
	return p.CleanRunbook
}

// AutoCleans reports whether automated cleaning is on: the node's setting overrides the policy.
func (p *Policy) AutoCleans(n *Node) bool {
	if n.AutomatedClean != nil {
		return *n.AutomatedClean
	}
	return p.AutomatedClean
}
