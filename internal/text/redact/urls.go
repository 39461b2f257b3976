// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"bytes"
	"encoding/json"
	"iter"
	"regexp"
	"strings"
)

var (
	login = regexp.MustCompile(`(://)[^/\s]+@`)
	// slashLogin has a slash in its password. No parser takes such a URL, but users store it. What follows the colon is no port.
	slashLogin = regexp.MustCompile(`(://)[^/\s:@\[]+:[0-9]*[^0-9/\s@][^\s@]*@`)
	// bareLogin is an address without a scheme, as BMCs and proxies are named: user:password@host:port.
	bareLogin = regexp.MustCompile(`^[^\s/:@]+:[^\s/]\S*(@(?:\[[0-9a-fA-F:.]+\]|[\w.-]+)(?::\d+)?(?:/\S*)?)$`)
)

// longValue is the length from which a parameter may be a signature, whatever its name.
const longValue = 16

// installPath begins the URLs of an installation. The signature that follows it gives access to the answer file.
const installPath = "/install"

var installSignature = regexp.MustCompile(installPath + pathSignature.String())

// URLs masks the login and the whole query of every URL in a text, and the signatures of an installation. It suits errors and logs, which
// nobody compares.
func URLs(text string) string {
	if strings.Contains(text, installPath) {
		text = installSignature.ReplaceAllString(text, installPath+"/"+Mask)
	}
	return maskURLs(text, func(string) string { return Mask })
}

// URLSecrets masks what may grant access in every URL of a text: the login, and each parameter that has the name of a secret or a long value.
func URLSecrets(text string) string {
	return maskURLs(text, func(q string) string { return maskParameters(q, true) })
}

// NamedURLSecrets is URLSecrets for the author of a text: a parameter is masked for its name alone.
func NamedURLSecrets(text string) string {
	return maskURLs(text, func(q string) string { return maskParameters(q, false) })
}

// HasURLSecret reports whether URLSecrets would mask something.
func HasURLSecret(text string) bool { return URLSecrets(text) != text }

// maskURLs allocates nothing for a text without a login or a query.
func maskURLs(text string, maskQuery func(string) string) string {
	if strings.IndexByte(text, '@') >= 0 && strings.IndexByte(text, ':') >= 0 {
		if strings.Contains(text, "://") {
			text = login.ReplaceAllString(slashLogin.ReplaceAllString(text, "${1}"+Mask+"@"), "${1}"+Mask+"@")
		} else if !strings.HasPrefix(text, "mailto:") {
			text = bareLogin.ReplaceAllString(text, Mask+"${1}")
		}
	}
	if strings.IndexByte(text, '?') < 0 {
		return text
	}
	return maskQueries(text, maskQuery)
}

// URLSecretsInJSON applies URLSecrets to each string of a JSON text, also to those of a JSON object inside a string. Everything else
// keeps its bytes. Without secrets it returns data itself.
func URLSecretsInJSON(data []byte) []byte {
	if bytes.IndexByte(data, '@') < 0 && bytes.IndexByte(data, '?') < 0 {
		return data
	}
	var out []byte
	copied := 0
	for start, end := range JSONStrings(data) {
		if masked := maskLiteral(data[start:end]); masked != nil {
			out, copied = append(append(out, data[copied:start]...), masked...), end
		}
	}
	if out == nil {
		return data
	}
	return append(out, data[copied:]...)
}

// JSONStrings yields where each string of a JSON text starts and ends, quotes included.
func JSONStrings(data []byte) iter.Seq2[int, int] {
	return func(yield func(start, end int) bool) {
		for i, start := 0, -1; i < len(data); i++ {
			switch {
			case data[i] == '\\':
				i++
			case data[i] != '"':
			case start < 0:
				start = i
			case !yield(start, i+1):
				return
			default:
				start = -1
			}
		}
	}
}

// maskLiteral returns a JSON string without its secrets, or nil if it has none.
func maskLiteral(literal []byte) []byte {
	var text string
	if !bytes.ContainsAny(literal, "@?") || json.Unmarshal(literal, &text) != nil {
		return nil
	}
	var masked string
	if strings.HasPrefix(text, `{"`) && json.Valid([]byte(text)) {
		masked = string(URLSecretsInJSON([]byte(text)))
	} else {
		masked = URLSecrets(text)
	}
	if masked == text {
		return nil
	}
	var out bytes.Buffer
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	_ = e.Encode(masked) // every string can be encoded
	return bytes.TrimSpace(out.Bytes())
}
