// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"regexp"
	"strings"

	"ferrite/node"
)

// These are the preambles of a failure's text. It is parsed because a job, which an older conductor may run, reports nothing but text.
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
		details = append(details, "step: "+m[1])
	}
	cause, rest, found := strings.Cut(text, node.DetailsMark)
	if found {
		details = append(details, "details: "+rest)
	}
	return cause, details
}
