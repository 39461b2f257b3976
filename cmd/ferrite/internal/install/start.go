// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/batch"
	"ferrite/deploy/configdrive"
	"ferrite/deploy/instance"
	"ferrite/internal/byteshare"
	"ferrite/internal/diskimage"
	"ferrite/node"
)

// HasImage describes a node that needs no deployment. That is no failure: a repeated command succeeds once its last failed node is installed.
const HasImage = "active with this image already"

// deployTries is how often a node is read again because somebody else has changed it.
const deployTries = 3

// Order is what one command installs on its nodes.
type Order struct {
	Request instance.Request // with the image as the user has named it
	Image   Image            // as it was found
	Drive   any              // the user's own config drive; nil = none
	Rebuild bool             // the nodes have an instance, and keep their other disks

	keepsImage bool                     // a rebuild writes the present image again
	content    diskimage.Content        // of an image that was given by its URL, as it was read here
	examine    func() diskimage.Content // reads a named image here, once; nil = it is not named
}

// Start starts the deployment of a node. Of two commands with different images, one wins and the other leaves the node alone.
func (o Order) Start(ctx context.Context, api *client.Client, name string) (*client.Deployed, error) {
	if o.Request.Installer != nil {
		return startInOneStep(ctx, api, name, o.Request)
	}
	if o.Rebuild { // the conductor's own plan takes only free nodes
		return o.startByIronicAPI(ctx, api, name)
	}
	q := o.Request.Pinned(instance.Image(o.Image), o.content)
	plain := o.Image.Name == "" && !q.MakesDrive() && q.RootDisk == "" && !q.DryRun // needs only the routes and rights of Ironic's API
	if o.Drive == nil && !plain {
		return startInOneStep(ctx, api, name, q)
	}
	if !o.content.Seen { // the conductor may reach the image
		q.DryRun = true
		answer, err := inOneStep(ctx, api, name, q)
		if err == nil {
			o.content, o.examine = answer.Image, nil
		} else if errors.As(err, new(refusal)) {
			return nil, err
		}
	}
	return o.startByIronicAPI(ctx, api, name)
}

func (o Order) startByIronicAPI(ctx context.Context, api *client.Client, name string) (*client.Deployed, error) {
	if o.examine != nil {
		o.content = o.examine()
	}
	return whileChanged(func() (*client.Deployed, error) { return o.byIronicAPI(ctx, api, name) })
}

// startInOneStep deploys by the conductor's own plan.
func startInOneStep(ctx context.Context, api *client.Client, name string, q instance.Request) (*client.Deployed, error) {
	answer, err := whileChanged(func() (*instance.Answer, error) { return inOneStep(ctx, api, name, q) })
	if err != nil {
		return nil, err
	}
	return (*client.Deployed)(&answer.Outcome), nil
}

// whileChanged repeats an attempt that has failed because somebody else has changed the node.
func whileChanged[T any](attempt func() (*T, error)) (*T, error) {
	for range deployTries {
		if done, err := attempt(); client.Status(err) != http.StatusPreconditionFailed {
			return done, err
		}
	}
	return nil, batch.NotSent(errors.New("somebody else keeps changing it, so it was not deployed"))
}

// refusal is a conductor's reason not to deploy a node.
type refusal struct{ error }

// inOneStep lets the conductor make the plan.
func inOneStep(ctx context.Context, api *client.Client, name string, q instance.Request) (*instance.Answer, error) {
	var answer instance.Answer
	err := api.Do(ctx, http.MethodPost, "/v1/x/nodes/"+url.PathEscape(name)+"/deploy", q, &answer)
	bad, ok := errors.AsType[*client.Error](err)
	if !ok || bad.Status != http.StatusBadRequest {
		return &answer, err
	}
	return nil, batch.NotSent(refusal{errors.New(strings.TrimSuffix(strings.TrimPrefix(bad.Text, "Cannot deploy "+name+": "), "."))})
}

// byIronicAPI makes the plan here, which needs only the rights of Ironic's API and takes config drives of any size. Each write fails if
// the node has changed since the request before.
func (o Order) byIronicAPI(ctx context.Context, api *client.Client, name string) (*client.Deployed, error) {
	n, err := api.GetNode(ctx, name)
	if err != nil {
		return nil, err
	}
	m, err := o.machine(ctx, api, n)
	if err != nil {
		return nil, err
	}
	plan, err := o.plan(ctx, api, m)
	if err != nil {
		return nil, batch.NotSent(err)
	}
	outcome := client.Deployed(plan.Outcome)
	if plan.Unchanged || o.Request.DryRun {
		return &outcome, nil
	}
	drive := o.Drive
	if drive == nil {
		drive = plan.Drive
	}
	release, err := uploads.Take(ctx, "", driveSize(drive))
	if err != nil {
		return nil, batch.NotSent(err)
	}
	defer release()
	packed, err := configdrive.Pack(drive, configdrive.Node{UUID: n.UUID, Name: n.Name})
	if err != nil {
		return nil, err
	}
	more := map[string]any{}
	if packed != "" {
		more["configdrive"] = packed
	}
	return &outcome, o.send(ctx, api, n, plan.Patch, more)
}

func (o Order) plan(ctx context.Context, api *client.Client, m instance.Machine) (instance.Plan, error) {
	if o.Rebuild {
		return o.planRebuild(ctx, api, m)
	}
	return o.Request.Plan(instance.Image(o.Image), m)
}

// send changes a node's instance_info, and then makes the provision request.
func (o Order) send(ctx context.Context, api *client.Client, n *client.Node, patch []instance.Op, more map[string]any) error {
	verb := node.TargetActive
	if o.Rebuild {
		verb = node.VerbRebuild
	}
	if o.Rebuild && len(patch) == 0 { // it only gets a new config drive
		return api.IfMatch(n.ETag).SetProvisionWith(ctx, n.UUID, verb, more)
	}
	var ops []client.Op
	for _, op := range patch {
		ops = append(ops, client.Op(op))
	}
	patched, err := api.IfMatch(n.ETag).Patch(ctx, n.UUID, ops...)
	if isRefusal(err) {
		return err
	}
	written := change{before: n, idle: n, patch: patch}
	if err == nil {
		written.after = patched
		err = api.IfMatch(patched.ETag).SetProvisionWith(ctx, n.UUID, verb, more)
	}
	switch {
	case !o.Rebuild:
		return err
	case err != nil:
		return written.undo(ctx, api, err)
	default:
		return written.undoIfFailed(ctx, api)
	}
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
