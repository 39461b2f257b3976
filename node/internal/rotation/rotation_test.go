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
	change node.PasswordChange
	phase  string
	count  node.Refusal // zero = none

	manner   string // how the BMC treats a change
	password string // that it has: "old", "new" or "other"
	delayed  bool   // a change may take effect at any time
	refusals int    // in a row, by its own count

	crashes, losses, repeats int // that may still happen
}

func (w world) state() State {
	s := State{PasswordChange: w.change, Phase: w.phase, HasOther: true}
	if w.count.Times > 0 {
		s.Refused = &w.count
	}
	return s
}

func (w world) with(s State) world {
	w.change, w.phase, w.count = s.PasswordChange, s.Phase, node.Refusal{}
	if s.Refused != nil {
		w.count = *s.Refused
	}
	return w
}

// perform returns the world after the present action has reached the BMC, and the BMC's answer. A change uses the session before it.
func (w world) perform() (world, Answer) {
	if w.change.Action == Change {
		return w.takeChange()
	}
	tried := "old"
	if w.phase == Prove {
		tried = "new"
	}
	if tried != w.password {
		w.refusals++
		return w, Refused
	}
	w.refusals = 0
	return w, Accepted
}

func (w world) takeChange() (world, Answer) {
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
	x.begin(w)
	return x.ends
}

func (x explorer) begin(w world) {
	w.change = node.PasswordChange{}
	if s := w.state(); s.Begin(now) == GoOn {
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
	if after.refusals > node.MaxRefusals {
		x.t.Fatalf("the account is locked: %+v", after)
	}
	x.answer(after, answer)
	x.crash(after)
	if w.losses == 0 {
		return
	}
	w.losses--
	after.losses--
	x.answer(w, Silent)
	if w.change.Action == Change {
		x.answer(w, Unknown)
		x.answer(after, Unknown)
	}
}

func (x explorer) crash(w world) {
	if w.crashes > 0 {
		w.crashes--
		s := w.state()
		s.Resume(now)
		x.visit(w.with(s))
	}
}

func (x explorer) answer(w world, a Answer) {
	s := w.state()
	verdict := s.After(Outcome{Answer: a, Why: "no", Now: now})
	w = w.with(s)
	if verdict == GoOn {
		x.visit(w)
		return
	}

	x.ends[verdict] = true
	if verdict == Declined {
		require.True(x.t, w.password == "old" && !w.delayed, "the new password is dropped: %+v", w)
	}
	if verdict == Proven {
		require.Equal(x.t, "new", w.password, "a wrong password is stored")
	} else if w.repeats > 0 {
		w.repeats--
		x.begin(w)
	}
}

// S26, S28
func TestNoAccountIsLockedAndNoWrongPasswordStored(t *testing.T) {
	for _, manner := range []string{"prompt", "refuses", "ignores", "delays", "misreports", "garbles"} {
		for _, password := range []string{"old", "new", "other"} {
			ends := explore(t, world{manner: manner, password: password, crashes: 3, losses: 2, repeats: 1})
			assert.NotEmpty(t, ends)
		}
	}
}

func TestHowItEnds(t *testing.T) {
	once := *(*node.Refusal)(nil).Add(now, false)
	for _, c := range []struct {
		world
		want Verdict
	}{
		{world{manner: "prompt", password: "old", losses: 5}, Proven},
		{world{manner: "prompt", password: "old", crashes: 1}, Proven},
		{world{manner: "prompt", password: "new", losses: 5}, Proven},                // after a restore
		{world{manner: "prompt", password: "new", count: once, refusals: 1}, Proven}, // and a try of the power sync
		{world{manner: "prompt", password: "other", count: once, refusals: 1}, Spent},
		{world{manner: "misreports", password: "old"}, Proven},
		{world{manner: "refuses", password: "old"}, Declined},
		{world{manner: "ignores", password: "old"}, Ignored},
		{world{manner: "garbles", password: "old", losses: 5}, Neither},
	} {
		assert.Equal(t, map[Verdict]bool{c.want: true}, explore(t, c.world), "%+v", c.world)
	}
}

func TestSilenceEndsWithItsTimeAndCountsForNothing(t *testing.T) {
	s := State{Phase: Prove, PasswordChange: node.PasswordChange{Action: LogIn, Sent: true}}
	assert.Equal(t, Unreachable, s.After(Outcome{Answer: Silent, Now: now, Late: true}))
	assert.Nil(t, s.Refused)
}

func TestADemandProvesNoNewPassword(t *testing.T) {
	s := State{Phase: Prove, PasswordChange: node.PasswordChange{Action: LogIn, Sent: true}, HasOther: true}
	assert.Equal(t, GoOn, s.After(Outcome{Answer: Demanded, Now: now}))
	assert.Equal(t, Wait, s.Phase)
}

func TestTwoRefusalsCountForAnHour(t *testing.T) {
	s := State{Refused: &node.Refusal{At: now, Times: 2}, HasOther: true}
	assert.Equal(t, Spent, s.Begin(now.Add(time.Hour-time.Second)))
	assert.Equal(t, GoOn, s.Begin(now.Add(time.Hour)))
	assert.Equal(t, Prove, s.Phase)
}

func TestALoginThatWasCountedAheadIsNotCountedAgain(t *testing.T) {
	stored := &node.Refusal{At: now, Times: 1, Until: now.Add(time.Hour), OfOther: true}
	s := State{Phase: Prove, PasswordChange: node.PasswordChange{Action: LogIn, Sent: true}, Refused: stored}
	s.Resume(now.Add(time.Minute))
	assert.Equal(t, stored, s.Refused)
}
