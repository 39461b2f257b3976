// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// FlowLimit bounds how many nodes of the cluster may be in some provision states (spec fsm.json concurrency).
type FlowLimit struct {
	Setting string
	Max     int // 0 = no limit
	States  []State
}

// Limit returns the limit that applies to a request. As in Ironic, provide is counted but never refused.
func (m SetProvision) Limit(p *Policy) FlowLimit {
	switch m.fsmEvent() {
	case "deploy", "rebuild":
		return FlowLimit{"max_concurrent_deploy", p.MaxDeploys, []State{Deploying, WaitCallBack}}
	case "delete", "clean":
		return FlowLimit{"max_concurrent_clean", p.MaxCleans, []State{Deleting, Cleaning, CleanWait}}
	}
	return FlowLimit{}
}

// Check refuses a request for n if the running flows have reached the limit.
func (l FlowLimit) Check(n *Node, running int) error {
	if l.Max == 0 || running < l.Max {
		return nil
	}
	return refuse(SetProvision{}.MsgName(), n, Unavailable,
		"The concurrent action limit has been reached: %s is %d, and the number of nodes in the states %q is %d. Try again when one has finished, or raise the setting.",
		l.Setting, l.Max, l.States, running)
}
