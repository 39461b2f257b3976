// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"fmt"
	"strings"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/ui"
)

// ObstacleLines describes obstacles in indented lines, for below a heading.
func ObstacleLines(obstacles []client.Obstacle) string {
	var b strings.Builder
	for _, o := range obstacles {
		o = WithSerial(o)
		title := o.Title
		if !o.Since.IsZero() {
			title += ", since " + o.Since.UTC().Format(time.RFC3339)
		}
		fmt.Fprintf(&b, "  %s\n", ui.Plain(title))
		fmt.Fprintf(&b, "    %s\n", ui.Plain(o.Reason))
		fmt.Fprintf(&b, "    %s\n", ui.Plain(o.Ends))
		if o.Command != "" {
			fmt.Fprintf(&b, "    $ %s\n", ui.Plain(o.Command))
		}
	}
	return b.String()
}

// WithSerial makes the command that accepts a machine name it, because the bare one also accepts the machine at a mistyped address.
func WithSerial(o client.Obstacle) client.Obstacle {
	isIdentity := o.Kind == "new_machine" || o.Kind == "wrong_machine"
	if isIdentity && strings.HasPrefix(o.Command, "ferrite node accept ") { // the command may correct an address instead
		o.Ends += " Take SERIAL from the label of the machine that the node should have."
		o.Command += " --machine SERIAL"
	}
	return o
}
