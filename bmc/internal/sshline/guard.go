// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import (
	"bytes"
	"regexp"

	"ferrite/bmc"
)

// MaxText is the length of the longest prompt or sign, in bytes.
const MaxText = 200

var firstWord = regexp.MustCompile(`^ *([[:alnum:]]+|[[:graph:]])`)

// guard follows a session behind a shell, and knows whether keys would reach the machine. It has no clock.
//
// A machine may print the prompt too. But a shell adds only the echo of keys to its prompt, so a line that goes on with
// other text is the machine's.
type guard struct {
	shell  Shell // zero = there is nothing to look for
	filter escapeFilter
	typed  []byte // the latest keys, which a shell would echo
	line   []byte // the end of the present line, from its "\n" on; with atPrompt, what follows the prompt

	signed     bool // the sign has appeared
	onSignLine bool
	atPrompt   bool // the present line has the prompt, and may be the shell's
	prompts    int  // counts such lines
	left       bool // one has ended without showing that it is the machine's
}

func newGuard(shell Shell, quitKey string) guard {
	g := guard{shell: shell, line: []byte("\n")}
	g.filter.recent = []byte("\r") // of the command
	g.filter.forbid(shell.Escapes...)
	g.filter.forbid(escapesIn(quitKey)...)
	return g
}

// pass returns the keys that may be sent.
func (g *guard) pass(keys []byte) []byte {
	passed := g.filter.append(nil, keys)
	if g.shell.Prompt != "" {
		g.typed = tail(append(g.typed, passed...), bmc.LineQueue)
	}
	return passed
}

// see takes output, which may be split anywhere.
func (g *guard) see(output []byte) {
	if g.shell.Prompt == "" {
		return
	}

	for _, b := range output {
		switch {
		case g.left:
			return
		case b == '\r' || b == '\n':
			g.endLine()
		case !g.atPrompt:
			g.extendLine(b)
		case len(g.line) < MaxText:
			g.line = append(g.line, b)
		}
	}
}

func (g *guard) extendLine(b byte) {
	g.line = tail(append(g.line, b), MaxText)
	awaitsSign := !g.signed && g.shell.Sign != ""

	switch {
	case bytes.HasSuffix(g.line, []byte(g.shell.Prompt)):
		g.atPrompt = true
		g.prompts++
		g.line = g.line[:0]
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

	if g.atPrompt {
		word := firstWord.FindSubmatch(g.line)
		g.left = word == nil || bytes.Contains(g.typed, word[1])
		g.atPrompt = g.left
	}
	g.line = append(g.line[:0], '\n')
}
