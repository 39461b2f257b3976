// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"cmp"
	"io"
	"os"
	"unicode/utf8"

	"golang.org/x/term"
)

// IsTerminal reports whether w is a terminal that can rewrite a line.
func IsTerminal(w io.Writer) bool {
	return os.Getenv("TERM") != "dumb" && term.IsTerminal(descriptor(w))
}

// descriptor returns the file descriptor of w, or -1 if w is no file.
func descriptor(w io.Writer) int {
	f, _ := w.(*os.File)
	return int(f.Fd())
}

// TerminalSize returns the width and height of a terminal. Each falls back to that of 80 by 24 if the terminal reports none.
func TerminalSize(w io.Writer) (width, height int) {
	width, height, _ = term.GetSize(descriptor(w))
	if height <= 4 {
		height = 24
	}
	return cmp.Or(width, 80), height
}

// Palette colours text if it is true.
type Palette bool

// PaletteFor returns the palette that suits a writer.
func PaletteFor(w io.Writer) Palette {
	return Palette(IsTerminal(w) && os.Getenv("NO_COLOR") == "")
}

// Colours by ANSI number.
const (
	Red    = "31"
	Green  = "32"
	Yellow = "33"
	Cyan   = "36"
	Bold   = "1"
	Dim    = "2"
)

// Paint returns a text in a colour, if colours are enabled.
func (p Palette) Paint(colour, s string) string {
	if !p || s == "" || colour == "" {
		return s
	}
	return "\x1b[" + colour + "m" + s + "\x1b[0m"
}

// Cut shortens a text to a number of characters; 0 leaves it whole.
func Cut(s string, columns int) string {
	if columns <= 0 || utf8.RuneCountInString(s) <= columns {
		return s
	}
	return string([]rune(s)[:columns])
}
