// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"cmp"
	"context"
	"io"
	"maps"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
)

// previewFanout is how many dry runs are on their way at once.
const previewFanout = 16

// Report collects what a command has deployed. The zero value is ready, and Add is safe for concurrent use.
type Report struct {
	mu    sync.Mutex
	nodes map[string]*client.Deployed
	early map[string]*client.Deployed // what Preview has found; it has written those warnings
}

// Add records a node.
func (r *Report) Add(name string, d *client.Deployed) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.nodes == nil {
		r.nodes = map[string]*client.Deployed{}
	}
	r.nodes[name] = d
}

// Of returns what Add has recorded of a node, or nil.
func (r *Report) Of(name string) *client.Deployed {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.nodes[name]
}

// Preview writes the warnings of a dry run, so that a person reads them before the question. It ignores errors, which the deployment
// reports.
func (r *Report) Preview(ctx context.Context, api *client.Client, log io.Writer, order Order, names []string) {
	order.DryRun = true
	var preview Report
	var runs errgroup.Group
	runs.SetLimit(previewFanout)
	for _, name := range names {
		runs.Go(func() error {
			if d, err := order.Start(ctx, api, name); err == nil {
				preview.Add(name, d)
			}
			return nil
		})
	}
	_ = runs.Wait()
	preview.warn(log)
	r.early = preview.nodes
}

// AddPreviewed records a node that a job has deployed. Until the image is written, the node names the disk of an earlier one.
func (r *Report) AddPreviewed(ctx context.Context, api *client.Client, name string, written bool) {
	d := r.early[name]
	if d == nil {
		return
	}
	r.Add(name, d)
	if !written {
		return
	}
	if n, err := api.GetNode(ctx, name); err == nil {
		d.RootDisk = writtenDisk(n, d.RootDisk)
	}
}

// Unsaid returns those warnings of a node that Preview has not written.
func (r *Report) Unsaid(name string, d *client.Deployed) []string {
	said := cmp.Or(r.early[name], &client.Deployed{}).Warnings
	return slices.DeleteFunc(slices.Clone(d.Warnings), func(warning string) bool { return slices.Contains(said, warning) })
}

// warn writes each warning once, with its nodes.
func (r *Report) warn(log io.Writer) {
	warned := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(r.nodes)) {
		for _, warning := range r.Unsaid(name, r.nodes[name]) {
			warned[warning] = append(warned[warning], name)
		}
	}
	for _, warning := range slices.Sorted(maps.Keys(warned)) {
		ui.Warn(log, hostrange.Fold(warned[warning])+": "+warning)
	}
}

// Print writes each warning once, and then where to connect. It leaves out nodes of which nothing is known.
func (r *Report) Print(out, log io.Writer) error {
	r.warn(log)
	table := ui.NewTable("Node", "Host name", "Root disk", "Connect")
	for _, name := range slices.SortedFunc(maps.Keys(r.nodes), hostrange.Compare) {
		d := r.nodes[name]
		if cmp.Or(d.Hostname, d.RootDisk, d.Connect) != "" {
			table.Add(ui.Plain(name), ui.Plain(cmp.Or(d.Hostname, "-")), ui.Plain(cmp.Or(d.RootDisk, "-")), ui.Plain(cmp.Or(d.Connect, "see the leases of your DHCP server")))
		}
	}
	if table.Length() == 0 {
		return nil
	}
	return table.Print(out)
}
