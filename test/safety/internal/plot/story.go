// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plot

import (
	"math/rand/v2"
	"slices"
	"time"
)

// Story is all that happens in one run.
type Story struct {
	Rack  Rack
	Moves []Move
}

// Move is one request or fault.
type Move struct {
	Kind string // a name in the table kinds or stopKinds
	Node int    // a place in the rack
	Dice uint64 // seeds its arguments
	// It comes after so many commits, or earlier if all work has ended by then, and then after Pause.
	Commits int
	Pause   time.Duration
}

// atRest is more commits than any flow makes.
const atRest = 200

// mostMoves bounds a story. Many short ones also end at many points, and H6 is judged only there.
const mostMoves = 40

// Draw returns the story of a seed.
func Draw(seed uint64) Story {
	dice := rand.New(rand.NewPCG(seed, 0))
	story := Story{Rack: drawRack(dice)}
	lots := story.drawLots(dice, kinds)
	for range 1 + dice.IntN(mostMoves) {
		story.Moves = append(story.Moves, story.drawMove(dice, lots))
	}
	story.addStops(seed)
	return story
}

// drawLots leaves out half of the kinds. The others then meet each other much more often than in an even mix.
func (s *Story) drawLots(dice *rand.Rand, from []kind) (lots []string) {
	for _, k := range from {
		chosen := k.always || dice.IntN(2) == 0
		allowed := !s.Rack.Unattended || slices.Contains(unattendedKinds, k.name)
		if chosen && allowed && k.suits(&s.Rack) {
			for range k.weight {
				lots = append(lots, k.name)
			}
		}
	}
	return lots
}

func (s *Story) drawMove(dice *rand.Rand, lots []string) Move {
	return Move{
		Kind:    pick(dice, lots...),
		Node:    dice.IntN(len(s.Rack.Nodes)),
		Dice:    dice.Uint64(),
		Commits: pick(dice, atRest, atRest, 0, dice.IntN(4), dice.IntN(10), dice.IntN(30)),
		Pause:   pick(dice, 0, 0, 0, 0, 700*time.Millisecond, 700*time.Millisecond, 5*time.Second, 20*time.Second, time.Minute),
	}
}

func pick[T any](dice *rand.Rand, choices ...T) T { return choices[dice.IntN(len(choices))] }

func oneIn(dice *rand.Rand, n int) bool { return dice.IntN(n) == 0 }
