// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sched/queuetime"
)

// read has each of some systems read once, which takes two seconds.
func read(t *testing.T, q *Queue, systems int, o Outcome) {
	for i := range systems {
		p, err := q.Enter(t.Context(), Request{System: fmt.Sprint(i), Reading: true})
		require.NoError(t, err)
		time.Sleep(2 * time.Second)
		q.Leave(p, o)
	}
}

// places counts the requests that are admitted at once.
func places(t *testing.T, q *Queue, r Request) (count int) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for ; ; count++ {
		p, err := q.Enter(ctx, r)
		if err != nil {
			return count
		}
		defer q.Leave(p, Unsent)
	}
}

func TestOnlySystemsThatExistWidenTheQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := &Queue{}
		read(t, q, 1, Answered)
		read(t, q, 20, Refused)
		require.Equal(t, 2, places(t, q, Request{}), "a lone BMC with mistyped paths")
		require.Equal(t, 1, places(t, q, Request{Reading: true}))

		read(t, q, 2, Answered)
		require.Equal(t, 3, places(t, q, Request{}))

		read(t, q, 70, Answered)
		require.Equal(t, 8, places(t, q, Request{}))
		require.Equal(t, 2, places(t, q, Request{System: "1"}))
		round, _ := q.Load()
		require.Equal(t, 20*time.Second, round.Round(time.Second))

		time.Sleep(time.Hour)
		read(t, q, 1, Answered)
		require.Len(t, q.systems, 1)
		require.Equal(t, 2, places(t, q, Request{}))
	})
}

func TestClocksRunWhileTheControllerIsSilent(t *testing.T) { // S9
	synctest.Test(t, func(t *testing.T) {
		q := &Queue{}
		q.SetSilent(true)
		clock := queuetime.New(time.Hour)
		end := q.Pause(clock.Into(t.Context()))
		for _, silent := range []bool{true, false, false, true, false} {
			q.SetSilent(silent)
			time.Sleep(time.Second)
		}

		end()
		time.Sleep(time.Minute)
		require.Equal(t, 3*time.Second, clock.Waited())
		require.Zero(t, q.pauses.Len())
	})
}

func TestALookAtAHangingNeighbourMarksTheNeighbour(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := &Queue{}
		q.Shared("/systems/a")
		look := Request{System: "/systems/b", Path: "/Systems/A/LogServices", Password: true}
		require.Equal(t, 1, places(t, q, look))

		p, err := q.Enter(t.Context(), look)
		require.NoError(t, err)
		time.Sleep(hangTime)
		q.Leave(p, Failed)
		require.True(t, q.systems["/systems/a"].hangs)
		require.False(t, q.systems["/systems/b"].hangs)
	})
}
