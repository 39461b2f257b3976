// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// The owners stay equal over the first blocks, then change in runs, and return to earlier values.
func TestColumnCodesSpanBlocks(t *testing.T) {
	t.Parallel()
	fields, err := wire.Columns([]string{"owner"}, nil)
	require.NoError(t, err)
	for count, width := range map[int]int{0: 0, 70: 0, 100: 1, 500: 2} {
		nodes := make([]*node.Node, count)
		for i := range nodes {
			nodes[i] = &node.Node{PlacedOwner: fmt.Sprint(max(0, i-70) / 3 % 90)}
		}
		b, err := wire.AppendColumns([]byte(`{"revision":1`), &wire.View{}, nodes, fields)
		require.NoError(t, err)
		var fleet struct {
			Columns map[string]struct {
				Values []string
				Width  int
				Codes  string
			}
		}
		require.NoError(t, json.Unmarshal(append(b, '}'), &fleet))
		owners := fleet.Columns["owner"]
		require.Equal(t, width, owners.Width)
		for i, n := range nodes {
			code := 0
			for _, digit := range owners.Codes[i*width:][:width] {
				code = code*64 + strings.IndexRune(wire.CodeDigits, digit)
			}
			require.Equal(t, n.PlacedOwner, owners.Values[code], "node %d of %d", i, count)
		}
	}
}
