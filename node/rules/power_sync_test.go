// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"ferrite/node"
)

var onOrOff = rapid.SampledFrom([]node.PowerState{node.PowerOn, node.PowerOff})

// powerLife is a node to which random things happen.
type powerLife struct {
	env node.Env
	n   *node.Node
}

func drawPowerLife(t *rapid.T, base *story) *powerLife {
	l := &powerLife{env: base.env, n: base.fresh("ipmi")}
	l.env.Policy.ForcePower = rapid.Bool().Draw(t, "force")
	l.n.ProvisionState = rapid.SampledFrom([]node.State{node.Active, node.Available}).Draw(t, "state")
	l.n.PowerState = onOrOff.Draw(t, "power")
	return l
}

// send commits what a message decides. A refusal changes nothing.
func (l *powerLife) send(m node.Msg) node.Decision {
	d, err := Step(l.env, l.n, m)
	if err == nil && d.Node != nil {
		l.n = d.Node.Clone()
		l.n.Rev++
	}
	return d
}

func (l *powerLife) finish(outcome node.Done) {
	for l.n.Intent != nil {
		outcome.Op = l.n.Intent.ID
		outcome.Count = l.n.Intent.Count
		l.send(outcome)
	}
}

func (l *powerLife) read(state node.PowerState) node.Decision {
	if node.Recovering(l.n) {
		return l.send(node.RecoverySample{Rev: l.n.Rev, State: state})
	}

	d := l.send(node.SyncSample{Rev: l.n.Rev, State: state})
	l.finish(node.Done{})
	return d
}

func (l *powerLife) miss(readings int) {
	for range readings {
		l.send(node.SyncSample{Rev: l.n.Rev, Failed: true, Err: "no answer"})
	}
}

// failRequest sends a request that fails and leaves the machine as it is.
func (l *powerLife) failRequest(t *rapid.T) {
	state := l.n.PowerState
	l.send(node.SetPower{Target: rapid.SampledFrom(l.env.Facts.PowerTargets).Draw(t, "target")})
	l.finish(rapid.SampledFrom([]node.Done{
		{Err: "ignored", Taken: true, State: state},
		{Err: "refused", State: state},
		{Err: "no answer", Unknown: true},
		{ReadErr: "no answer"},
	}).Draw(t, "failure"))
}

func TestOnlyAReadingThatWouldChangeNothingIsWithheld(t *testing.T) { // P1
	base := newStory()
	rapid.Check(t, func(t *rapid.T) {
		l := drawPowerLife(t, base)
		t.Repeat(map[string]func(*rapid.T){
			"request":     l.failRequest,
			"reading":     func(t *rapid.T) { l.read(onOrOff.Draw(t, "read")) },
			"match":       func(*rapid.T) { l.read(l.n.PowerState) },
			"silence":     func(t *rapid.T) { l.miss(rapid.IntRange(1, 4).Draw(t, "readings")) },
			"time":        func(*rapid.T) { l.env.Now = l.env.Now.Add(6 * time.Minute) },
			"a minute":    func(*rapid.T) { l.env.Now = l.env.Now.Add(time.Minute) },
			"second node": func(t *rapid.T) { l.env.Facts.Shared = rapid.SampledFrom([]string{"", "n2"}).Draw(t, "node") },
			"refusal":     func(*rapid.T) { l.send(node.LoginRefused{Rev: l.n.Rev, Refused: &node.Refusal{At: l.env.Now}}) },
			"maintenance": func(*rapid.T) {
				l.send(node.SetMaintenance{On: true})
				l.send(node.SetMaintenance{})
			},
			"restore": func(t *rapid.T) {
				d, err := FromBackup(l.env, l.n)
				require.NoError(t, err)
				l.n = d.Node
			},
			"": func(t *rapid.T) {
				if node.SyncSkipped(l.n) != "" {
					return
				}

				from, needed := NeedsMatch(&l.env.Policy, l.n, l.env.Facts.Shared)
				d, err := Step(l.env, l.n, node.SyncSample{Rev: l.n.Rev, State: l.n.PowerState})
				require.NoError(t, err)
				require.Equal(t, d.Node != nil, needed && !l.env.Now.Before(from))
			},
		})
	})
}

func TestAnExpiredRequestChangesNoLaterDecision(t *testing.T) { // P8
	base := newStory()
	rapid.Check(t, func(t *rapid.T) {
		asked := drawPowerLife(t, base)
		neighbor := *asked
		state := asked.n.PowerState

		asked.failRequest(t)
		if asked.n.PowerState != state { // the record has lost its state, and so cannot be matched yet
			asked.read(state)
		}
		asked.env.Now = asked.env.Now.Add(asked.env.Policy.SoftTimeout)
		neighbor.env = asked.env
		asked.read(state)

		for range 6 {
			missed := rapid.SampledFrom([]int{4, 0, 1}).Draw(t, "missed readings")
			asked.miss(missed)
			neighbor.miss(missed)

			state = onOrOff.Draw(t, "read")
			want := neighbor.read(state)
			got := asked.read(state)
			require.Equal(t, want.Effects, got.Effects)
			require.Equal(t, want.History, got.History)
			require.Equal(t, neighbor.n.PowerState, asked.n.PowerState)
			require.Equal(t, neighbor.n.StayedOff(), asked.n.StayedOff())
		}
	})
}

func TestAnOutdatedReadingEndsNoPowerFailure(t *testing.T) { // P3
	base := newStory()
	l := &powerLife{env: base.env, n: base.fresh("ipmi")}
	l.miss(l.env.Policy.MaxRetries + 1)

	l.send(node.RecoverySample{Rev: l.n.Rev - 1, State: node.PowerOn})
	require.True(t, l.n.Maintenance)

	l.send(node.RecoverySample{Rev: l.n.Rev, State: node.PowerOn})
	require.False(t, l.n.Maintenance)
}

func TestOnlyThePowerSyncsOwnErrorGoesAtOnce(t *testing.T) { // P13
	for name, c := range map[string]struct{ afterRequest, cleared bool }{
		"its own":                 {cleared: true},
		"it replaces a request's": {afterRequest: true},
	} {
		r := installed(t, node.Active)
		r.n.PowerState, r.n.SyncFails = node.PowerOn, r.env.Policy.MaxRetries
		if c.afterRequest {
			r.send(node.SetPower{Target: node.PowerOff})
			r.send(node.Done{Op: r.n.Intent.ID, Count: r.n.Intent.Count, ReadErr: "no answer"})
		}

		r.send(node.SyncSample{Rev: r.n.Rev, Failed: true, Err: "no answer"})
		r.send(node.RecoverySample{Rev: r.n.Rev, State: node.PowerOn})
		r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOn})

		require.False(t, r.n.Maintenance, name)
		require.Equal(t, c.cleared, r.n.LastError == "", name)
	}
}
