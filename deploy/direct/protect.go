// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"encoding/json"
	"slices"

	"ferrite/bmc"
	"ferrite/deploy/agent"
	"ferrite/internal/rootdevice"
	"ferrite/node"
	"ferrite/node/flowplan"
)

// inventoried returns the disks of a node's inventory if it has a skip list, which alone needs them.
func (r *runner) inventoried(n *node.Node) []any {
	if !rootdevice.HasSkipList(n.Properties) {
		return nil
	}
	return r.cfg.Disks(n.UUID)
}

// checkedDisks returns the disks against which a step's skip list is resolved, and refuses a step that would defeat the list (H1).
// It asks the running agent, because a disk may have been replaced since the inventory; nil = the disks are not known, or not needed.
func (r *runner) checkedDisks(ctx context.Context, a *agent.Agent, c bmc.StepCall) (disks []any, _ error) {
	if disks = r.inventoried(c.Node); !c.Step.EndangersProtected() {
		return disks, nil
	}
	if rootdevice.Protect(c.Node.Properties, nil).Unchecked() {
		present, err := listDisks(ctx, a)
		if err != nil {
			return nil, gone(err, err)
		}
		if present != nil {
			disks = present
		}
	}
	if err := flowplan.CheckProtection(c.Step, c.Node, disks, c.AllowUnmatchedSkips); err != nil {
		return nil, bmc.LastingError{Err: err}
	}
	return disks, nil
}

const hardwareInfo = "get_hardware_info"

// listDisks returns the disks that a running agent sees; nil = it cannot list them. A listing can take longer than a permit lasts, and
// a new permit starts the step again. So the agent is asked once in a boot, and its list of commands keeps the answer.
func listDisks(ctx context.Context, a *agent.Agent) ([]any, error) {
	var listing agent.Command
	said, err := a.Commands(ctx)
	if at := slices.IndexFunc(said.Commands, func(c agent.Command) bool { return c.Name == hardwareInfo }); err == nil && at >= 0 {
		listing = said.Commands[at]
	} else {
		listing, err = tell(ctx, a, "poll."+hardwareInfo, nil)
	}
	if err == nil && !listing.Ended() {
		listing, err = a.Wait(ctx, listing.ID)
	}
	if agent.Is(err, agent.Missing) {
		return nil, nil
	}
	var info struct {
		Disks []any `json:"disks"`
	}
	if err == nil && listing.Err() == nil {
		err = json.Unmarshal(listing.Result, &info)
	}
	return info.Disks, err
}
