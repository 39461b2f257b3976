// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import (
	"bytes"
	"slices"
	"strings"
)

// Way leads from a login to the console. One that is not direct and has no known shell takes no input.
type Way struct {
	Direct  bool   // the login is the console, and no shell is behind it
	Command string // enters the console
	Shell   Shell  // zero = there is none, or it is unknown
}

// Shell describes a vendor's command line.
type Shell struct {
	Prompt  string   // "\n" stands for the start of a line
	Evict   string   // the command that ends another session's console; "" = there is none
	Escapes []string // each returns from the console to the prompt, and has one or two bytes
}

// TakesInput reports whether typed bytes can be kept from the BMC's shell.
func (w Way) TakesInput() bool { return w.Direct || w.Shell.Prompt != "" }

// escapeFilter drops the byte that would complete an escape. It holds nothing back, so the Esc key works at once.
type escapeFilter struct {
	escapes []string
	last    byte // that has passed
}

func (f *escapeFilter) append(to, typed []byte) []byte {
	for _, b := range typed {
		sent := string([]byte{f.last, b})
		if !slices.ContainsFunc(f.escapes, func(escape string) bool { return strings.HasSuffix(sent, escape) }) {
			to = append(to, b)
			f.last = b
		}
	}
	return to
}

// promptWatch finds a prompt in output that arrives in pieces.
type promptWatch struct {
	prompt string
	tail   []byte // too short to hold the prompt
}

func (w *promptWatch) finds(output []byte) bool {
	if w.prompt == "" {
		return false
	}

	text := bytes.ReplaceAll(append(w.tail, output...), []byte("\r"), []byte("\n"))
	w.tail = append(w.tail[:0], text[max(0, len(text)-len(w.prompt)+1):]...)
	return bytes.Contains(text, []byte(w.prompt))
}
