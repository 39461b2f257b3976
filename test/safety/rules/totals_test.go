// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"os"
	"testing"

	"ferrite/test/safety/internal/laws"

	"github.com/stretchr/testify/assert"
)

// total names something that fails no single story: a laws.Exception, or one of the constants.
type total string

const (
	mistakes total = "another machine taken for its own"
	ownStops total = "stop at its own machine"
)

const (
	manyStories = 10_000
	// tolerance leaves room for a rule that shifts some moves by a commit, which changes their stories.
	tolerance = 10
)

// recorded says how many of the first fixedStories and manyStories have each total. A missing one is zero.
// docs/development/SEARCHES.md says when these may change.
var recorded = map[total]struct{ ofFew, ofMany int }{
	total(laws.Misled):              {9, 260},
	mistakes:                        {14, 398},
	ownStops:                        {10, 295},
	total(laws.NameOfTwoDisks):      {0, 1},
	total(laws.DeployedSinceBackup): {11, 407},
	total(laws.ChangedSinceBackup):  {10, 455},
	total(laws.StartedByItself):     {9, 179},
}

// TestTotals is "make safety-totals". A total that falls fails too, because it would leave room for a later fault.
func TestTotals(t *testing.T) {
	if os.Getenv("SAFETY_TOTALS") == "" {
		t.Skip(`run it with "make safety-totals"`)
	}

	sum := newTally()
	for name := range recorded {
		sum.totals[name] = 0
	}
	for seed := range uint64(manyStories) {
		sum.play(t, seed)
	}

	sum.log(t)
	for name, stories := range sum.totals {
		was := recorded[name].ofMany
		assert.InDelta(t, was, stories, tolerance, "the total %q has gone from %d to %d", name, was, stories)
	}
}
