// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/actors/internal/operation"
	"ferrite/bmc"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

// dyingLines opens lines up to attempt 1. Attempt 2 fails, and later ones hang.
type dyingLines struct {
	due, tracked       atomic.Bool
	attempts, refusals atomic.Int32
	ended              chan error
}

func (l *dyingLines) Track(*node.Node, string) { l.tracked.Store(true) }
func (l *dyingLines) Release(string)           { l.tracked.Store(false) }
func (l *dyingLines) Due(string) bool          { return l.due.Swap(false) }

func (l *dyingLines) Open(ctx context.Context, _ *node.Node, _ bmc.Serial, p bmc.Permit) error {
	if p == nil {
		l.refusals.Add(1)
		return operation.ErrSilent
	}
	if err := p.OK(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	switch l.attempts.Add(1) {
	case -1, 0, 1:
		return nil
	case 2:
		return errors.New("no cable")
	}
	<-ctx.Done()
	l.ended <- ctx.Err()
	return ctx.Err()
}

func lineWorld(t *testing.T, lines Lines, more ...func(*Config)) (*world, string) {
	w := newWorld(t, func(cfg *Config) {
		cfg.Lines, cfg.LockRetry = lines, time.Minute
		cfg.Drivers["fake"].Console, cfg.Drivers["fake"].Serial = &console{}, refusedLine("unused")
		for _, change := range more {
			change(cfg)
		}
	})
	id := w.create(withConsole)
	w.must(id, node.SetConsole{Enabled: true})
	w.wait(id, "an enabled console", func(n *node.Node) bool { return n.ConsoleEnabled && idle(n) })
	return w, id
}

// N4.
func TestRetryOfALineGivesWayToRequests(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		lines := &dyingLines{ended: make(chan error, 1)}
		w, id := lineWorld(t, lines)
		lines.due.Store(true)
		w.f.WakeLine(id)
		n := w.wait(id, "a failed attempt", func(n *node.Node) bool { return n.LastError != "" })
		assert.True(t, n.ConsoleEnabled)
		assert.False(t, (&node.Policy{History: true}).SyncClearsError(n))

		lines.due.Store(true)
		w.f.WakeLine(id)
		w.wait(id, "a retry", (*node.Node).RetriesLine)
		w.must(id, node.SetConsole{})
		assert.Equal(t, context.Canceled, <-lines.ended)
		n = w.wait(id, "a released line", func(n *node.Node) bool { return !n.ConsoleEnabled && !lines.tracked.Load() })
		assert.Empty(t, n.LastError+n.ConsoleError)
	})
}

// S14.
func TestLineReopensDuringAnOperation(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		lines := &dyingLines{}
		lines.attempts.Store(-2)
		w, id := lineWorld(t, lines)
		gate := w.hang(id, node.SetPower{Target: node.PowerOn})
		lines.due.Store(true)
		w.f.WakeLine(id)
		w.wait(id, "an attempt", func(n *node.Node) bool { return lines.attempts.Load() == 0 && !idle(n) })
		close(gate)
		w.wait(id, "its notification", func(*node.Node) bool { return slices.Contains(w.events(id), "node.console_restore.end") })
	})
}

type deadPower struct{ bmc.Power }

func (deadPower) PowerState(context.Context, *node.Node) (node.PowerState, error) {
	return node.PowerUnknown, operation.ErrSilent
}

// P3.
func TestLineOfADeadBMCCostsNoCommits(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		lines := &dyingLines{}
		w, id := lineWorld(t, lines, func(cfg *Config) { cfg.Drivers["ipmitool"].Power = deadPower{} })
		lines.due.Store(true)
		w.f.WakeLine(id)
		failed := w.wait(id, "a failed attempt", func(n *node.Node) bool { return n.LastError != "" })
		for i := range int32(3) {
			lines.due.Store(true)
			w.f.WakeLine(id)
			n := w.wait(id, "a probe", func(*node.Node) bool { return lines.refusals.Load() > i })
			assert.Equal(t, failed.Rev, n.Rev)
		}
	})
}
