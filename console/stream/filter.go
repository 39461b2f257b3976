// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stream

import (
	"bytes"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Level says how much of a machine's output a Filter lets through. No level passes control strings (OSC, DCS, APC, PM, SOS),
// which set titles and the clipboard.
type Level int

// Levels of a Filter.
const (
	Plain  Level = iota // text only
	Replay              // also colours, cursor movement and erasing; nothing that makes a terminal answer
	Live                // also the modes and queries that full-screen programs need
)

const (
	bell        = 0x07
	escape      = 0x1b
	maxSequence = 64 // bytes; longer sequences are dropped
)

// The allow-lists match a whole sequence without its ESC.
var (
	drawing     = regexp.MustCompile("^(?:\\[[0-9;:]*[@A-MPSTXZ`adefmrsu]|\\[\\?(?:7|25)[hl]|[78DEM]|[()][0B])$")
	interactive = regexp.MustCompile(`^(?:\[\??[0-9;]*[hl]|\[[0-9]*[bcg]|\[[56]n|\[!p|\[[0-9] q|[=>Hc])$`)
)

type parserState int

const (
	inText parserState = iota
	inSequence
	inString
)

// Filter removes unsafe control functions (ECMA-48) from a stream. Its output is valid UTF-8, and does not depend on how the
// input is split.
type Filter struct {
	Level   Level
	state   parserState
	pending []byte // an unfinished character or sequence
}

// Append appends the safe part of in to out.
func (f *Filter) Append(out, in []byte) []byte {
	for _, c := range in {
		switch {
		case c == escape:
			f.state, f.pending = inSequence, f.pending[:0]
		case f.state == inString && c == bell:
			f.state = inText
		case f.state == inString && c != '\n': // a newline ends it, so that line noise cannot hide the rest of a log
		case f.state == inSequence && c >= ' ' && c <= '~':
			out = f.sequence(out, c)
		case f.state != inText:
			f.state, f.pending = inText, f.pending[:0]
			fallthrough
		default:
			out = f.text(out, c)
		}
	}
	return out
}

func (f *Filter) text(out []byte, c byte) []byte {
	if len(f.pending) == 0 && c >= ' ' && c <= '~' {
		return append(out, c)
	}
	controls := [...]string{Plain: "\b\t\n\r", Replay: "\b\t\n\r\x0e\x0f", Live: "\a\b\t\n\v\f\r\x0e\x0f"}[f.Level]
	for f.pending = append(f.pending, c); utf8.FullRune(f.pending); {
		r, size := utf8.DecodeRune(f.pending)
		if !unicode.IsControl(r) || strings.ContainsRune(controls, r) {
			out = utf8.AppendRune(out, r)
		}
		f.pending = append(f.pending[:0], f.pending[size:]...)
	}
	return out
}

func (f *Filter) sequence(out []byte, c byte) []byte {
	if len(f.pending) == 0 && strings.IndexByte("]P_^Xk", c) >= 0 { // k sets the title in screen and tmux
		f.state = inString
		return out
	}
	if len(f.pending) < maxSequence {
		f.pending = append(f.pending, c)
	}
	seq, csi := f.pending, f.pending[0] == '['
	if c < '0' || csi && (c < '@' || len(seq) == 1) {
		return out
	}
	f.state, f.pending = inText, f.pending[:0]
	switch {
	case f.Level == Plain && csi && bytes.ContainsAny(seq, "Hf"): // firmware positions the cursor instead of ending lines
		return append(out, '\r')
	case f.Level >= Replay && drawing.Match(seq), f.Level == Live && interactive.Match(seq):
		return append(append(out, escape), seq...)
	}
	return out
}
