// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"

	"ferrite/internal/prose"
)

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
		return Decision{}, refuse(op, n, Conflict, "Cannot remove allocation %s of node %s while it is in state %q: wanted one of %s, or maintenance.", m.Allocation, n.UUID, n.ProvisionState, prose.OneOf(loose))
	}
	n.InstanceUUID, n.AllocationUUID = "", ""
	return s.commit()
}

// AutomaticLessee is the key of driver_internal_info that names the lessee which a deployment has set. In the instance_info of a node that
// is being adopted, true says that the lessee is such a one.
const AutomaticLessee = "automatic_lessee"

// leasedFor is the key of driver_internal_info with the instance_uuid at the time of that deployment.
const leasedFor = "automatic_lessee_instance"

// maxProjectBytes is the longest lessee that the API accepts.
const maxProjectBytes = 255

// vacant are the states in which a node has no instance. A failed tear down forgets it, too.
var vacant = []State{Enroll, Verifying, Manageable, Available, Cleaning, CleanWait, CleanHold, CleanFailed, Inspecting, InspectWait, InspectFailed, ErrorState}

// startLease makes a project the lessee for the life of the instance. A lessee that the node has stays, also when a failed deployment is
// repeated or rebuilt: otherwise it could hand the node to another project.
func (s *step) startLease(m SetProvision) {
	s.endLease()
	n, project := s.n, ""
	switch event := m.fsmEvent(); {
	case event == "adopt" && n.InstanceInfo[AutomaticLessee] == true:
		n.InstanceInfo, project = Without(n.InstanceInfo, AutomaticLessee), n.Lessee
	case event != "deploy" || n.Lessee != "" || !s.env.Policy.AutomaticLessee:
	case s.env.Policy.LesseeSource == "instance":
		project, _ = n.InstanceInfo["project_id"].(string)
	case s.env.Policy.LesseeSource == "request":
		project = m.Project
	}
	if project != "" && len(project) <= maxProjectBytes {
		n.Lessee = project
		n.DriverInternalInfo = With(With(n.DriverInternalInfo, AutomaticLessee, project), leasedFor, n.InstanceUUID)
	}
}

// leaseOver reports whether the instance for which a deployment has set the lessee is gone. It goes by the record and not by the tear down,
// which version 0.2.0 has run without ending the lease.
func (n *Node) leaseOver() bool {
	project, leased := n.DriverInternalInfo[AutomaticLessee].(string)
	if !leased {
		return false
	}
	instance, _ := n.DriverInternalInfo[leasedFor].(string)
	return slices.Contains(vacant, n.ProvisionState) || instance != "" && instance != n.InstanceUUID || project != n.Lessee
}

// endLease removes a lessee whose instance is gone. One that an operator has put in its place stays.
func (s *step) endLease() {
	n := s.n
	if !n.leaseOver() {
		return
	}
	if n.DriverInternalInfo[AutomaticLessee] == n.Lessee {
		n.Lessee = ""
	}
	n.DriverInternalInfo = Without(n.DriverInternalInfo, AutomaticLessee, leasedFor)
}
