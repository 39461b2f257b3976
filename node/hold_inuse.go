// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// A machine that was in use when it was enrolled runs a system that its provision state does not show. Its node carries a mark, which
// only a request that unsets retired lifts. Once the node is adopted, its state shows that use, and the rules for deployed nodes apply.

const (
	// InUseKey is the mark. It is a key of driver_internal_info, which no request can write.
	InUseKey = "enrolled_in_use"

	// ReleasedKey replaces InUseKey when the mark is lifted, so that an outdated inventory file does not bring the mark back.
	ReleasedKey = "released_from_use"

	// InUsePrefix begins the retired_reason of a marked node. Clients set and recognize the mark by it, so it stays in front of any
	// later reason.
	InUsePrefix = "In use when it was enrolled: "
)

// EnrolledInUse reports whether the node has the mark. A record that only 0.3.0 has written has just the prefix, and one in which it
// has unset retired still has the key.
func (n *Node) EnrolledInUse() bool {
	marked := n.Retired && n.DriverInternalInfo[InUseKey] == true
	return marked || n.oldMarkOfUse()
}

// AwaitsAdoption reports whether the node has the mark and no instance. Nothing but a request to this node may switch its machine.
func (n *Node) AwaitsAdoption() bool { return n.EnrolledInUse() && !n.Deployed() }

// Deployed reports whether the node has an instance. One in state error has it too, because its teardown has not finished.
func (n *Node) Deployed() bool {
	switch n.ProvisionState {
	case Active, ErrorState, Rescuing, RescueWait, Rescue, RescueFailed, Unrescuing, UnrescueFailed, Servicing, ServiceWait, ServiceHold, ServiceFailed:
		return true
	case Deploying, WaitCallBack, DeployHold, DeployFailed:
		return n.Reinstalls
	default:
		return false
	}
}

// InUse is the one definition of use (G2). It lasts from a deployment, an adoption or an enrolment as in use until the teardown. A first
// deployment that has failed was never in use.
func (n *Node) InUse() bool { return n.Deployed() || n.EnrolledInUse() }
