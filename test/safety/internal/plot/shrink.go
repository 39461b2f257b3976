// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plot

import "slices"

// Shrink returns a story that breaks the same law or promise, and from which no single move can be left out.
func (s Story) Shrink() Story {
	broken := s.Play().Broken()
	// A change is kept if the story still fails. One can make another possible, so the rounds go on until none has removed a move.
	keep := func(moves []Move) bool {
		fails := Story{s.Rack, moves}.Play().Broken() == broken
		if fails {
			s.Moves = moves
		}
		return fails
	}
	for before := len(s.Moves) + 1; len(s.Moves) < before; {
		before = len(s.Moves)
		for size := min(len(s.Moves), 8); size > 0; size-- {
			for from := len(s.Moves) - size; from >= 0; from-- {
				if from+size <= len(s.Moves) {
					keep(slices.Delete(slices.Clone(s.Moves), from, from+size))
				}
			}
		}
		for k := range s.Moves { // a move that comes when all is at rest is easier to follow
			calm := slices.Clone(s.Moves)
			calm[k].Commits, calm[k].Pause = atRest, 0
			keep(calm)
		}
	}
	return s
}
