// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"fmt"
	"io"
	"os"
	"unicode/utf8"

	"golang.org/x/sys/unix"
)

// Terminal returns w's width in columns and whether colours are enabled. ok is false for
// files, pipes and terminals that cannot rewrite a line.
func Terminal(w io.Writer) (width int, colour, ok bool) {
	f, isFile := w.(*os.File)
	if !isFile || os.Getenv("TERM") == "dumb" {
		return 0, false, false
	}
	fd := int(f.Fd()) //nolint:gosec // a descriptor
	if _, err := unix.IoctlGetTermios(fd, unix.TCGETS); err != nil {
		return 0, false, false
	}
	width = 80
	if size, err := unix.IoctlGetWinsize(fd, unix.TIOCGWINSZ); err == nil && size.Col > 0 {
		width = int(size.Col)
	}
	return width, os.Getenv("NO_COLOR") == "", true
}

// Palette colours text if it is true.
type Palette bool

// PaletteFor returns the palette that suits a writer.
func PaletteFor(w io.Writer) Palette {
	_, colour, ok := Terminal(w)
	return Palette(ok && colour)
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

// Count is "1 node" or "2 nodes".
func Count(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

// IsTerminal reports whether w is a terminal.
func IsTerminal(w io.Writer) bool { _, _, ok := Terminal(w); return ok }

// TerminalSize is the width and height of a terminal, 80 by 24 if it reports no size.
func TerminalSize(w io.Writer) (width, height int) {
	width, height = 80, 24
	if f, ok := w.(*os.File); ok {
		if size, err := unix.IoctlGetWinsize(int(f.Fd()), unix.TIOCGWINSZ); err == nil && size.Col > 0 && size.Row > 4 { //nolint:gosec // a descriptor
			width, height = int(size.Col), int(size.Row)
		}
	}
	return width, height
}

// Cut shortens a text to a number of characters; 0 leaves it whole.
func Cut(s string, columns int) string {
	if columns <= 0 || utf8.RuneCountInString(s) <= columns {
		return s
	}
	return string([]rune(s)[:columns])
}
