// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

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
	return n.ProvisionState == Available && n.PowerState != PowerUnknown && !n.Maintenance && n.InstanceUUID == "" && n.AllocationUUID == ""
}

// apply allocates a free node, or backfills the allocation of a node that was deployed without one.
func (m Allocate) apply(s *step) (Decision, error) {
	op, n := m.MsgName(), s.n
	if err := s.locked(op); err != nil {
		return Decision{}, err
	}
	switch {
	case n.AllocationUUID != "":
		return Decision{}, refuse(op, n, Conflict, "Node %s is associated with allocation %s.", n.UUID, n.AllocationUUID)
	case m.Backfill && n.ProvisionState != Active:
		return Decision{}, refuse(op, n, Conflict, "Cannot backfill an allocation for node %s: it is in state %q, wanted %q.", n.UUID, n.ProvisionState, Active)
	case m.Backfill && n.InstanceUUID != "" && n.InstanceUUID != m.Allocation:
		return Decision{}, refuse(op, n, Conflict, "Node %s is associated with instance %s: wanted an allocation with that UUID.", n.UUID, n.InstanceUUID)
	case !m.Backfill && !Free(n):
		return Decision{}, refuse(op, n, Conflict, "Node %s is not free any more.", n.UUID)
	}
	n.InstanceUUID, n.AllocationUUID = m.Allocation, m.Allocation
	if !m.Backfill { // an earlier allocation may have left its traits
		n.InstanceInfo = Without(n.InstanceInfo, "traits")
	}
	if len(m.Traits) > 0 {
		traits := make([]any, len(m.Traits))
		for i, t := range m.Traits {
			traits[i] = t
		}
		n.InstanceInfo = With(n.InstanceInfo, "traits", traits)
	}
	s.d.Reply = n
	return s.commit()
}

// apply frees the node. If its instance is in use, this requires maintenance, like a PATCH of instance_uuid.
func (m Deallocate) apply(s *step) (Decision, error) {
	op, n := m.MsgName(), s.n
	if n.AllocationUUID != m.Allocation {
		return Decision{}, refuse(op, n, NotFound, "Allocation %s could not be found on node %s.", m.Allocation, n.UUID)
	}
	if err := s.locked(op); err != nil {
		return Decision{}, err
	}
	if !slices.Contains(loose, n.ProvisionState) && !n.Maintenance {
		return Decision{}, refuse(op, n, Conflict, "Cannot remove allocation %s of node %s while it is in state %q: wanted one of %q, or maintenance.", m.Allocation, n.UUID, n.ProvisionState, loose)
	}
	n.InstanceUUID, n.AllocationUUID = "", ""
	return s.commit()
}
