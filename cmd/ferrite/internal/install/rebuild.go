// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/batch"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/deploy/instance"
	"ferrite/internal/hostaddr"
	"ferrite/internal/redact"
	"ferrite/node"
)

// restoreTimeout bounds the restoration of a node's instance_info, which also follows Ctrl-C.
const restoreTimeout = 30 * time.Second

// ChangesNothing reports whether a rebuild keeps the image and the config drive.
func (o Order) ChangesNothing() bool {
	return o.keepsImage && o.Drive == nil && !o.Request.MakesDrive()
}

// planRebuild is the plan of a deployment for a machine that has an instance.
func (o Order) planRebuild(ctx context.Context, api *client.Client, m instance.Machine) (instance.Plan, error) {
	if err := cmp.Or(checkState(m.ProvisionState), checkPlan(ctx, api, m.Node)); err != nil {
		return instance.Plan{}, err
	}
	m.ProvisionState = node.Available // the plan of a deployment takes no other machine
	m.Disks = nil                     // only the conductor knows which one got the last image, and it checks that the new one fits
	image := instance.Image(o.Image)
	if o.keepsImage {
		image.User = node.Text(m.InstanceInfo["image_user"])
	}
	plan, err := o.Request.Plan(image, m)
	if o.keepsImage {
		plan.Patch = slices.DeleteFunc(plan.Patch, func(op instance.Op) bool { return keyOf(op) != hostaddr.InstanceKey })
	}
	for _, op := range plan.Patch {
		if strings.Contains(fmt.Sprint(m.InstanceInfo[keyOf(op)]), redact.Mask) {
			return plan, fmt.Errorf(`instance_info.%s holds a secret, which could not be put back after a refusal: `+
				`remove it first with "ferrite node set %s --unset instance_info.%[1]s"`, keyOf(op), cmp.Or(m.Name, m.UUID))
		}
	}
	return plan, err
}

func checkState(state node.State) error {
	if !canRebuild(state) {
		return fmt.Errorf("it is %q and was left alone: wanted %q, %q or %q", state, node.Active, node.DeployFailed, node.ErrorState)
	}
	return nil
}

func canRebuild(state node.State) bool {
	_, allowed := node.Next(state, node.VerbRebuild)
	return allowed
}

// checkPlan refuses a node that the conductor would refuse, before its record changes. A problem of the present image is no refusal in a
// plan, which shows the loss all the same. Without an answer, the request itself is judged.
func checkPlan(ctx context.Context, api *client.Client, n *node.Node) error {
	q := rebuildJob()
	q.Selector = n.UUID
	plan, err := api.Plan(ctx, q)
	if err != nil {
		return nil //nolint:nilerr // the request reports what is wrong
	}
	for _, g := range plan.Groups {
		if g.Refusal != "" && len(g.Obstacles) > 0 {
			return fmt.Errorf(`%s To see how its obstacles end, run "ferrite node show %s"`, g.Refusal, cmp.Or(n.Name, n.UUID))
		} else if g.Refusal != "" {
			return errors.New(g.Refusal)
		}
	}
	return nil
}

func rebuildJob() client.JobRequest {
	return client.JobRequest{Verb: "provision", Target: node.VerbRebuild}
}

// keyOf returns the key of instance_info that an operation of a plan changes.
func keyOf(op instance.Op) string { return strings.TrimPrefix(op.Path, "/instance_info/") }

// change is what a rebuild has written to a node's instance_info.
type change struct {
	before *client.Node
	after  *client.Node // nil = the answer was lost
	idle   *client.Node // as it was last seen without a rebuild under way
	patch  []instance.Op
}

// undoIfFailed follows an accepted request. With preflight_failure=fail, a conductor accepts what it would refuse, and fails the node
// in the same commit. No disk has been written then.
func (c change) undoIfFailed(ctx context.Context, api *client.Client) error {
	n, err := api.GetNode(ctx, c.before.UUID)
	if err != nil || n.ProvisionState != node.DeployFailed {
		return nil //nolint:nilerr // the request has been accepted
	}
	c.idle = n
	return c.undo(ctx, api, fmt.Errorf("the rebuild has failed before it began: %s", n.LastError))
}

// undo puts the old values back after a rebuild has not started, so that the record says what the machine runs. It returns the cause,
// or an error that also says why they are not back.
func (c change) undo(ctx context.Context, api *client.Client, cause error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), restoreTimeout)
	defer cancel()
	_, err := whileChanged(func() (*client.Node, error) { return c.restore(ctx, api) })
	if err == nil {
		return cause
	}
	return batch.NotSent(fmt.Errorf(`%s; its instance_info may still have the new values (%s): check it with "ferrite node show %s"`,
		strings.TrimSuffix(ui.OneLine(cause), "."), ui.OneLine(err), cmp.Or(c.before.Name, c.before.UUID)))
}

// restore writes on the version that it has read. So either it or a rebuild request that is still on its way fails.
func (c change) restore(ctx context.Context, api *client.Client) (*client.Node, error) {
	now, err := api.GetNode(ctx, c.before.UUID)
	if err != nil {
		return nil, err
	}
	if now.ProvisionState != c.idle.ProvisionState || !reflect.DeepEqual(now.ProvisionUpdatedAt, c.idle.ProvisionUpdatedAt) {
		return nil, fmt.Errorf("the node is %q now, so the rebuild may have started", now.ProvisionState)
	}
	var ops []client.Op
	for _, op := range c.patch {
		key := keyOf(op)
		old, had := c.before.InstanceInfo[key]
		switch present := now.InstanceInfo[key]; {
		case c.after != nil && !reflect.DeepEqual(present, c.after.InstanceInfo[key]):
			return nil, errors.New("somebody else has changed it too")
		case reflect.DeepEqual(present, old):
		case had:
			ops = append(ops, client.Op{Op: "add", Path: op.Path, Value: old})
		default:
			ops = append(ops, client.Op{Op: "remove", Path: op.Path})
		}
	}
	if len(ops) == 0 {
		return now, nil
	}
	return api.IfMatch(now.ETag).Patch(ctx, now.UUID, ops...)
}

// isRefusal reports whether a request has surely changed nothing.
func isRefusal(err error) bool {
	status := client.Status(err)
	return status >= http.StatusBadRequest && status < http.StatusInternalServerError
}
