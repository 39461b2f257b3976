// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"regexp"
	"slices"
	"strings"
)

const (
	// shortestLine is the minimum length of a line of a secret document that is looked for; shorter ones are commonplace.
	shortestLine = 12
	// longBlob is the length from which base64 is taken for a config drive or a key. A line of PEM has it.
	longBlob = 64
	// paddedKey is the length of 32 bytes in base64, without the padding.
	paddedKey = 43
)

var (
	// document is a name whose value is a structure or a script, in the syntax of any language. Its end cannot be found reliably.
	document = regexp.MustCompile(`(?i)((?:config_?drive|(?:user|vendor)[_-]?data|pull_secret|auths)\\*["']?\s*[:=]\s*).*`)
	// pathSignature is the segment of a boot server's URL that grants access.
	pathSignature = regexp.MustCompile(`/\d{10}\.[\w-]{43}`)

	documentHints = []string{"drive", "user_data", "user-data", "userdata", "vendor", "pull_secret", "auths"}
	ruleHints     = []string{"authorization", "basic", "bearer", "$", "{sha", "{ssha", "eyj", "ferrite"}
)

// Log takes secrets out of a machine's log. It masks more than Text: the whole query and the signature of a URL, long base64, the
// rest of a line after a name like user_data, and each line of the secret documents. The slow rules of Text see only the lines in which
// they may find something.
func (r *Redactor) Log(log string, documents Lines) string {
	var last []string // a password like "password" must not hide the word by which the rules find other secrets
	for _, f := range r.forms {
		if strings.Contains(words, strings.ToLower(f)) {
			last = append(last, f)
		} else {
			log = strings.ReplaceAll(log, f, Mask)
		}
	}
	log = rules[0].pattern.ReplaceAllString(log, rules[0].to) // a private key spans lines
	var out strings.Builder
	out.Grow(len(log))
	for line := range strings.Lines(log) {
		text := strings.TrimSuffix(line, "\n")
		out.WriteString(maskLine(documents.mask(text)))
		out.WriteString(line[len(text):])
	}
	log = out.String()
	for _, f := range last {
		log = strings.ReplaceAll(log, f, Mask)
	}
	return log
}

func maskLine(line string) string {
	line = maskBlobs(line)
	lower := strings.ToLower(line)
	has := func(hint string) bool { return strings.Contains(lower, hint) }
	if slices.ContainsFunc(documentHints, has) {
		line = document.ReplaceAllString(line, "${1}"+Mask)
	}
	if has("://") {
		line = URLs(line)
	}
	if line = pathSignature.ReplaceAllString(line, "/"+Mask); SecretName(lower) || slices.ContainsFunc(ruleHints, has) {
		for _, rule := range rules[1:] {
			line = rule.pattern.ReplaceAllString(line, rule.to)
		}
	}
	return line
}

// maskBlobs masks runs of base64. A run needs letters of both cases and a digit, so checksums and most paths stay.
func maskBlobs(line string) string {
	var out strings.Builder
	copied, start := 0, 0
	var upper, lower, digit bool
	for i := 0; i <= len(line); i++ {
		var c byte
		if i < len(line) {
			c = line[i]
		}
		switch {
		case 'A' <= c && c <= 'Z':
			upper = true
		case 'a' <= c && c <= 'z':
			lower = true
		case '0' <= c && c <= '9':
			digit = true
		case c != '+' && c != '/':
			if size := i - start; size >= longBlob && upper && lower && digit || size == paddedKey && c == '=' {
				out.WriteString(line[copied:start] + Mask)
				copied = i
			}
			start, upper, lower, digit = i+1, false, false, false
		}
	}
	if copied == 0 {
		return line
	}
	return out.String() + line[copied:]
}

// Lines holds the lines of secret documents, such as an instance's user data.
type Lines map[string]bool

// Add makes the lines of a document known.
func (l Lines) Add(text string) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); len(line) >= shortestLine {
			l[line] = true
		}
	}
}

// mostPrefixWords bounds the words of time, host, program and level that a log puts before a line.
const mostPrefixWords = 24

// mask hides the end of a log's line if that is a known line.
func (l Lines) mask(line string) string {
	rest := strings.TrimSpace(line)
	for i := 0; i < mostPrefixWords && len(l) > 0 && len(rest) >= shortestLine; i++ {
		if l[rest] {
			return line[:strings.LastIndex(line, rest)] + Mask
		}
		_, rest, _ = strings.Cut(rest, " ")
		rest = strings.TrimSpace(rest)
	}
	return line
}
