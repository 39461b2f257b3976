// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/fleet/enroll"
	"ferrite/internal/hostaddr"
	"ferrite/node"
)

// printPlan shows what a dry run would create.
func printPlan(out io.Writer, machines []*enroll.Machine, form string) error {
	header := []any{"Name", "Node", "Driver", "BMC", "New Ports"}
	if slices.ContainsFunc(machines, func(m *enroll.Machine) bool { return len(m.IPs) > 0 || !m.Link.Plain() }) {
		header = append(header, "IP")
	}
	w := ui.NewTable(header...)
	var rows []map[string]any
	existing := 0
	for _, m := range machines {
		state, macs := "new", m.MACs()
		if m.UUID != "" {
			state = "exists"
			existing++
		}
		if m.Origin != nil {
			state += ", " + ui.Plain(string(m.Origin.State)) + " in Ironic"
		}
		row := map[string]any{"exists": m.UUID != "", "node": node.Mask(m.Body), "new_ports": macs}
		if why := m.Unverified(); why != "" {
			state, row["unverified"] = state+", "+why, why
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
	_, err := fmt.Fprintf(out, "%s\n%d new, %d already enrolled; nothing was written\n", w.Render(), len(machines)-existing, existing)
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

// unapplied names the descriptive columns in which the input differs from an enrolled node, as a note for the summary; "" = none.
func unapplied(m *enroll.Machine, n *client.Node) string {
	var columns []string
	for field, stored := range map[string]map[string]any{"extra": n.Extra, "properties": n.Properties} {
		given, _ := m.Body[field].(map[string]any)
		for key, value := range given {
			a, _ := json.Marshal(value) // both came from text
			if b, _ := json.Marshal(stored[key]); !bytes.Equal(a, b) {
				columns = append(columns, field+"."+ui.Plain(key))
			}
		}
	}
	if class, _ := m.Body["resource_class"].(string); class != "" && class != n.ResourceClass {
		columns = append(columns, "resource_class")
	}
	if addressText(m) != "" && !reflect.DeepEqual(m.Body["network_data"], n.NetworkData) {
		columns = append(columns, "ip")
	}
	if len(columns) == 0 {
		return ""
	}
	slices.Sort(columns)
	return fmt.Sprintf(` (%s not changed, use --update)`, strings.Join(columns, ", "))
}
