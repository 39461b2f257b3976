// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"

	"ferrite/internal/errcode"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

// onAllocate allocates a free node, or backfills the allocation of a node that was deployed without one.
func (s *step) onAllocate(m node.Allocate) (node.Decision, error) {
	op, n := m.MsgName(), s.n
	if err := s.locked(op); err != nil {
		return node.Decision{}, err
	}
	switch {
	case n.AllocationUUID != "":
		return node.Decision{}, node.Refuse(op, n, node.Conflict, "Node %s is associated with allocation %s.", n.UUID, n.AllocationUUID)
	case m.Backfill && n.ProvisionState != node.Active:
		return node.Decision{}, node.Refuse(op, n, node.Conflict, "Cannot backfill an allocation for node %s: it is in state %q, wanted %q.", n.UUID, n.ProvisionState, node.Active)
	case m.Backfill && n.InstanceUUID != "" && n.InstanceUUID != m.Allocation:
		return node.Decision{}, node.Refuse(op, n, node.Conflict, "Node %s is associated with instance %s: wanted an allocation with that UUID.", n.UUID, n.InstanceUUID)
	case !m.Backfill && (!node.Free(n) || n.OtherMachine() != nil):
		return node.Decision{}, node.Refuse(op, n, node.Conflict, "Node %s is not free any more.", n.UUID)
	}
	n.InstanceUUID, n.AllocationUUID = m.Allocation, m.Allocation
	if !m.Backfill { // an earlier allocation may have left its traits
		n.InstanceInfo = node.Without(n.InstanceInfo, "traits")
	}
	if len(m.Traits) > 0 {
		traits := make([]any, len(m.Traits))
		for i, t := range m.Traits {
			traits[i] = t
		}
		n.InstanceInfo = node.With(n.InstanceInfo, "traits", traits)
	}
	s.d.Reply = n
	return s.commit()
}

// onDeallocate frees the node. If its instance is in use, this requires maintenance, like a PATCH of instance_uuid.
func (s *step) onDeallocate(m node.Deallocate) (node.Decision, error) {
	op, n := m.MsgName(), s.n
	if n.AllocationUUID != m.Allocation {
		return node.Decision{}, node.Refuse(op, n, node.NotFound, "Allocation %s could not be found on node %s.", m.Allocation, n.UUID)
	}
	if err := s.locked(op); err != nil {
		return node.Decision{}, err
	}
	if !slices.Contains(loose, n.ProvisionState) && !n.Maintenance {
		return node.Decision{}, node.Refuse(op, n, node.Conflict, "Cannot remove allocation %s of node %s while it is in state %q: wanted one of %s, or maintenance.", m.Allocation, n.UUID, n.ProvisionState, prose.OneOf(loose)).
			WithCode(errcode.WrongState)
	}
	n.InstanceUUID, n.AllocationUUID = "", ""
	return s.commit()
}

// leasedFor is the key of driver_internal_info with the instance_uuid at the time of that deployment.
const leasedFor = "automatic_lessee_instance"

// vacant are the states in which a node has no instance. A failed tear down forgets it, too.
var vacant = []node.State{node.Enroll, node.Verifying, node.Manageable, node.Available, node.Cleaning, node.CleanWait, node.CleanHold, node.CleanFailed, node.Inspecting, node.InspectWait, node.InspectFailed, node.ErrorState}

// startLease makes a project the lessee for the life of the instance. A lessee that the node has stays, also when a failed deployment is
// repeated or rebuilt: otherwise it could hand the node to another project. The API has checked the right to name one in the request.
func (s *step) startLease(m node.SetProvision) {
	s.endLease()
	n, project := s.n, ""
	switch event := m.Event(); {
	case event == "adopt" && n.InstanceInfo[node.AutomaticLessee] == true:
		n.InstanceInfo, project = node.Without(n.InstanceInfo, node.AutomaticLessee), n.Lessee
	case event == "deploy" && m.Lessee != "":
		project = m.Lessee
	case event != "deploy" || n.Lessee != "" || !s.env.Policy.AutomaticLessee:
	case s.env.Policy.LesseeSource == "instance":
		project, _ = n.InstanceInfo["project_id"].(string)
	case s.env.Policy.LesseeSource == "request":
		project = m.Project
	}
	if project != "" && len(project) <= node.MaxProjectBytes {
		n.Lessee = project
		n.DriverInternalInfo = node.With(node.With(n.DriverInternalInfo, node.AutomaticLessee, project), leasedFor, n.InstanceUUID)
	}
}

// leaseOver reports whether the instance for which a deployment has set the lessee is gone. It goes by the record and not by the tear down,
// which version 0.2.0 has run without ending the lease.
func leaseOver(n *node.Node) bool {
	project, leased := n.DriverInternalInfo[node.AutomaticLessee].(string)
	if !leased {
		return false
	}
	instance, _ := n.DriverInternalInfo[leasedFor].(string)
	replaced := instance != "" && instance != n.InstanceUUID
	return slices.Contains(vacant, n.ProvisionState) || replaced || project != n.Lessee
}

// endLease removes a lessee whose instance is gone. One that an operator has put in its place stays.
func (s *step) endLease() {
	n := s.n
	if !leaseOver(n) {
		return
	}
	if n.DriverInternalInfo[node.AutomaticLessee] == n.Lessee {
		n.Lessee = ""
	}
	n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.AutomaticLessee, leasedFor)
}
