// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

// mutedAgent is an agent whose heartbeats arrive only when the test sends them. Its node has steps that each end at a heartbeat.
type mutedAgent struct {
	*world
	id     string
	asked  atomic.Int32
	alone  atomic.Bool // the other conductor is gone
	answer atomic.Pointer[func() bool]
}

var agentsBeat = node.Heartbeat{Callback: "https://127.0.0.1:9999", Version: "11.9.0", Token: "t", Certificate: "its own"}

func (a *mutedAgent) AgentAnswers(context.Context, *node.Node) bool {
	a.asked.Add(1)
	return (*a.answer.Load())()
}

func newMutedAgent(t *testing.T, answer func() bool) *mutedAgent {
	a := &mutedAgent{}
	a.answer.Store(&answer)
	a.world = newWorld(t, func(c *Config) {
		c.Drivers["fake"].Prober = a
		c.Members = func() []node.Owner {
			if a.alone.Load() {
				return []node.Owner{c.Self}
			}
			return []node.Owner{c.Self, {Name: "other", Incarnation: 77}}
		}
	})
	a.id = a.manageable()
	var steps []node.StepSpec
	for range 40 {
		steps = append(steps, waitStep(0)...)
	}
	a.provision(a.id, node.SetProvision{Verb: "clean", CleanSteps: steps}, node.CleanWait)
	a.must(a.id, node.Lookup{Token: agentsBeat.Token})
	a.must(a.id, agentsBeat)
	return a
}

// after lets time pass, and returns the node.
func (a *mutedAgent) after(d time.Duration) *node.Node {
	time.Sleep(d)
	synctest.Wait()
	n, _ := a.store.Node(a.id)
	return n
}

func TestAnAgentIsAskedOnlyWhenItsHeartbeatsAreOverdue(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		a := newMutedAgent(t, func() bool { return true })
		for range 5 {
			a.after(longestBeatPause)
			a.must(a.id, agentsBeat)
		}
		before := a.after(time.Second)
		require.Zero(t, a.asked.Load())

		n := a.after(210 * time.Second)
		asked := int(a.asked.Load())
		require.InDelta(t, 2, asked, 1, "after 185 to 210 s, and then every 10 s")
		require.Len(t, n.Paused.Steps, len(before.Paused.Steps)-asked)
		require.LessOrEqual(t, len(a.after(time.Minute).Paused.Steps), len(n.Paused.Steps)-6, "the next steps do not wait anew")

		a.must(a.id, agentsBeat) // its own heartbeats are still accepted, and end the questions
		a.asked.Store(0)
		a.after(longestBeatPause)
		require.Zero(t, a.asked.Load())

		require.Equal(t, node.Manageable, a.after(3*time.Hour).ProvisionState)
		a.letActorsStop() // S22
	})
}

func TestAnAgentIsAskedFromTheLossOfAConductorOn(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		a := newMutedAgent(t, func() bool { return true })
		a.f.Reconcile()
		before := a.after(time.Minute)
		require.Zero(t, a.asked.Load())

		a.alone.Store(true)
		a.f.Reconcile()
		require.LessOrEqual(t, len(a.after(30*time.Second).Paused.Steps), len(before.Paused.Steps)-3)
	})
}

func TestAConductorWithTooManyQuestionsAsksAtTheUsualPace(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		a := newMutedAgent(t, func() bool { return false })
		a.f.earlyQuestions.SetBurst(0)
		a.after(25 * time.Minute)
		require.InDelta(t, 11.5, a.asked.Load(), 3.5, "once after 185 to 210 s, and then every 90 to 180 s")
	})
}

func TestASilentAgentChangesNothing(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		a := newMutedAgent(t, func() bool { return false })
		before := a.after(time.Second)
		require.Equal(t, before.Rev, a.after(25*time.Minute).Rev)
		require.InDelta(t, 131, a.asked.Load(), 2, "once after 185 to 210 s, and then every 10 s")

		a.after(6 * time.Minute)
		a.f.Reconcile()
		require.Contains(t, a.after(time.Second).LastError, "no heartbeat for")
	})
}

func TestNoAgentIsAskedInMaintenance(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		a := newMutedAgent(t, func() bool { return true })
		a.after(time.Second)
		a.must(a.id, node.SetMaintenance{On: true})
		before := a.after(20 * time.Minute)
		require.Zero(t, a.asked.Load())

		a.must(a.id, node.SetMaintenance{})
		require.Less(t, len(a.after(4*time.Minute).Paused.Steps), len(before.Paused.Steps))
	})
}

func TestAnAnswerAboutAnOlderRecordIsDropped(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		answers := make(chan bool)
		a := newMutedAgent(t, func() bool { return <-answers })
		defer close(answers)
		a.after(5 * time.Minute)
		require.EqualValues(t, 1, a.asked.Load(), "one question at a time")
		a.must(a.id, agentsBeat)
		before := a.after(time.Second)

		answers <- true
		require.Equal(t, before.Rev, a.after(time.Second).Rev)
	})
}
