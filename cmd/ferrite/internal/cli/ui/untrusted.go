// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"ferrite/internal/text/prose"
)

// steers reports whether a terminal obeys a character: it moves the cursor, begins an escape sequence, or reorders the text after it.
func steers(r rune) bool {
	return unicode.IsControl(r) || r > unicode.MaxLatin1 && unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

// Plain replaces control characters, so that untrusted text cannot drive the terminal.
func Plain(s string) string {
	return strings.Map(func(r rune) rune {
		if steers(r) {
			return ' '
		}
		return r
	}, s)
}

// VisibleLines joins the lines of a message, and shows its other control characters as escapes.
func VisibleLines(text, separator string) string {
	lines := strings.FieldsFunc(strings.ReplaceAll(text, "\r\n", "\n"), func(r rune) bool { return r == '\n' })
	for i, line := range lines {
		lines[i] = prose.Visible(strings.ReplaceAll(line, "\t", " "))
	}
	return strings.Join(lines, separator)
}

// Warn prints warnings, one on each line.
func Warn(w io.Writer, warnings ...string) {
	for _, text := range warnings {
		fmt.Fprintln(w, "warning:", prose.Visible(text))
	}
}

// unescaped reports whether a character steers a terminal although encoders of JSON or YAML may leave it as it is.
func unescaped(r rune) bool { return r > ' ' && steers(r) }

// SafeJSON writes such characters as \u escapes. They occur only in strings, so the document keeps its meaning.
func SafeJSON(text []byte) []byte {
	if !bytes.ContainsFunc(text, unescaped) {
		return text
	}
	var out []byte
	for _, r := range string(text) {
		if unescaped(r) {
			out = fmt.Appendf(out, `\u%04x`, r)
		} else {
			out = utf8.AppendRune(out, r)
		}
	}
	return out
}

// safeYAML encodes a value as YAML with the same escapes, which YAML allows only between double quotes.
func safeYAML(v any) ([]byte, error) {
	text, err := yaml.Marshal(v)
	if err != nil || !bytes.ContainsFunc(text, unescaped) {
		return text, err
	}
	var root yaml.Node
	if err := root.Encode(v); err != nil {
		return nil, err
	}
	quoteUnescaped(&root)
	text, err = yaml.Marshal(&root)
	return SafeJSON(text), err
}

func quoteUnescaped(n *yaml.Node) {
	if strings.ContainsFunc(n.Value, unescaped) {
		n.Style = yaml.DoubleQuotedStyle
	}
	for _, child := range n.Content {
		quoteUnescaped(child)
	}
}

// OneLine keeps an error that was joined from several on one line.
func OneLine(err error) string {
	return VisibleLines(err.Error(), "; ")
}
