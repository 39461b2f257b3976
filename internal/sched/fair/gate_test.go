// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fair_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"ferrite/internal/sched/fair"
	"ferrite/internal/sched/fair/fairtest"
)

// visitors are goroutines at a Gate.
type visitors struct {
	t       *testing.T
	gate    *fair.Gate
	lines   []fair.Line
	giveUp  []context.CancelFunc
	entered chan int
	left    fair.Line // of the last one that has left
}

func (v *visitors) Add(work int, line fair.Line) {
	ctx, cancel := context.WithCancel(v.t.Context())
	v.lines = append(v.lines, line)
	v.giveUp = append(v.giveUp, cancel)
	go func() {
		if v.gate.Enter(ctx, line) {
			v.entered <- work
		}
	}()
}

func (v *visitors) Abandon(work int) { v.giveUp[work]() }

func (v *visitors) Finish(work int) {
	v.left = v.lines[work]
	v.gate.Leave(v.left)
}

// Admitted restores the order of two that enter at once: one has the freed place, and then the caller that has left
// gets a spare one.
func (v *visitors) Admitted() (all []int) {
	synctest.Wait()
	for len(v.entered) > 0 {
		all = append(all, <-v.entered)
	}
	if len(all) == 2 {
		first := v.lines[all[0]]
		if first.Caller == v.left.Caller && first.Class == v.left.Class {
			slices.Reverse(all)
		}
	}
	return all
}

func TestNothingStarvesAtAGate(t *testing.T) { // Q1
	for _, limit := range []int{1, 4, 64, 200} { // the larger ones have spare places
		for seed := range uint64(3) {
			synctest.Test(t, func(t *testing.T) {
				fairtest.Play(t, seed, limit, &visitors{t: t, gate: fair.NewGate(limit), entered: make(chan int, 2)})
			})
		}
	}
}
