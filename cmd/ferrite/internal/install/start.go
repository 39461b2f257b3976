// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/batch"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/deploy/configdrive"
	"ferrite/deploy/instance"
	"ferrite/internal/byteshare"
	"ferrite/node"
)

// ErrHasImage is no failure: a repeated command succeeds once its last failed node is installed.
var ErrHasImage = errors.New("active with this image already")

// deployTries is how often a node is read again because somebody else has changed it.
const deployTries = 3

// Order is what one command installs on its nodes.
type Order struct {
	Request client.Deployment // with the image as the user has named it
	Image   Image             // as it was found
	Drive   any               // the user's own config drive; nil = none
}

// Start starts the deployment of a node from an image and a config drive, which may be nil.
func Start(ctx context.Context, api *client.Client, name string, image Image, drive any) error {
	d, err := Order{Image: image, Drive: drive}.Start(ctx, api, name)
	if err == nil && d.Unchanged {
		return ErrHasImage
	}
	return err
}

// Start starts the deployment of a node. Of two commands with different images, one wins and the other leaves the node alone.
func (o Order) Start(ctx context.Context, api *client.Client, name string) (*client.Deployed, error) {
	send := o.inOneStep
	if q := instance.Request(o.Request); o.Drive != nil || o.Image.Name == "" && !q.MakesDrive() && q.RootDisk == "" && !q.DryRun {
		send = o.byIronicAPI
	}
	for range deployTries {
		if d, err := send(ctx, api, name); client.Status(err) != http.StatusPreconditionFailed {
			return d, err
		}
	}
	return nil, batch.NotSent(errors.New("somebody else keeps changing it, so it was not deployed"))
}

func (o Order) inOneStep(ctx context.Context, api *client.Client, name string) (*client.Deployed, error) {
	q := o.Request
	if o.Image.Name == "" {
		q.Checksum, q.Format = o.Image.Checksum, o.Image.Format
	}
	d, err := api.Deploy(ctx, name, q)
	if cmdutil.IsUnknownRoute(err) {
		return nil, batch.NotSent(errors.New("the conductor is too old for these options: upgrade it, or use only --image URL and --config-drive"))
	} else if refusal, ok := errors.AsType[*client.Error](err); ok && refusal.Status == http.StatusBadRequest {
		return nil, batch.NotSent(errors.New(strings.TrimSuffix(strings.TrimPrefix(refusal.Text, "Cannot deploy "+name+": "), ".")))
	}
	return d, err
}

// byIronicAPI makes the plan here, which works with earlier conductors and with config drives of any size. Each write fails if the node has
// changed since the request before.
func (o Order) byIronicAPI(ctx context.Context, api *client.Client, name string) (*client.Deployed, error) {
	n, err := api.GetNode(ctx, name)
	if err != nil {
		return nil, err
	}
	plan, err := o.plan(ctx, api, n)
	if err != nil {
		return nil, batch.NotSent(err)
	}
	outcome := client.Deployed(plan.Outcome)
	if plan.Unchanged || o.Request.DryRun {
		return &outcome, nil
	}
	release, err := uploads.Take(ctx, "", driveSize(o.Drive))
	if err != nil {
		return nil, batch.NotSent(err)
	}
	defer release()
	packed, err := configdrive.Pack(o.Drive, configdrive.Node{UUID: n.UUID, Name: n.Name})
	if err != nil {
		return nil, err
	}
	var ops []client.Op
	for _, op := range plan.Patch {
		ops = append(ops, client.Op(op))
	}
	if n, err = api.IfMatch(n.ETag).Patch(ctx, n.UUID, ops...); err != nil {
		return nil, err
	}
	more := map[string]any{}
	if packed != "" {
		more["configdrive"] = packed
	}
	return &outcome, api.IfMatch(n.ETag).SetProvisionWith(ctx, n.UUID, "active", more)
}

func (o Order) plan(ctx context.Context, api *client.Client, n *client.Node) (instance.Plan, error) {
	var found struct{ Inventory struct{ Disks []any } }
	if o.Request.RootDisk != "" {
		if err := api.Do(ctx, http.MethodGet, "/v1/nodes/"+n.UUID+"/inventory", nil, &found); err != nil && client.Status(err) != http.StatusNotFound {
			return instance.Plan{}, err
		}
	}
	known := &node.Node{
		UUID: n.UUID, Name: n.Name, ProvisionState: n.ProvisionState, Maintenance: n.Maintenance, Interfaces: map[string]string{"deploy": n.DeployInterface},
		Properties: n.Properties, InstanceInfo: n.InstanceInfo, NetworkData: n.NetworkData,
	}
	if o.Drive != nil {
		known = known.WithDrive(o.Drive)
	}
	fromMemory := n.DeployInterface == "ramdisk"
	return instance.Request(o.Request).Plan(instance.Image(o.Image), instance.Machine{
		Node: known, Disks: found.Inventory.Disks, WritesDisks: !cmdutil.LeavesDisks(n.DeployInterface) && !fromMemory, FromMemory: fromMemory,
	})
}

// uploads bounds the config drives that are on their way. A conductor takes no more from one caller, and each is a copy in memory.
var uploads = byteshare.Pool{Share: 96 << 20}

// driveSize estimates the bytes of a packed drive. An image has two copies of the user data.
func driveSize(drive any) int64 {
	text, _ := drive.(string)
	parts, _ := drive.(map[string]any)
	user, _ := parts["user_data"].(string)
	return int64(len(text) + 2*len(user))
}
