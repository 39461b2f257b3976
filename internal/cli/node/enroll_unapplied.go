// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/enroll"
	"ferrite/internal/cli/ui"
)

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
	if len(columns) == 0 {
		return ""
	}
	slices.Sort(columns)
	return fmt.Sprintf(` (%s not changed, use "ferrite node set")`, strings.Join(columns, ", "))
}
