// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rotation

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

var now = time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)

// world is an operation with its BMC, all within one hour.
type world struct {
	change node.PasswordChange // without Before
	phase  string

	counted, before int // Times of the two refusals

	manner   string // how the BMC treats a change
	password string // that it has: "old", "new" or "other"
	delayed  bool   // a change may take effect at any time
	refusals int    // in a row, by its own count

	crashes, losses, repeats int // that may still happen
}

func refusal(times int) *node.Refusal {
	if times == 0 {
		return nil
	}
	return &node.Refusal{At: now, Times: times}
}

func (w world) state() State {
	s := State{PasswordChange: w.change, Phase: w.phase, Refused: refusal(w.counted)}
	s.Before = refusal(w.before)
	return s
}

func (w world) with(s State) world {
	w.counted, w.before = s.recent(now), (&State{Refused: s.Before}).recent(now)
	s.Before = nil
	w.change, w.phase = s.PasswordChange, s.Phase
	return w
}

// perform returns the world after the present action has reached the BMC, and the BMC's answer.
func (w world) perform() (world, Answer) {
	tried := "old"
	if w.phase == Prove {
		tried = "new"
	}
	if tried != w.password {
		w.refusals++
		return w, Refused
	}
	w.refusals = 0
	if w.change.Action != Change {
		return w, Accepted
	}

	switch w.manner {
	case "prompt", "misreports":
		w.password = "new"
	case "garbles":
		w.password = "other"
	case "delays":
		w.delayed = true
	}
	if w.manner == "refuses" || w.manner == "misreports" {
		return w, No
	}
	return w, Accepted
}

// explorer visits all worlds that can follow one.
type explorer struct {
	t    *testing.T
	seen map[world]bool
	ends map[Verdict]bool
}

func explore(t *testing.T, w world) (ends map[Verdict]bool) {
	x := explorer{t, map[world]bool{}, map[Verdict]bool{}}
	x.begin(w, false)
	return x.ends
}

func (x explorer) begin(w world, again bool) {
	s := State{Refused: refusal(w.counted)}
	s.Again = again
	if s.Begin(now, false) == GoOn {
		x.visit(w.with(s))
	}
}

func (x explorer) visit(w world) {
	if x.seen[w] {
		return
	}
	x.seen[w] = true
	if w.delayed {
		late := w
		late.password, late.delayed = "new", false
		x.visit(late)
	}
	x.crash(w)
	if w.change.Action == Pause {
		x.answer(w, Accepted)
		return
	}

	after, answer := w.perform()
	if after.refusals > 2 {
		x.t.Fatalf("the account is locked: %+v", after)
	}
	x.answer(after, answer)
	x.crash(after)
	if w.losses == 0 {
		return
	}
	w.losses--
	after.losses--
	x.answer(w, Unsent)
	x.answer(w, Unanswered)
	if w.change.Action == Change && answer != Refused {
		x.answer(after, Unknown)
	} else {
		x.answer(after, Unanswered)
	}
}

func (x explorer) crash(w world) {
	if w.crashes > 0 {
		w.crashes--
		s := w.state()
		s.Resume()
		x.visit(w.with(s))
	}
}

func (x explorer) answer(w world, a Answer) {
	s := w.state()
	verdict := s.After(now, a, "no")
	w = w.with(s)
	if verdict == GoOn {
		x.visit(w)
		return
	}

	x.ends[verdict] = true
	if verdict == Proven {
		require.Equal(x.t, "new", w.password, "a wrong password is stored")
	} else if w.repeats > 0 {
		w.repeats--
		x.begin(w, true)
	}
}

// S26
func TestNoAccountIsLockedAndNoWrongPasswordStored(t *testing.T) {
	for _, manner := range []string{"prompt", "refuses", "ignores", "delays", "misreports", "garbles"} {
		for _, password := range []string{"old", "new", "other"} {
			ends := explore(t, world{manner: manner, password: password, crashes: 3, losses: 2, repeats: 1})
			assert.NotEmpty(t, ends)
		}
	}
}

func TestHowItEnds(t *testing.T) {
	for _, c := range []struct {
		world
		want Verdict
	}{
		{world{manner: "prompt", password: "old", crashes: 1}, Proven},
		{world{manner: "prompt", password: "new"}, Proven},                          // after a restore
		{world{manner: "prompt", password: "new", counted: 1, refusals: 1}, Proven}, // and a try of the power sync
		{world{manner: "misreports", password: "old"}, Proven},
		{world{manner: "refuses", password: "old", crashes: 1}, Declined},
		{world{manner: "ignores", password: "old"}, Ignored},
		{world{manner: "garbles", password: "old"}, Spent},
	} {
		assert.Equal(t, map[Verdict]bool{c.want: true}, explore(t, c.world), "%+v", c.world)
	}
}

func TestTwoRefusalsCountForAnHour(t *testing.T) {
	s := State{Refused: refusal(2)}
	assert.Equal(t, Spent, s.Begin(now.Add(time.Hour-time.Second), false))
	assert.Equal(t, GoOn, s.Begin(now.Add(time.Hour), false))
	assert.Equal(t, Prove, s.Phase)
	assert.Equal(t, 1, s.Refused.Times)
}
