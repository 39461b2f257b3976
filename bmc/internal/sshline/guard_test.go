// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOnlyTextThatNobodyTypedClearsAPrompt(t *testing.T) { // S23
	for output, isMachines := range map[string]bool{
		"-> next step\r\n":       true,
		"-> ***\n":               true,
		"-> next":                false,
		"-> next\r\n-> ":         false,
		"-> \r\nmore\r\n":        false,
		"-> \x1b[K\r\n":          false,
		"-> set\r\nUnknown.\r\n": false,
	} {
		g := newGuard(Shell{Prompt: "\n-> "}, "")
		g.pass([]byte("reset\r"))
		g.see([]byte(output))
		assert.Equal(t, isMachines, !g.atPrompt, "%q", output)
	}
}

func TestAPublishedQuitKeyIsDropped(t *testing.T) { // S23
	const supermicro = "press <Enter>, <Esc>, and then <T> to terminate session"
	for _, c := range []struct{ published, typed, want string }{
		{"Ctrl+]", "a\x1db", "ab"},
		{"Press <CTRL>-<x> to exit", "a\x18b", "ab"},
		{`^\`, "a\x1cb", "ab"},
		{"Press 'ESC (' to return", "(\x1b(", "(\x1b"},
		{"Press ~. to exit console", "a~.\r~.", "a~.\r~"},
		{supermicro, "a\x1btop", "a\x1btop"},
		{supermicro, "\x1bTa\n\x1b\x1bt", "\x1ba\n\x1b\x1b"},
	} {
		g := newGuard(Shell{}, c.published)
		assert.Equal(t, c.want, string(g.pass([]byte(c.typed))), c.published)
	}
}
