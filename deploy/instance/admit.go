// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"errors"
	"fmt"
	"time"

	"ferrite/internal/errcode"
	"ferrite/node"
)

// Seen has, by UUID, the provision_updated_at of the machines in use that a user has agreed to overwrite. nil = any may be.
type Seen map[string]time.Time

// Covers reports whether a node is free, or still has the instance that was seen.
func (s Seen) Covers(n *node.Node) bool {
	if s == nil || !n.InUse() {
		return true
	}
	since, listed := s[n.UUID]
	return listed && since.Equal(n.ProvisionUpdatedAt.Truncate(time.Microsecond)) // the precision of the API
}

// Deployable reports whether a deployment takes a node in a state.
func Deployable(state node.State) bool { return state == node.Available || state == node.DeployFailed }

// Rebuildable reports whether a rebuild takes a node in a state.
func Rebuildable(state node.State) bool {
	_, allowed := node.Next(state, node.VerbRebuild)
	return allowed
}

// Reserved reports whether an allocation, Nova or a user has chosen a node for a deployment.
func Reserved(n *node.Node) bool { return n.InstanceUUID != "" && Deployable(n.ProvisionState) }

// ReservedNotice is the kind of a plan's notice about such a node.
const ReservedNotice = "reserved"

// Admit refuses a node that the request is not meant for. The gate has the last word about the others.
func (q Request) Admit(n *node.Node) error {
	switch state := n.ProvisionState; {
	case q.Rebuild && !Rebuildable(state):
		return errcode.Mark(stateCode(state),
			fmt.Errorf("it is %q and was left alone: wanted %q, %q or %q", state, node.Active, node.DeployFailed, node.ErrorState))
	case !q.Rebuild && !Deployable(state):
		return errcode.Mark(stateCode(state),
			fmt.Errorf("it is %q and was left alone: wanted %q or %q", state, node.Available, node.DeployFailed))
	case n.Maintenance:
		return errcode.Mark(errcode.Maintenance, errors.New("it is in maintenance and was left alone"))
	case q.SpareReserved && Reserved(n):
		return errcode.Mark(errcode.Reserved, errors.New("it is reserved and was left alone"))
	case q.Lessee != "" && n.Lessee != "" && n.Lessee != q.Lessee:
		return errcode.Mark(errcode.Reserved, fmt.Errorf("it is leased to %.80q and was left alone: remove that lessee first", n.Lessee))
	case !q.Seen.Covers(n):
		return errcode.Mark(errcode.PreconditionFailed,
			errors.New("it is in use and has changed since it was shown, so it was left alone: check whose it is now"))
	}
	return nil
}

// stateCode returns the error code for a node in a state that the request does not take.
func stateCode(state node.State) string {
	if state == node.Deploying || state == node.WaitCallBack {
		return errcode.DeploymentUnderWay
	}
	return errcode.WrongState
}
