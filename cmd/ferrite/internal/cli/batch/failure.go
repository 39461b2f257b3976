// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"regexp"
	"strings"

	"ferrite/internal/text/wording"
	"ferrite/node"
)

// These are the preambles of a failure's text. It is parsed because a job reports nothing but text.
var (
	stateFound = regexp.MustCompile(`^wanted ([^,]+), found provision state "([^"]*)" and power state "([^"]*)": `)
	flowPhase  = regexp.MustCompile(`^Failed to [a-z ]+ node \S+ in phase "([^"]*)": `)
)

// splitFailure separates the cause of a failure from its details, which take one line each.
func splitFailure(text string) (cause string, details []string) {
	if m := stateFound.FindStringSubmatch(text); m != nil {
		text = text[len(m[0]):]
		details = append(details, "state: "+strings.TrimSuffix(m[2]+", "+m[3], ", ")+" (expected "+m[1]+")")
	}
	if m := flowPhase.FindStringSubmatch(text); m != nil {
		text = text[len(m[0]):]
		step := m[1]
		if words := wording.Phase(step); words != step { // settings and runbooks need the name
			step = words + " [" + step + "]"
		}
		details = append(details, "step: "+step)
	}
	cause, rest, found := strings.Cut(wording.Phases(text), node.DetailsMark)
	if found {
		details = append(details, "details: "+rest)
	}
	return cause, details
}
