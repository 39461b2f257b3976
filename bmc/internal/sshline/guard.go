// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import "bytes"

// MaxText is the length of the longest prompt or sign, in bytes.
const MaxText = 200

// guard follows a session behind a shell, and knows whether keys would reach the machine. It has no clock.
//
// A machine may print the prompt too, but nothing tells that from the shell. Only the sign on a new connection does.
type guard struct {
	shell  Shell // zero = there is nothing to look for
	filter escapeFilter
	line   []byte // the end of the present line, from its "\n" on

	signed     bool // the sign has appeared
	onSignLine bool
	sawPrompt  bool // so the shell may have the session
}

func newGuard(shell Shell, quitKey string) guard {
	g := guard{shell: shell, line: []byte("\n")}
	g.filter.recent = []byte("\r") // of the command
	g.filter.forbid(shell.Escapes...)
	g.filter.forbid(escapesIn(quitKey)...)
	return g
}

// see takes output, which may be split anywhere.
func (g *guard) see(output []byte) {
	if g.shell.Prompt == "" {
		return
	}

	for _, b := range output {
		switch {
		case g.sawPrompt:
			return
		case b == '\r' || b == '\n':
			g.endLine()
		default:
			g.extendLine(b)
		}
	}
}

func (g *guard) extendLine(b byte) {
	g.line = tail(append(g.line, b), MaxText)
	awaitsSign := !g.signed && g.shell.Sign != ""

	switch {
	case bytes.HasSuffix(g.line, []byte(g.shell.Prompt)):
		g.sawPrompt = true
	case awaitsSign && bytes.HasSuffix(g.line, []byte(g.shell.Sign)):
		g.signed = true
		g.onSignLine = true
	}
}

func (g *guard) endLine() {
	if g.onSignLine { // an iDRAC names its present quit key there
		g.filter.forbid(escapesIn(string(g.line))...)
		g.onSignLine = false
	}

	g.line = append(g.line[:0], '\n')
}
