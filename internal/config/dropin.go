// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"fmt"
	"strings"
)

// Gap is something that the settings lack before clients reach the conductor, or machines boot from it.
type Gap struct {
	Problem string

	advice string // a comment of one or more lines
	lines  []dropInLine
	manual bool // the lines are only an example, because the site must decide
}

type dropInLine struct{ section, key, value string }

// ownLine sets one of Ferrite's keys that have no section.
func ownLine(key, value string) dropInLine { return dropInLine{"DEFAULT", key, value} }

// DropIn returns a file for ironic.conf.d that closes the gaps.
func DropIn(gaps []Gap) string {
	var b strings.Builder
	b.WriteString("# What Ferrite needs in addition to the other settings. Ironic must not read this file.\n")

	for _, gap := range gaps {
		b.WriteString("\n")
		for line := range strings.SplitSeq(gap.advice, "\n") {
			fmt.Fprintf(&b, "# %s\n", line)
		}
		gap.writeLines(&b)
	}
	return b.String()
}

func (g Gap) writeLines(b *strings.Builder) {
	mark := ""
	if g.manual {
		mark = "#"
	}
	literal := strings.NewReplacer("$", "$$", "\n", " ")

	section := ""
	for _, line := range g.lines {
		if line.section != section {
			section = line.section
			fmt.Fprintf(b, "[%s]\n", section)
		}
		fmt.Fprintf(b, "%s%s = %s\n", mark, line.key, literal.Replace(line.value))
	}
}
