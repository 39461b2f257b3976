// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/uuid"

	"ferrite/client"
	"ferrite/internal/errcode"
	"ferrite/node"
)

// Reinstallation is what a rebuild gives an instance.
type Reinstallation struct {
	client.Deployment

	Drops       bool // it lacks an argument that the instance has
	KeepsImage  bool // the file's image is unchanged, though its name may stand for other content by now
	OnlyDisk    bool // no argument but RootDisk has changed
	AllowUnread bool // only the machine may be able to reach the image
	Begun       bool // the plan has seen a rebuild under way

	FormerDisk  string // describes the disk that the same RootDisk has meant so far; "" = RootDisk is new
	PlannedDisk string // describes the disk that the plan has named; "" = it has left that open
}

// IsInstalling reports whether a deployment or a rebuild is under way in a state.
func IsInstalling(state node.State) bool {
	return state == node.Deploying || state == node.WaitCallBack || state == node.DeployHold
}

// CheckRebuild describes the disk that a rebuild would overwrite, or says why the conductor would refuse. "" = it is not known.
func (a *API) CheckRebuild(ctx context.Context, i *Instance, r Reinstallation) (disk string, _ error) {
	if IsInstalling(i.Node.ProvisionState) {
		return "", InconclusiveError{errors.New("it is being installed: the apply waits for that, and checks it then")}
	}

	disk, err := a.rehearseRebuild(ctx, i, &r)
	return disk, verdict(err)
}

// Rebuild overwrites an instance's root disk, and waits for the end. One that is under way counts if it is the same.
func (a *API) Rebuild(ctx context.Context, i *Instance, r Reinstallation) error {
	begun := r.Begun || IsInstalling(i.Node.ProvisionState)
	err := poll(ctx, func() (bool, error) {
		if err := a.awaitRest(ctx, i); err != nil {
			return false, err
		}
		if err := i.checkOwn(); err != nil {
			return true, err
		}
		if begun && a.HasArguments(ctx, i, r) {
			return true, nil
		}
		return true, a.beginRebuild(ctx, i, r)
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

// beginRebuild sends the request for the version of the node in which it has found the planned disk.
func (a *API) beginRebuild(ctx context.Context, i *Instance, r Reinstallation) error {
	disk, err := a.rehearseRebuild(ctx, i, &r)
	if err != nil {
		return err
	}
	if r.PlannedDisk != "" && !i.isSameDisk(disk, r.PlannedDisk) {
		return errcode.Mark(errcode.DeploymentDiffers, fmt.Errorf("node %s was left alone, because the rebuild would "+
			"overwrite %s instead of %s: plan again", i.NodeName(), disk, r.PlannedDisk))
	}
	return a.sendRebuild(ctx, a.Client.IfMatch(i.Node.ETag), i, r)
}

// HasArguments reports whether the conductor confirms all arguments. It warns of those that it cannot compare, but only
// if they are given.
func (a *API) HasArguments(ctx context.Context, i *Instance, r Reinstallation) bool {
	hasImage := r.KeepsImage || i.HasImage(r.Image) // after an import, it may go by another name
	if r.Drops || !hasImage {
		return false
	}
	if r.KeepsImage {
		r.Deployment, _ = i.withOwnImage(r.Deployment)
	}

	confirms := func(d client.Deployment) bool {
		answer, err := a.dryRun(ctx, i, d)
		return err == nil && answer.Unchanged && len(answer.Warnings) == 0
	}
	disk := client.Deployment{Image: r.Image, Checksum: r.Checksum, Format: r.Format, RootDisk: r.RootDisk}
	confirmsDisk := r.OnlyDisk && confirms(disk) // it cannot compare the rest after a deployment by Ironic's verb
	return confirmsDisk || confirms(r.Deployment)
}

// rehearseRebuild returns the disk of the rebuild. It takes a refused RootDisk out of r if the system then stays on the
// former disk: "smallest" may mean a data disk by now.
func (a *API) rehearseRebuild(ctx context.Context, i *Instance, r *Reinstallation) (disk string, _ error) {
	disk = a.usualDisk(ctx, i, *r)
	trial := *r
	trial.DryRun = true
	err := a.sendRebuild(ctx, a.Client, i, trial)
	stays := r.FormerDisk != "" && i.isSameDisk(disk, r.FormerDisk)
	if isRefusal(err) && r.RootDisk != "" && stays {
		r.RootDisk, trial.RootDisk = "", ""
		err = a.sendRebuild(ctx, a.Client, i, trial)
	}
	if err != nil {
		return "", err
	}

	if r.RootDisk != "" {
		disk = i.Answer.RootDisk
	}
	if i.isSameDisk(disk, r.FormerDisk) {
		disk = r.FormerDisk
	}
	if i.Answer.ImageUnread && !r.AllowUnread {
		return disk, ErrUnread
	}
	return disk, nil
}

func (a *API) sendRebuild(ctx context.Context, c *client.Client, i *Instance, r Reinstallation) error {
	r.Fresh = true

	once := c.PartOf(a.requestID).IdempotencyKey(uuid.NewString())
	answer, err := ask(ctx, a, func() (*client.Deployed, error) { return once.Rebuild(ctx, i.Node.UUID, r.Deployment) })
	if err == nil {
		i.Answer = *answer
	}
	return err
}
