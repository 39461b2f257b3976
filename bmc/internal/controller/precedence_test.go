// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// interruptions counts them.
type interruptions int

func (i *interruptions) Interrupt() { *i++ }

func enter(t *testing.T, q *Queue, r Request) Place {
	p, err := q.Enter(t.Context(), r)
	require.NoError(t, err)
	return p
}

func TestCommandsTakeThePlacesOfNeighboursReadings(t *testing.T) { // S29
	synctest.Test(t, func(t *testing.T) {
		q := &Queue{}
		read(t, q, 20, Answered)
		var count interruptions
		for i := range widest {
			defer q.Leave(enter(t, q, Request{System: fmt.Sprint(i), Interrupter: &count}), Unsent)
		}

		q.Leave(enter(t, q, Request{System: "19", Command: true}), Answered)
		q.Leave(enter(t, q, Request{System: "18", Command: true}), Answered)
		require.EqualValues(t, 1, count, "the place stays free for commands")

		began := time.Now()
		q.Leave(enter(t, q, Request{System: "17", Reading: true}), Answered)
		require.Equal(t, holdTime, time.Since(began))
		require.Equal(t, widest, places(t, q, Request{Command: true}))
		require.EqualValues(t, widest, count)
	})
}

func TestAWaitingCommandGoesBeforeOlderReadings(t *testing.T) { // S29
	synctest.Test(t, func(t *testing.T) {
		q := &Queue{}
		q.SetSingle(true)
		first := enter(t, q, Request{Command: true})
		order := make(chan string, 2)
		for _, r := range []Request{{Path: "reading"}, {Path: "command", Command: true}} {
			go func() {
				p, _ := q.Enter(t.Context(), r)
				order <- r.Path
				q.Leave(p, Answered)
			}()
			synctest.Wait()
		}
		q.Leave(first, Answered)
		require.Equal(t, []string{"command", "reading"}, []string{<-order, <-order})
	})
}

func TestARefusalSlowsASharedControllerToOneRequestForEachSystem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := &Queue{}
		read(t, q, 20, Answered)
		r := Request{System: "1", Path: "/thermal"}
		a, b := enter(t, q, r), enter(t, q, r)
		require.Equal(t, Overlap, q.Explain(a))
		q.Leave(a, Refused)
		require.Equal(t, 1, places(t, q, Request{System: "2"}))
		q.Leave(b, Answered)

		time.Sleep(narrowTime)
		require.Equal(t, PerSystem, places(t, q, Request{System: "2"}))

		q.SetSingle(true)
		defer q.Leave(enter(t, q, r), Answered)
		require.Zero(t, places(t, q, Request{System: "2"}), "its own word counts for all")
	})
}

func TestAPlaceCostsNoAllocation(t *testing.T) { // P1
	q, ctx := &Queue{}, t.Context()
	r := Request{System: "1", Reading: true, Interrupter: new(interruptions)}
	require.Zero(t, testing.AllocsPerRun(100, func() {
		p, _ := q.Enter(ctx, r)
		q.Leave(p, Answered)
	}))
}
