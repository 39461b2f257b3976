// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"

	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/node"
	"ferrite/node/enroll"
	"ferrite/node/inventory/hostaddr"
)

// printPlan shows what a dry run would create.
func printPlan(out io.Writer, machines []*enroll.Machine, form string) error {
	header := []any{"Name", "Node", "Driver", "BMC", "New Ports"}
	if slices.ContainsFunc(machines, func(m *enroll.Machine) bool { return len(m.IPs) > 0 || !m.Link.Plain() }) {
		header = append(header, "IP")
	}
	w := ui.NewTable(header...)
	var rows []map[string]any
	var failures strings.Builder
	added, existing := 0, 0
	for _, m := range machines {
		state, macs := "new", m.MACs()
		switch {
		case m.UUID != "":
			state = "exists"
			existing++
		case m.Refusal != nil:
			state = "left out"
		default:
			added++
		}
		if m.Origin != nil {
			state += ", " + ui.Plain(string(m.Origin.State)) + " in Ironic"
		}
		row := map[string]any{"exists": m.UUID != "", "node": node.Mask(m.Body), "new_ports": macs}
		if why := m.Unverified(); why != "" {
			state, row["unverified"] = state+", "+why, why
		}
		if m.Refusal != nil {
			row["error"] = m.Refusal.Error()
			fmt.Fprintln(&failures, ui.Plain(m.Name+" would fail: "+m.Refusal.Error()))
		}
		if len(m.Traits) > 0 {
			row["traits"] = m.Traits
		}
		cells := []any{ui.Plain(m.Name), state, m.Body["driver"], ui.Plain(m.BMC), strings.Join(macs, " "), addressText(m)}
		w.Add(cells[:len(header)]...)
		rows = append(rows, row)
	}
	if form != "table" {
		return ui.Print(out, rows, form)
	}
	_, err := fmt.Fprintf(out, "%s\n%s%d new, %d already enrolled; nothing was written\n", w.Render(), &failures, added, existing)
	return err
}

// addressText says which addresses a machine gets, and on what.
func addressText(m *enroll.Machine) string {
	text := hostaddr.Config{Link: m.Link, IPs: m.IPs}.Text().IP
	if !m.Link.Plain() {
		text += " on " + m.Link.Describe()
	}
	return text
}

// nodeWarnings gathers the nodes of each warning.
type nodeWarnings struct {
	mu    sync.Mutex
	names map[string][]string
}

func (w *nodeWarnings) add(name string, warnings []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.names == nil {
		w.names = map[string][]string{}
	}
	for _, text := range warnings {
		w.names[text] = append(w.names[text], name)
	}
}

func (w *nodeWarnings) print(out io.Writer) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, text := range slices.Sorted(maps.Keys(w.names)) {
		ui.Warn(out, ui.Plain(hostrange.Fold(w.names[text])+": "+text))
	}
}
