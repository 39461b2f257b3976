// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"io"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"

	"ferrite/enroll"
	"ferrite/internal/cli/ui"
	"ferrite/node"
)

// printPlan shows what a dry run would create.
func printPlan(out io.Writer, machines []*enroll.Machine, form string) error {
	w := ui.NewTable()
	w.AppendHeader(table.Row{"Name", "Node", "Driver", "BMC", "New Ports"})
	var rows []map[string]any
	existing := 0
	for _, m := range machines {
		state, macs := "new", []string{}
		if m.UUID != "" {
			state = "exists"
			existing++
		}
		if m.Origin != nil {
			state += ", " + ui.Plain(string(m.Origin.State)) + " in Ironic"
		}
		for _, port := range m.Ports {
			macs = append(macs, fmt.Sprint(port["address"]))
		}
		w.AppendRow(table.Row{ui.Plain(m.Name), state, m.Body["driver"], ui.Plain(m.BMC), strings.Join(macs, " ")})
		rows = append(rows, map[string]any{"exists": m.UUID != "", "node": node.Mask(m.Body), "new_ports": macs})
	}
	if form != "table" {
		return ui.Print(out, rows, form)
	}
	_, err := fmt.Fprintf(out, "%s\n%d new, %d already enrolled; nothing was written\n", w.Render(), len(machines)-existing, existing)
	return err
}
