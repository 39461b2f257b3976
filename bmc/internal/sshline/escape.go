// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
)

// MaxEscape is the length of the longest escape, in bytes.
const MaxEscape = 8

var (
	// controlKey matches "Ctrl+]", "<Ctrl>-<X>" and "^\".
	controlKey = regexp.MustCompile(`(?i)(?:\b(?:ctrl|control)>?[-+ ]*<?|\^)([a-z]\b|[@\[\\\]^_])`)
	// escKey matches "ESC (" and "<Enter>, <Esc>, and then <T>".
	escKey = regexp.MustCompile(`(?i)(enter\W+)?\besc(?:ape)?\b>?[-+, ]*(?:and |then )*<?(\w\b|[^-+,<>'"\s\w])`)
)

// escapesIn returns the keys that a text for people names. Redfish prescribes no form for it.
func escapesIn(text string) (escapes []string) {
	for _, key := range controlKey.FindAllStringSubmatch(text, MaxEscape) {
		escapes = append(escapes, string(key[1][0]&0x1f))
	}

	if key := escKey.FindStringSubmatch(text); key != nil {
		escape := "\x1b" + key[2]
		if key[1] != "" {
			escape = "\r" + escape
		}
		escapes = append(escapes, escape)
	}

	if strings.Contains(text, "~.") {
		escapes = append(escapes, "\r~.")
	}
	return escapes
}

// escapeFilter drops the byte that would complete an escape. It holds nothing back, so the Esc key works at once.
type escapeFilter struct {
	escapes [][]byte // folded
	recent  []byte   // that have passed, folded
}

func (f *escapeFilter) forbid(escapes ...string) {
	for _, escape := range escapes {
		f.escapes = append(f.escapes, appendFolded(nil, []byte(escape)...))
	}
}

func (f *escapeFilter) append(to, typed []byte) []byte {
	for _, b := range typed {
		sent := appendFolded(f.recent, b)
		if !slices.ContainsFunc(f.escapes, func(escape []byte) bool { return bytes.HasSuffix(sent, escape) }) {
			to = append(to, b)
			f.recent = tail(sent, MaxEscape)
		}
	}
	return to
}

// appendFolded leaves out what a firmware may overlook: the case, the kind of Enter, and the repetition of a key.
func appendFolded(to []byte, keys ...byte) []byte {
	for _, key := range keys {
		switch {
		case key == '\n':
			key = '\r'
		case 'A' <= key && key <= 'Z':
			key += 'a' - 'A'
		}
		if !bytes.HasSuffix(to, []byte{key}) {
			to = append(to, key)
		}
	}
	return to
}

func tail(b []byte, most int) []byte { return b[max(0, len(b)-most):] }
