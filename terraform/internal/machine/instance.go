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
	"ferrite/internal/text/redact"
	"ferrite/node"
)

// Instance is one tenancy of a machine. After a failure, its fields say how far it has come.
type Instance struct {
	ID       string // of its allocation; "" = none can exist
	Name     string
	Node     client.Node // as last read; zero while it has none
	Deployed bool        // false = its deployment was never begun, or has failed
	Answer   client.Deployed

	takenOver bool // from a killed run, so a deployment that it has is that run's
}

// NodeName returns the name of the instance's node, or else its UUID.
func (i *Instance) NodeName() string { return cmp.Or(i.Node.Name, i.Node.UUID) }

// Image returns the name of the node's image, or else its URL.
func (i *Instance) Image() string {
	return cmp.Or(node.Text(i.Node.InstanceInfo["image_name"]), node.Text(i.Node.InstanceInfo["image_source"]))
}

// HasImage reports whether that is the given one. A URL's secrets, which the API may hide, make no difference.
func (i *Instance) HasImage(image string) bool {
	return redact.URLSecrets(i.Image()) == redact.URLSecrets(image)
}

// checkOwn refuses a system that is somebody else's: an allocation does not keep others from deploying its node.
func (i *Instance) checkOwn() error {
	if i.Deployed || i.Node.ProvisionState == node.DeployFailed {
		return nil
	}
	return errcode.Mark(errcode.DeploymentDiffers, fmt.Errorf("node %s was left alone, because another request has "+
		"deployed it: check whose it is, and then undeploy it or remove it from the state", i.NodeName()))
}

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

	i.ID, i.Name = x.UUID, x.Name
	if x.NodeUUID == "" {
		return nil
	}
	return a.readNode(ctx, i, x.NodeUUID)
}

// Find reads the instance with a name or an ID. It returns an empty one if there is none.
func (a *API) Find(ctx context.Context, ident string) (*Instance, error) {
	i := &Instance{ID: ident}
	if ident == "" {
		return i, nil
	}

	err := a.Refresh(ctx, i)
	if IsGone(err) {
		return &Instance{}, nil
	}
	return i, err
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

// Rename gives an instance another name.
func (a *API) Rename(ctx context.Context, i *Instance, name string) error {
	return a.patchAllocation(ctx, i.ID, "/name", name)
}

// Label sets the instance_name of an instance's node, by which selectors, Ansible and Prometheus know it.
func (a *API) Label(ctx context.Context, i *Instance, name string) error {
	return poll(ctx, func() (bool, error) {
		if err := a.readNode(ctx, i, i.Node.UUID); err != nil || i.Node.InstanceName == name {
			return true, err
		}
		return true, a.Retry(ctx, func() error {
			_, err := a.Client.IfMatch(i.Node.ETag).Patch(ctx, i.Node.UUID, client.Op{Op: "add", Path: "/instance_name", Value: name})
			return err
		})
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
		i.Deployed = i.takenOver || !isRefusal(err)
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
	d, readable := i.withOwnImage(d)
	if i.Node.ProvisionState != node.Active || !readable {
		return nil
	}

	_, err := a.dryRun(ctx, i, d)
	if client.CodeOf(err) == errcode.DeploymentDiffers {
		return err
	}
	return nil // for example, a reader may make no dry run
}

// withOwnImage gives a deployment the URL and the checksum of the node's image, unless the API hides a part of that URL.
func (i *Instance) withOwnImage(d client.Deployment) (_ client.Deployment, readable bool) {
	info := i.Node.InstanceInfo
	source := node.Text(info["image_source"])
	if strings.Contains(source, redact.Mask) {
		return d, false
	}

	d.Image = source
	d.Checksum = cmp.Or(node.Text(info["image_os_hash_value"]), node.Text(info["image_checksum"]))
	return d, true
}

// CheckImport returns an error if an imported instance has other arguments than these. Its image may go by another
// name or by its URL, if the conductor confirms that the content is the same.
func (a *API) CheckImport(ctx context.Context, i *Instance, d client.Deployment) error {
	if i.HasImage(d.Image) {
		return a.Difference(ctx, i, d)
	}

	_, err := a.dryRun(ctx, i, d)
	if client.CodeOf(err) == errcode.WrongState && i.Node.ProvisionState == node.Active {
		return errcode.Mark(errcode.DeploymentDiffers, fmt.Errorf("node %s was left alone, because it has another image or "+
			"checksum: import it with image = %q, and change that afterwards", i.NodeName(), redact.URLSecrets(i.Image())))
	}
	return err
}

func (a *API) dryRun(ctx context.Context, i *Instance, d client.Deployment) (*client.Deployed, error) {
	d.DryRun = true
	return ask(ctx, a, func() (*client.Deployed, error) { return a.Client.Deploy(ctx, i.Node.UUID, d) })
}
