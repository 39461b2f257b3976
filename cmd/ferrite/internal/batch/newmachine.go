// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/node/gate"
)

// warnOfNewMachines names the nodes whose request has succeeded at another machine than their own (I4). It asks afterwards, because
// the request may be the first to reach a new address. Many nodes are left to the notice in the plan of their job.
func (m *Runner) warnOfNewMachines(ctx context.Context, w io.Writer, o *outcomes) {
	if !m.CommandsBMC || m.job.dryRun {
		return
	}
	names := o.succeeded()
	if len(names) == 0 || len(names) > ManyNodes {
		return
	}

	api, err := m.API.Client()
	if err != nil {
		return
	}
	defer api.Close()
	ctx, cancel := context.WithTimeout(ctx, cmdutil.LookTimeout)
	defer cancel()

	for _, name := range names {
		list, err := api.Obstacles(ctx, name)
		if err != nil { // Ironic has no such route
			return
		}
		if at := slices.IndexFunc(list.Obstacles, isNewMachine); at >= 0 {
			const text = "the request for %s went to another machine than its own, so check its address. %s"
			ui.Warn(w, fmt.Sprintf(text, name, list.Obstacles[at].Reason))
		}
	}
}

func isNewMachine(o client.Obstacle) bool {
	return o.Node == "" && gate.Kind(o.Kind) == gate.NewMachine
}

// succeeded returns the sorted names of the nodes that have neither failed nor been skipped.
func (o *outcomes) succeeded() (names []string) {
	for end, who := range o.ends {
		if !strings.HasPrefix(end, failure) {
			names = append(names, who...)
		}
	}
	slices.Sort(names)
	return names
}
