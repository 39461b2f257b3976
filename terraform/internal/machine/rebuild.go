// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"context"
	"errors"
	"strings"

	"github.com/google/uuid"

	"ferrite/client"
	"ferrite/node"
)

// Reinstallation is what a rebuild gives an instance.
type Reinstallation struct {
	client.Deployment

	Drops       bool // it lacks an argument that the instance has
	AllowUnread bool // only the machine may be able to reach the image
}

// IsInstalling reports whether a deployment or a rebuild is under way in a state.
func IsInstalling(state node.State) bool {
	return state == node.Deploying || state == node.WaitCallBack || state == node.DeployHold
}

// CheckRebuild returns an error if the conductor would refuse a rebuild.
func (a *API) CheckRebuild(ctx context.Context, i *Instance, r Reinstallation) error {
	if IsInstalling(i.Node.ProvisionState) {
		return InconclusiveError{errors.New("it is being installed: the apply waits for that, and checks it then")}
	}
	return verdict(a.rehearseRebuild(ctx, i, r))
}

// Rebuild overwrites an instance's root disk, and waits for the end. An interrupted run's rebuild counts if it was the same.
func (a *API) Rebuild(ctx context.Context, i *Instance, r Reinstallation) error {
	err := poll(ctx, func() (bool, error) {
		if err := a.awaitRest(ctx, i); err != nil {
			return false, err
		}
		if err := i.checkOwn(); err != nil || a.isRebuilt(ctx, i, r) {
			return true, err
		}
		if err := a.rehearseRebuild(ctx, i, r); err != nil {
			return true, err
		}
		return true, a.sendRebuild(ctx, a.Client.IfMatch(i.Node.ETag), i, r)
	})
	if err != nil {
		return err
	}

	if err := a.awaitRest(ctx, i); err != nil {
		return err
	}
	if i.Node.ProvisionState != node.Active {
		return i.failure()
	}
	i.Deployed = true
	return nil
}

// isRebuilt reports whether the conductor confirms all arguments. It warns of those that it cannot compare, but only
// if they are given.
func (a *API) isRebuilt(ctx context.Context, i *Instance, r Reinstallation) bool {
	if r.Drops || !i.HasImage(r.Image) {
		return false
	}
	answer, err := a.dryRun(ctx, i, r.Deployment)
	return err == nil && answer.Unchanged && len(answer.Warnings) == 0
}

func (a *API) rehearseRebuild(ctx context.Context, i *Instance, r Reinstallation) error {
	r.DryRun = true
	if err := a.sendRebuild(ctx, a.Client, i, r); err != nil {
		return err
	}
	if i.Answer.ImageUnread && !r.AllowUnread {
		return errUnread
	}
	return nil
}

func (a *API) sendRebuild(ctx context.Context, c *client.Client, i *Instance, r Reinstallation) error {
	r.RootDisk = "" // the node has recorded it
	r.Fresh = true

	once := c.IdempotencyKey(uuid.NewString())
	answer, err := ask(ctx, a, func() (*client.Deployed, error) { return once.Rebuild(ctx, i.Node.UUID, r.Deployment) })
	if err == nil {
		i.Answer = *answer
	}
	return err
}

// RebuiltDisks names the disks that a rebuild would or may change; "" = the conductor does not say.
func (a *API) RebuiltDisks(ctx context.Context, i *Instance) string {
	request := client.JobRequest{Selector: i.Node.UUID, Verb: "provision", Target: node.VerbRebuild}
	plan, err := ask(ctx, a, func() (*client.Plan, error) { return a.Client.Plan(ctx, request) })
	if err != nil || len(plan.Groups) == 0 {
		return ""
	}

	var disks []string
	for _, disk := range plan.Groups[0].Disks {
		if disk.Fate != client.DiskSpared {
			disks = append(disks, strings.TrimSpace(disk.Name+" "+disk.Serial))
		}
	}
	return strings.Join(disks, ", ")
}
