// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/slow"
)

func TestARacksMaintenanceNamesOtherHoldsAndLeavesMayBeInUse(t *testing.T) { // G3
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 3)
	held := func() string { return succeeds(t, "node list --fold --select maintenance=true") }
	suspect := func() { require.NoError(t, api.Suspect(t.Context(), "n1", "wrong serial")) }
	const others = `(?s)n1: [^\n]*may be in use: "wrong serial".*n2: [^\n]*"DIMM, ticket 1"`

	suspect()
	for _, way := range []struct{ on, off string }{
		{"--select n*", "maintenance off --select n*"},
		{"n[1-3] --wave-size 3", "maintenance off n[1-3] --wave-size 3"},
		{"n[1-3]", "set n[1-3] maintenance=false"},
		{"n[1-3]", "set --select n* maintenance=false --wave-size 3"},
	} {
		require.NoError(t, api.SetMaintenance(t.Context(), "n2", "DIMM, ticket 1"))
		assert.Regexp(t, others, succeeds(t, "node maintenance on --reason switch "+way.on))
		assert.Contains(t, succeeds(t, "node list --fields maintenance_reason"), "DIMM, ticket 1; switch")

		assert.Regexp(t, others, transcript("node "+way.off+" --dry-run"))
		s := typeCommand(t, "node "+way.off)
		question := s.question()
		assert.Regexp(t, others, question)
		assert.NotContains(t, question, `"switch"`)
		s.press("\n").end(1)
		assert.Contains(t, held(), "n[1-3]")

		assert.Regexp(t, "(?s)^1\n.*n1 failed: The node stays in maintenance", transcript("node "+way.off))
		assert.Contains(t, held(), "n1\n")
	}

	for _, told := range []string{"n1", "n1 --wave-size 1", "--select n* --even-if-in-use", "n[1-3] --even-if-in-use --wave-size 3"} {
		suspect()
		succeeds(t, "node maintenance off "+told)
		assert.Contains(t, succeeds(t, "node list --fold --select maintenance=false"), "n[1-3]", told)
	}
}
