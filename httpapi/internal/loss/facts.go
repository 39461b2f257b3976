// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// Kinds of notices about what the records show.
const (
	CriticalProblem NoticeKind = "critical_problem"
	NewMachine      NoticeKind = "new_machine"
)

// NeedsSoundMachine reports whether the request installs a system or firmware.
func (l Loss) NeedsSoundMachine() bool { return l.deploys || len(l.Firmware) > 0 }

// NoteProblems names the critical ones of a machine's open problems. An acknowledgement repairs nothing, so it hides none.
func (l *Loss) NoteProblems(open []health.Problem) {
	var causes []string
	for _, p := range open {
		if p.Severity == node.HealthCritical {
			causes = append(causes, p.Cause())
		}
	}
	if len(causes) == 0 {
		return
	}

	count := prose.Count(len(causes), "critical problem")
	slices.Sort(causes)
	text := fmt.Sprintf("The machine has %s (%s).", count, strings.Join(slices.Compact(causes), "; "))
	l.Notices = append(l.Notices, Notice{Kind: CriticalProblem, Text: text})
}

// noteNewMachine says that a request may reach another machine than the node's own (I4).
func (l *Loss) noteNewMachine(n *node.Node) {
	if other := n.OtherMachine(); n.Machine.AwaitsProofElsewhere() || other != nil && other.Tolerated {
		const text = "The machine at the BMC's new address has shown nothing of the node. Check the address, or accept it."
		l.Notices = append(l.Notices, Notice{Kind: NewMachine, Text: text})
	}
}
