// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"net/url"
	"slices"
	"strings"
)

// This file uses no regular expressions: a reader's list has the signed URL of each node masked, and they made it ten times slower.

// urlEnds are the characters that end a URL in a text.
const urlEnds = " \t\n\f\r\""

// until returns the length of the start of a text that has none of some characters.
func until(text, chars string) int {
	if i := strings.IndexAny(text, chars); i >= 0 {
		return i
	}
	return len(text)
}

// maskQueries replaces what follows the question mark of each URL.
func maskQueries(text string, mask func(string) string) string {
	var out strings.Builder
	copied := 0
	for at := 0; ; {
		start := strings.Index(text[at:], "://")
		if start < 0 {
			break
		}
		start += at
		at = start + until(text[start:], urlEnds)
		if _, q, _ := strings.Cut(text[start:at], "?"); q != "" {
			out.WriteString(text[copied : at-len(q)])
			out.WriteString(mask(q))
			copied = at
		}
	}
	if copied == 0 {
		return text
	}
	out.WriteString(text[copied:])
	return out.String()
}

// maskParameters masks the secrets of a query and its fragment. With long, the length of a value makes it one, too.
func maskParameters(q string, long bool) string {
	var out strings.Builder
	out.Grow(len(q))
	for q != "" {
		end := 1
		if q[0] != '&' {
			end += until(q[1:], "&#")
		}
		p := q[:end]
		switch name, value, named := strings.Cut(p, "="); {
		case !named && long && len(p) >= longValue && p[0] != '#':
			out.WriteString(Mask)
		case value != "" && (long && len(value) >= longValue || grantsAccess(name)):
			out.WriteString(p[:len(name)+1])
			out.WriteString(Mask)
		default:
			out.WriteString(p)
		}
		q = q[end:]
	}
	return out.String()
}

// The names of parameters that grant access, besides those with a secret word: by a part, by their end, and whole.
var (
	signingParts = []string{"signature", "hmac", "jwt", "accesskey", "access_key"}
	signingEnds  = []string{"sig", "key", "auth", "authorization", "pass"}
	signingNames = []string{"sign", "code", "sas", "pw", "session"}
)

func grantsAccess(name string) bool {
	if plain, err := url.QueryUnescape(strings.TrimPrefix(name, "#")); err == nil {
		name = plain
	}
	name = strings.ToLower(name)
	return SecretName(name) || slices.Contains(signingNames, name) ||
		slices.ContainsFunc(signingParts, func(part string) bool { return strings.Contains(name, part) }) ||
		slices.ContainsFunc(signingEnds, func(end string) bool { return strings.HasSuffix(name, end) })
}
