// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"fmt"
	"strings"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

// ObstacleLines describes obstacles in indented lines, for below a heading.
func ObstacleLines(obstacles []client.Obstacle) string {
	var b strings.Builder
	for _, o := range obstacles {
		title := o.Title
		if !o.Since.IsZero() {
			title += ", since " + o.Since.UTC().Format(time.RFC3339)
		}
		fmt.Fprintf(&b, "  %s\n", ui.Plain(title))
		fmt.Fprintf(&b, "    %s\n", ui.Plain(o.Reason))
		for _, c := range o.Causes {
			if c.Author != "" && (len(o.Causes) > 1 || !c.Since.IsZero()) {
				fmt.Fprintf(&b, "      %s: %q\n", ui.Plain(c.Author), c.Reason)
			}
		}
		fmt.Fprintf(&b, "    %s\n", ui.Plain(o.Ends))
		if o.Command != "" {
			fmt.Fprintf(&b, "    $ %s\n", ui.Plain(o.Command))
		}
	}
	return b.String()
}
