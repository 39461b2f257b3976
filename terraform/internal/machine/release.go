// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"context"
	"fmt"
	"slices"

	"ferrite/internal/errcode"
	"ferrite/node"
)

var (
	onlyReserved = []node.State{"", node.Available, node.Manageable} // "" = the instance has no node
	releasing    = []node.State{node.Deleting, node.Cleaning, node.CleanWait, node.CleanHold}
)

// Release ends an instance. It waits for the cleaning, because a replacement may need the same machine.
func (a *API) Release(ctx context.Context, i *Instance) error {
	err := poll(ctx, func() (bool, error) {
		if err := a.Refresh(ctx, i); err != nil {
			return false, err
		}
		return false, a.end(ctx, i)
	})
	if !IsGone(err) {
		return err
	}
	if i.Node.UUID == "" {
		return nil
	}
	return a.awaitCleaning(ctx, i)
}

// end sends the request that ends an instance, unless its node's work must end first.
func (a *API) end(ctx context.Context, i *Instance) error {
	state := i.Node.ProvisionState
	_, canEnd := node.Next(state, "delete")
	switch {
	case slices.Contains(onlyReserved, state):
		return a.Delete(ctx, a.Client.DeleteAllocation, i.ID)
	case state.Unstable() && !canEnd:
		return nil
	case !i.Deployed && state != node.DeployFailed: // an allocation does not keep others from deploying its node
		return errcode.Mark(errcode.DeploymentDiffers, fmt.Errorf("node %s was left alone, because another request has "+
			"deployed it: check whose it is, and then undeploy it or remove it from the state", i.NodeName()))
	}

	return a.Retry(ctx, func() error { return a.Client.IfMatch(i.Node.ETag).SetProvision(ctx, i.Node.UUID, "deleted") })
}

func (a *API) awaitCleaning(ctx context.Context, i *Instance) error {
	return poll(ctx, func() (bool, error) {
		n, err := a.node(ctx, i.Node.UUID)
		if IsGone(err) { // a lease may have ended with the instance
			return true, nil
		} else if err != nil {
			return false, err
		}

		i.Node = *n
		if n.ProvisionState == node.CleanFailed || n.ProvisionState == node.ErrorState {
			return true, i.failure()
		}
		return !slices.Contains(releasing, n.ProvisionState), nil
	})
}
