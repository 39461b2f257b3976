// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"io"
	"slices"

	"ferrite/client"
	"ferrite/internal/cli/ui"
	"ferrite/internal/hostrange"
)

// diskWork is what provision verbs are expected to do to the disks.
var diskWork = map[string]string{"active": "written to", "deploy": "written to", "rebuild": "written to", "deleted": "erased from", "undeploy": "erased from"}

// warnUntouched names the nodes on which a verb only goes through the states. It is advice: a node that cannot be read is left to
// the request itself.
func warnUntouched(ctx context.Context, w io.Writer, api *client.Client, verb string, names []string) {
	if diskWork[verb] == "" {
		return
	}
	var fake []string
	if len(names) == 1 {
		if n, err := api.GetNode(ctx, names[0]); err == nil && n.DeployInterface == "fake" {
			fake = names
		}
	} else {
		sorted := slices.Sorted(slices.Values(names))
		for n, err := range api.Nodes(ctx, client.Query{Fields: []string{"uuid", "name", "deploy_interface"}, Filter: map[string]string{"include_children": "true"}}) {
			if err != nil {
				break
			}
			for _, ident := range []string{n.Name, n.UUID} {
				if _, named := slices.BinarySearch(sorted, ident); named && n.DeployInterface == "fake" {
					fake = append(fake, ident)
				}
			}
		}
	}
	if len(fake) > 0 {
		ui.Warn(w, fmt.Sprintf(`nothing is %s the disks of %s: the deploy interface "fake" only goes through the states`, diskWork[verb], hostrange.Fold(fake)))
	}
}
