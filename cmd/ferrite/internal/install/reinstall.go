// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"net/http"
	"slices"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/batch"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/internal/hostrange"
	"ferrite/node"
)

// NeedRebuild reports whether a reinstallation of nodes is a rebuild. It refuses a mixture with free nodes: no plan shows the losses of both.
func NeedRebuild(ctx context.Context, api *client.Client, names []string) (bool, error) {
	var installed, free []string
	err := forStates(ctx, api, names, func(name string, n *client.Node) {
		switch state := n.ProvisionState; {
		case state == node.Available:
			free = append(free, name)
		case canRebuild(state) && !slices.Contains(deployable, state):
			installed = append(installed, name)
		}
	})
	if err == nil && len(installed) > 0 && len(free) > 0 {
		short := func(names []string) string { return hostrange.Shorten(hostrange.Fold(names), otherNames) }
		err = cmdutil.Usagef("--reinstall: some nodes have an instance (%s) and some are free (%s), so nothing was changed: run the command for each of the two groups",
			short(installed), short(free))
	}
	return len(installed) > 0, err
}

// forStates reads a few nodes one by one, and many from one list of the fleet. It leaves out those that do not exist.
func forStates(ctx context.Context, api *client.Client, names []string, fn func(name string, n *client.Node)) error {
	if len(names) > batch.ManyNodes {
		return cmdutil.ForNamed(ctx, api, names, []string{"provision_state"}, fn)
	}
	for _, name := range names {
		if n, err := api.GetNode(ctx, name); err == nil {
			fn(name, n)
		} else if client.Status(err) != http.StatusNotFound {
			return err
		}
	}
	return nil
}
