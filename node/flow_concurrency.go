// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"

	"ferrite/internal/text/prose"
)

// FlowLimit bounds how many nodes of the cluster may be in some provision states (spec fsm.json concurrency).
type FlowLimit struct {
	Setting string
	Max     int // 0 = no limit
	States  []State
	Share   int // the same for the nodes of one project
}

// Limit returns the limit that applies to a request. As in Ironic, provide is counted but never refused.
func (m SetProvision) Limit(p *Policy) FlowLimit {
	switch m.Event() {
	case "deploy", "rebuild":
		return FlowLimit{"max_concurrent_deploy", p.MaxDeploys, []State{Deploying, WaitCallBack}, p.MaxPerProject}
	case "delete", "clean":
		return FlowLimit{"max_concurrent_clean", p.MaxCleans, []State{Deleting, Cleaning, CleanWait}, p.MaxPerProject}
	}
	return FlowLimit{}
}

// Project returns the project whose share a node's flows count against, "" = none. The owner comes first, because it can name any lessee.
func (n *Node) Project() string { return cmp.Or(n.PlacedOwner, n.Lessee) }

// Check refuses a request for n if the running flows, or those among them of n's project, have reached the limit.
func (l FlowLimit) Check(n *Node, running, ofProject int) error {
	if l.Share > 0 && n.Project() != "" && ofProject >= l.Share { // A5
		return tooManyFlows(n,
			"The concurrent action limit of this node's project has been reached: max_concurrent_per_project is %d, for nodes in the states %s. Try again when one has finished.",
			l.Share, prose.OneOf(l.States))
	}
	if l.Max == 0 || running < l.Max {
		return nil
	}
	return tooManyFlows(n,
		"The concurrent action limit has been reached: %s is %d, and the number of nodes in the states %s is %d. Try again when one has finished, or raise the setting.",
		l.Setting, l.Max, prose.OneOf(l.States), running)
}

func tooManyFlows(n *Node, format string, args ...any) error {
	e := Refuse(SetProvision{}.MsgName(), n, Unavailable, format, args...)
	e.Limit = ConcurrencyLimit
	return e
}
