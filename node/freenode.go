// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// A job may give an available node a manual cleaning, for firmware or settings. The node leaves that state in the commit that starts
// the flow, and returns in the one that ends it. It is never at rest in between, so nothing can take or use it, and its disks need no
// erasing. A flow that fails, or whose record is in doubt, forgets the way back: the node then needs a provide, like any other (F3).

// TakesOut reports whether a request starts such a cleaning.
func (n *Node) TakesOut(m SetProvision) bool {
	return m.Returns && m.fsmEvent() == "clean" && n.ProvisionState == Available
}

// Reserved reports whether an allocation, Nova or a user has chosen an available node for a deployment.
func (n *Node) Reserved() bool {
	return n.ProvisionState == Available && (n.InstanceUUID != "" || n.AllocationUUID != "")
}

// planReturn completes the plan of such a cleaning. It ends with the machine off, like the one that has made the node available.
func (p *planner) planReturn(f *PlannedFlow) {
	f.Returns = true
	f.Notes = append(f.Notes, "The node is taken out for these steps, and is available again if they succeed.")
	if p.n.Reserved() {
		p.report(ProblemReserved, "", conflict, "The node is reserved for an instance: wait for its deployment, or remove its allocation or instance_uuid.")
	}
	if !f.BootsAgent() {
		off := p.n.Clone()
		off.PowerState = PowerOff
		f.Steps = offAgain(off, f.Steps)
	}
}

// forgetReturn keeps the flow of a record that may be older than its machine from making the node available (L6).
func (n *Node) forgetReturn() {
	if i := n.flowUnderWay(); i != nil {
		i.Returns = false
	}
}
