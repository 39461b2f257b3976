// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recording

import (
	"regexp"
	"slices"
	"strings"

	"ferrite/node"
)

// secretInText matches a label and its value. Only a community's value also follows a mere space, as in the commands of switches.
var secretInText = regexp.MustCompile(`(?i)((?:pass(?:word|wd|phrase)|pwd|secret|\btoken|\bpsk|community(?: ?string| ?name)?)"? ?[=:] ?|\bcommunity(?: string| name)? )("[^"]*"|'[^']*'|\S+)`)

// afterCommunity are the words with which a sentence about a community goes on.
var afterCommunity = []string{"and", "changed", "for", "has", "is", "name", "of", "set", "string", "to", "was"}

// secretsIn removes values like that in "password=x" from a text, such as a log entry.
func (m *masker) secretsIn(text string) string {
	if strings.HasPrefix(text, "/redfish/") { // a token in a link names a page
		return text
	}
	return secretInText.ReplaceAllStringFunc(text, func(found string) string {
		parts := secretInText.FindStringSubmatch(found)
		label, value := parts[1], strings.Trim(parts[2], `"'.,;`)
		if !strings.ContainsAny(label, "=:") && slices.Contains(afterCommunity, strings.ToLower(value)) {
			return found
		}
		if strings.ContainsAny(value, digits) && hasLetter(value) { // it is no ordinary word, so it also goes from the message's arguments
			m.note(value, node.Masked)
		}
		return label + node.Masked
	})
}
