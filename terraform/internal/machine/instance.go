// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/google/uuid"

	"ferrite/client"
	"ferrite/internal/errcode"
	"ferrite/internal/redact"
	"ferrite/node"
)

// Instance is one tenancy of a machine. After a failure, its fields say how far it has come.
type Instance struct {
	ID       string // of its allocation; "" = none can exist
	Name     string
	Node     client.Node // as last read; zero while it has none
	Deployed bool        // false = its deployment was never begun, or has failed
	Answer   client.Deployed
}

// NodeName returns the name of the instance's node, or else its UUID.
func (i *Instance) NodeName() string { return cmp.Or(i.Node.Name, i.Node.UUID) }

// failure describes work that has ended in the wrong state.
func (i *Instance) failure() error {
	return errcode.Mark(errcode.OperationFailed, fmt.Errorf(`node %s is %q (see "ferrite node show %[1]s"): %[3]s`,
		i.NodeName(), i.Node.ProvisionState, i.Node.LastError))
}

// Refresh reads the instance's name and node. If it has ended, IsGone holds for the error.
func (a *API) Refresh(ctx context.Context, i *Instance) error {
	x, err := a.Allocation(ctx, i.ID)
	if err != nil {
		return err
	}

	i.Name = x.Name
	if x.NodeUUID == "" {
		return nil
	}
	return a.readNode(ctx, i, x.NodeUUID)
}

func (a *API) readNode(ctx context.Context, i *Instance, uuid string) error {
	n, err := a.node(ctx, uuid)
	if err != nil {
		return err
	}
	if n.AllocationUUID != i.ID {
		return errcode.Mark(errcode.NotFound, fmt.Errorf("somebody has released node %s: apply again", uuid))
	}
	i.Node = *n
	return nil
}

// Reserve gives a named instance a free machine, or the one that a killed run has reserved for it.
func (a *API) Reserve(ctx context.Context, i *Instance, selector string) error {
	if err := a.allocate(ctx, i, selector); err != nil {
		return err
	}

	return poll(ctx, func() (bool, error) {
		x, err := a.Allocation(ctx, i.ID)
		switch {
		case err != nil || x.State == "allocating":
			return false, err
		case x.Err() != nil:
			return true, fmt.Errorf("free a machine, or widen the selector: %w", x.Err())
		default:
			return true, a.readNode(ctx, i, x.NodeUUID)
		}
	})
}

func (a *API) allocate(ctx context.Context, i *Instance, selector string) error {
	namesake, err := a.Allocation(ctx, i.Name)
	switch {
	case err == nil && a.Journal.take(namesake.UUID):
		i.ID, i.Deployed = namesake.UUID, true
		return nil
	case err == nil:
		return errcode.Mark(errcode.AlreadyExists,
			fmt.Errorf("an allocation is named %s already: import it if it is yours, or choose another name", i.Name))
	case !IsGone(err):
		return err
	}

	// The UUID is known before the request, so that an interruption cannot lose it.
	want := client.Allocation{UUID: uuid.NewString(), Name: i.Name, Selector: selector}
	if err := a.Journal.add(want.UUID, want.Name); err != nil {
		return err
	}
	i.ID = want.UUID
	return a.Retry(ctx, func() error {
		_, err := a.Client.IdempotencyKey(want.UUID).CreateAllocation(ctx, want)
		return err
	})
}

// Deploy installs a reserved machine, and waits for the end. A killed run's deployment counts if it was the same.
func (a *API) Deploy(ctx context.Context, i *Instance, d client.Deployment) error {
	err := poll(ctx, func() (bool, error) {
		if err := a.awaitRest(ctx, i); err != nil {
			return false, err
		}
		return true, a.begin(ctx, i, d)
	})
	if err != nil {
		return err
	}

	if err := a.awaitRest(ctx, i); err != nil {
		return err
	}
	if i.Node.ProvisionState != node.Active {
		i.Deployed = false
		return i.failure()
	}
	return nil
}

func (a *API) begin(ctx context.Context, i *Instance, d client.Deployment) error {
	once := a.Client.IfMatch(i.Node.ETag).IdempotencyKey(uuid.NewString())
	return a.Retry(ctx, func() error {
		answer, err := once.Deploy(ctx, i.Node.UUID, d)
		refused := client.Status(err) != 0 && client.RetryOf(err) == errcode.No
		i.Deployed = !refused
		if err == nil {
			i.Answer = *answer
		}
		return err
	})
}

func (a *API) awaitRest(ctx context.Context, i *Instance) error {
	return poll(ctx, func() (bool, error) {
		err := a.readNode(ctx, i, i.Node.UUID)
		state := i.Node.ProvisionState.Row()
		return state.Stable || state.Failure, err
	})
}

// Difference returns an error if an active instance is known to have other arguments than these. The image is left
// out, because its name may stand for other content by now.
func (a *API) Difference(ctx context.Context, i *Instance, d client.Deployment) error {
	info := i.Node.InstanceInfo
	d.Image = node.Text(info["image_source"])
	d.Checksum = cmp.Or(node.Text(info["image_os_hash_value"]), node.Text(info["image_checksum"]))
	d.DryRun = true

	masked := strings.Contains(d.Image, redact.Mask)
	if i.Node.ProvisionState != node.Active || masked {
		return nil
	}

	err := a.Retry(ctx, func() error {
		_, err := a.Client.Deploy(ctx, i.Node.UUID, d)
		return err
	})
	if client.CodeOf(err) == errcode.DeploymentDiffers {
		return err
	}
	return nil // for example, a reader may make no dry run
}
