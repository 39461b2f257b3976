// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/internal/hostrange"
)

// diskWork is what provision verbs are expected to do to the disks.
var diskWork = map[string]string{"active": "written to", "deploy": "written to", "rebuild": "written to", "clean": "erased from", "deleted": "erased from", "undeploy": "erased from"}

// warnUntouched names the nodes on which a verb only goes through the states. It is advice: a node that cannot be read is left to
// the request itself.
func warnUntouched(ctx context.Context, w io.Writer, api *client.Client, verb string, names []string) {
	if diskWork[verb] == "" {
		return
	}
	by := map[string][]string{} // the nodes of each deploy interface
	forReadable(ctx, api, names, "deploy_interface", func(ident string, n *client.Node) {
		by[n.DeployInterface] = append(by[n.DeployInterface], ident)
	})
	for _, name := range slices.Sorted(maps.Keys(by)) {
		if cmdutil.LeavesDisks(name) {
			ui.Warn(w, fmt.Sprintf(`nothing is %s the disks of %s: the deploy interface %q only goes through the states`, diskWork[verb], hostrange.Fold(by[name]), name))
		}
	}
}

// forReadable calls fn for each named node of which it can read a field.
func forReadable(ctx context.Context, api *client.Client, names []string, field string, fn func(ident string, n *client.Node)) {
	if len(names) != 1 {
		_ = cmdutil.ForNamed(ctx, api, names, []string{field}, fn)
	} else if n, err := api.GetNode(ctx, names[0]); err == nil {
		fn(names[0], n)
	}
}
