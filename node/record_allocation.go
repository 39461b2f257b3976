// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Requests about the allocation that a node is given to. Its record is written in the entry of the node's own change: both or neither.
type (
	// Allocate gives the node to an allocation. Reply: *Node. A *Error of kind Conflict or Locked says that another one should be tried.
	Allocate struct {
		Allocation string   // UUID; it becomes the node's instance_uuid
		Backfill   bool     // the node was deployed without one
		Traits     []string // they become instance_info.traits, which select deploy templates
	}
	// Deallocate removes the node from an allocation, which ends the allocation. Reply: nil.
	Deallocate struct{ Allocation string }
)

// MsgName names the message.
func (Allocate) MsgName() string   { return "Allocate" }
func (Deallocate) MsgName() string { return "Deallocate" }

// Free reports whether a node can be given to an allocation.
func Free(n *Node) bool {
	usable := n.PowerState != PowerUnknown && !n.Maintenance && n.KeptOff == nil
	unused := n.ProvisionState == Available && n.InstanceUUID == "" && n.AllocationUUID == ""
	return unused && usable
}

// AutomaticLessee is the key of driver_internal_info that names the lessee which a deployment has set. In the instance_info of a node that
// is being adopted, true says that the lessee is such a one.
const AutomaticLessee = "automatic_lessee"

// MaxProjectBytes is the longest lessee that the API accepts.
const MaxProjectBytes = 255

// A job may give an available node a manual cleaning, for firmware or settings. The node leaves that state in the commit that starts
// the flow, and returns in the one that ends it. It is never at rest in between, so nothing can take or use it, and its disks need no
// erasing. A flow that fails, or whose record is in doubt, forgets the way back: the node then needs a provide, like any other (F3).

// TakesOut reports whether a request starts such a cleaning.
func (n *Node) TakesOut(m SetProvision) bool {
	return m.Returns && m.Event() == "clean" && n.ProvisionState == Available
}

// Reserved reports whether an allocation, Nova or a user has chosen an available node for a deployment.
func (n *Node) Reserved() bool {
	return n.ProvisionState == Available && (n.InstanceUUID != "" || n.AllocationUUID != "")
}
