// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hostrange

import "strings"

// Shorten cuts folded names to about limit bytes. It ends after a whole name or number where there is one, and marks the cut with "...".
func Shorten(folded string, limit int) string {
	if len(folded) <= limit {
		return folded
	}
	if comma := strings.LastIndexByte(folded[:limit], ','); comma >= 0 {
		limit = comma + 1
	}
	return strings.ToValidUTF8(folded[:limit], "") + "..."
}
