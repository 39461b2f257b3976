// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheTablesOfASyncHaveNoEmptyCells(t *testing.T) {
	r := &Report{Bench: "sync"}
	r.row("ours", "").set(figRate, 900).set(figCPU, 100).set("bytes_per_node", 500).RSS = new(int64(200e6))
	r.row("tool", "8 at a time").set(figRate, 300).set(figCPU, 700)
	r.sum()

	require.Contains(t, r.Markdown(), `
|  | nodes_per_s | cpu_us_per_node |
|---|---|---|
| ours | 900 | 100 |
| tool | 300 | 700 |

|  | bytes_per_node | rss_anon_mb |
|---|---|---|
| ours | 500 | 200 |

- tool: 8 at a time
`)
}
