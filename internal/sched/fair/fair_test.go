// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fair

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// lines are named by one letter. A capital continues the operations of its caller.
var lines = map[rune]Line{
	'a': {Caller: 1}, 'A': {Caller: 1, Continues: true}, 'b': {Caller: 2},
	'j': {Caller: 1, Class: Job}, 'x': {Class: Automatic},
}

func push(q *Queue[rune], work string) {
	for _, name := range work {
		q.Push(lines[name], name)
	}
}

func popAll(q *Queue[rune]) (order string) {
	for name, ok := q.Pop(); ok; name, ok = q.Pop() {
		order += string(name)
	}
	return order
}

func TestTheOrderOfTurns(t *testing.T) { // Q1
	many := strings.Repeat
	for name, c := range map[string]struct{ pushed, wanted string }{
		"requests, jobs, automatic work":  {"xja", "ajx"},
		"callers take turns":              {"aaaabb", "ababaa"},
		"what has begun goes first":       {"aaAA", "AAaa"},
		"but only among its caller's":     {"AAAb", "AbAA"},
		"new operations do not starve":    {"a" + many("A", 10), many("A", 8) + "aAA"},
		"no class starves behind another": {"xxjj" + many("a", 20), many("a", 8) + "xj" + many("a", 7) + "xj" + many("a", 5)},
	} {
		q := &Queue[rune]{Limit: 100}
		push(q, c.pushed)
		assert.Equal(t, len(c.pushed), q.Len(), name)
		assert.Equal(t, c.wanted, popAll(q), name)
		for _, done := range c.pushed {
			q.Done(lines[done])
		}
		assert.Empty(t, q.callers, name)
	}
}

func TestACallerWithAllPlacesHoldsUpNoOther(t *testing.T) { // Q1
	q := &Queue[rune]{Limit: 128}
	push(q, strings.Repeat("a", 200))
	require.Len(t, popAll(q), 128)
	push(q, "bbb")
	require.Equal(t, "bb", popAll(q), "a 64th of the limit")
	assert.ElementsMatch(t, []rune("ab"), slices.Collect(q.Heads()))
	for caller := range uint32(100) {
		q.Push(Line{Caller: 10 + caller}, 'c')
	}
	require.Len(t, popAll(q), 30, "a quarter more than the limit in all")
}

func TestAGateForgetsThoseWhoGiveUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, entered := NewGate(1), make(chan rune, 3)
		require.True(t, g.Enter(t.Context(), lines['a']))
		impatient, giveUp := context.WithCancel(t.Context())
		for name, ctx := range map[rune]context.Context{'b': impatient, 'j': t.Context(), 'x': t.Context()} {
			go func() {
				if g.Enter(ctx, lines[name]) {
					entered <- name
					g.Leave(lines[name])
				}
			}()
		}
		synctest.Wait()
		require.Equal(t, 3, g.Len())
		giveUp()
		g.Leave(lines['a'])
		synctest.Wait()
		assert.Equal(t, "jx", string([]rune{<-entered, <-entered}))
		assert.False(t, g.Full())
	})
}

func TestALineOnTheWire(t *testing.T) {
	sent := Line{Caller: Caller("alice"), Class: Job, Continues: true}
	got, rest := CutLine(append(sent.Append(nil), "entry"...))
	assert.Equal(t, sent, got)
	assert.Equal(t, "entry", string(rest))
	got, _ = CutLine([]byte{0, 0, 0, 1, 9, 0})
	assert.Equal(t, Automatic, got.Class, "a class of a later version")
	_, rest = CutLine([]byte{1})
	assert.Empty(t, rest)
}

func TestSparePlacesCostAJobNoTurn(t *testing.T) { // Q1
	q := &Queue[rune]{Limit: 64}
	push(q, "j"+strings.Repeat("a", 100))
	require.Contains(t, popAll(q), "j")
	push(q, "j")
	order := ""
	for range patience + 1 {
		push(q, "b")
		require.Equal(t, "b", popAll(q))
		q.Done(lines['b'])
		q.Done(lines['a'])
		order += popAll(q)
	}
	assert.Equal(t, "aaaaaaaaj", order)
}
