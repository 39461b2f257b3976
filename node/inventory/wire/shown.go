// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"encoding/json"
	"unicode/utf8"

	"ferrite/node"
)

// mostShown is how much of a value an error text repeats.
const mostShown = 255

// Shown formats a request value for an error text: strings verbatim, everything else as JSON, numbers with all their digits. It omits the
// values of secret keys and the secrets of URLs, and truncates long values.
func Shown(v any) string {
	v, _ = node.Conceal(v, false)
	s, ok := v.(string)
	if !ok {
		s = string(appendValue(nil, v, true))
	}
	if len(s) <= mostShown {
		return s
	}
	end := mostShown
	for !utf8.RuneStart(s[end]) {
		end--
	}
	return s[:end] + "..."
}

// misread describes a value that came instead of a string such as "a MAC address". Clients that read YAML send unquoted values as numbers
// or booleans: YAML parses 52:54:00:11:22:01 as a base 60 number.
func misread(v any, wanted string) string {
	switch v.(type) {
	case float64, json.Number:
		return "the number " + Shown(v) + ": " + wanted + " wants quotes in YAML"
	case bool:
		return "the boolean " + Shown(v) + ": " + wanted + " wants quotes in YAML"
	default:
		return kindOf(v)
	}
}
