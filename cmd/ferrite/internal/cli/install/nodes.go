// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/deploy/instance"
	"ferrite/internal/text/hostrange"
	"ferrite/node"
)

// namesInError bounds a list of nodes in an error, in bytes.
const namesInError = 300

// ReadNodes notes which instances the nodes have before the question is asked. The order overwrites no others.
func (o *Order) ReadNodes(ctx context.Context, api *client.Client, names []string) error {
	o.nodes = map[string]*client.Node{}
	if len(names) > batch.ManyNodes {
		fields := []string{"provision_state", "provision_updated_at", "instance_uuid"}
		err := cmdutil.ForNamed(ctx, api, names, fields, func(name string, n *client.Node) { o.nodes[name] = n })
		if !unavailable(err) {
			return err
		}
	}

	for _, name := range names {
		n, err := api.GetNode(ctx, name)
		if err == nil {
			o.nodes[name] = n
		} else if client.Status(err) == 0 || client.Status(err) >= http.StatusInternalServerError { // the request reports a refusal
			return err
		}
	}
	return nil
}

// seen returns the instances that ReadNodes has found on some nodes.
func (o Order) seen(names ...string) instance.Seen {
	seen := instance.Seen{}
	for _, name := range names {
		if n := o.nodes[name]; n != nil && instance.Rebuildable(n.ProvisionState) {
			seen[n.UUID] = *cmp.Or(n.ProvisionUpdatedAt, new(time.Time))
		}
	}
	return seen
}

// Reinstall makes the order a rebuild if its nodes have instances. It refuses a mixture with free nodes: no plan shows the losses of both.
func (o *Order) Reinstall() error {
	var installed, free []string
	for name, n := range o.nodes {
		if state := n.ProvisionState; state == node.Available {
			free = append(free, name)
		} else if instance.Rebuildable(state) && !instance.Deployable(state) {
			installed = append(installed, name)
		}
	}

	o.Rebuild = len(installed) > 0
	if o.Rebuild && len(free) > 0 {
		short := func(names []string) string { return hostrange.Shorten(hostrange.Fold(names), namesInError) }
		return cmdutil.Usagef("--reinstall: some nodes have an instance (%s) and some are free (%s), so nothing was changed: "+
			"run the command for each of the two groups", short(installed), short(free))
	}
	return nil
}

// Reserved returns what the conductor's plan says about reserved nodes. Without a plan, each of them refuses its own request.
func (o Order) Reserved(ctx context.Context, api *client.Client, names []string) []client.PlanNotice {
	plan, err := api.Plan(ctx, client.JobRequest{Verb: "provision", Target: o.Verb(), Selector: batch.SelectorOf(names)})
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(plan.Notices, func(n client.PlanNotice) bool { return n.Kind != instance.ReservedNotice })
}
