// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"cmp"
	"io"
	"maps"
	"slices"
	"sync"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/internal/hostrange"
)

// Report collects what a command has deployed. The zero value is ready, and Add is safe for concurrent use.
type Report struct {
	mu    sync.Mutex
	nodes map[string]*client.Deployed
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

// Print writes each warning once, and then where to connect. It leaves out nodes of which nothing is known.
func (r *Report) Print(out, log io.Writer) error {
	table, warned := ui.NewTable("Node", "Host name", "Root disk", "Connect"), map[string][]string{}
	for _, name := range slices.SortedFunc(maps.Keys(r.nodes), hostrange.Compare) {
		d := r.nodes[name]
		for _, warning := range d.Warnings {
			warned[warning] = append(warned[warning], name)
		}
		if cmp.Or(d.Hostname, d.RootDisk, d.Connect) != "" {
			table.Add(ui.Plain(name), ui.Plain(cmp.Or(d.Hostname, "-")), ui.Plain(cmp.Or(d.RootDisk, "-")), ui.Plain(cmp.Or(d.Connect, "see the leases of your DHCP server")))
		}
	}
	for _, warning := range slices.Sorted(maps.Keys(warned)) {
		ui.Warn(log, hostrange.Fold(warned[warning])+": "+warning)
	}
	if table.Length() == 0 {
		return nil
	}
	return table.Print(out)
}
