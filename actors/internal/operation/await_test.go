// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/actors/internal/latency"
	"ferrite/actors/internal/permit"
	"ferrite/bmc"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

// slow is a machine whose power readings depend on the time since the command.
type slow struct {
	bmc.Power
	began time.Time
	looks []time.Duration
	at    func(ctx context.Context, since time.Duration) (node.PowerState, error)
}

func (s *slow) PowerState(ctx context.Context, _ *node.Node) (node.PowerState, error) {
	since := time.Since(s.began)
	s.looks = append(s.looks, since)
	return s.at(ctx, since)
}

// A machine is polled twice in the second after its command, then as spec power.md section 12 has it. A response without a state is
// ignored: only a state that was read decides the result.
func TestAwait(t *testing.T) {
	busy := errors.New("completion code 0xff")
	on := func(after time.Duration, until error) func(context.Context, time.Duration) (node.PowerState, error) {
		return func(_ context.Context, since time.Duration) (node.PowerState, error) {
			switch {
			case since >= after:
				return node.PowerOn, nil
			case until != nil:
				return node.PowerUnknown, until
			default:
				return node.PowerOff, nil
			}
		}
	}
	silent := func(from, till time.Duration) func(context.Context, time.Duration) (node.PowerState, error) {
		return func(ctx context.Context, since time.Duration) (node.PowerState, error) {
			if since < from {
				return node.PowerOff, nil
			}
			select {
			case <-time.After(till - since):
				return node.PowerOn, nil
			case <-ctx.Done():
				return node.PowerUnknown, context.Cause(ctx)
			}
		}
	}
	for _, c := range []struct {
		name        string
		at          func(context.Context, time.Duration) (node.PowerState, error)
		least, most time.Duration
		looks       int // 0 = it depends on chance
		state       node.PowerState
		err         string
	}{
		{name: "there at once", at: on(0, nil), least: 125 * time.Millisecond, looks: 1, state: node.PowerOn},
		{name: "there soon", at: on(300*time.Millisecond, busy), least: 500 * time.Millisecond, looks: 2, state: node.PowerOn},
		{name: "there after a second", at: on(time.Second, nil), least: time.Second, looks: 3, state: node.PowerOn},
		{name: "an error code, then there", at: on(time.Second, busy), least: time.Second, looks: 3, state: node.PowerOn},
		{name: "an error code for long, then there", at: on(50*time.Second, busy), least: 50 * time.Second, most: time.Minute, state: node.PowerOn},
		{name: "an error code to the end", at: on(time.Hour, busy), least: time.Minute, err: "has not reported after 1m0s of waiting (limit 1m0s) whether the machine has reached power on: completion code 0xff"},
		{name: "silent, then there", at: silent(0, 50*time.Second), least: 50 * time.Second, most: time.Minute, state: node.PowerOn},
		{name: "silent to the end", at: silent(0, time.Hour), least: time.Minute, most: 70 * time.Second, err: "no answer"},
		{name: "not there at first, then silent", at: silent(time.Second, time.Hour), least: time.Minute, most: 70 * time.Second, err: "no answer"},
		{name: "never there", at: on(time.Hour, nil), least: time.Minute, state: node.PowerOff, err: `Failed to set node power state to power on. After 1m0s of waiting (limit 1m0s) it is still "power off"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				o := runner(t.Context(), nil, nil).unprotected(&node.Node{})
				m := &slow{began: time.Now(), at: c.at}
				done, ok := o.await(&bmc.Driver{Power: m}, node.Effect{Want: node.PowerOn, Timeout: time.Minute}, nil)
				if !ok || !strings.Contains(done.Err, c.err) || (done.Err == "") != (c.err == "") || done.State != c.state || done.Taken != (c.err != "") {
					t.Errorf("%+v %v", done, ok)
				}
				took := time.Since(m.began)
				if took < c.least || took > max(c.least, c.most) || c.looks > 0 && len(m.looks) != c.looks || !slices.IsSorted(m.looks) {
					t.Errorf("after %s and looks at %v, wanted %s to %s and %d", took, m.looks, c.least, c.most, c.looks)
				}
			})
		})
	}
}

func TestAgentGetsTimeToPowerOff(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := &slow{began: time.Now(), at: func(_ context.Context, since time.Duration) (node.PowerState, error) {
			if since < 20*time.Second {
				return node.PowerOn, nil
			}
			return node.PowerOff, nil
		}}
		done, _ := runner(t.Context(), &bmc.Driver{Power: m}, nil).unprotected(&node.Node{}).drivePower(node.Effect{Want: node.PowerOff, Grace: 30 * time.Second})
		require.Equal(t, node.Done{State: node.PowerOff}, done)
	})
}

// runner has one driver for all interfaces, and permits that do not expire.
func runner(ctx context.Context, d *bmc.Driver, log permit.Log) *Runner {
	return &Runner{
		Waits: ctx, Commands: ctx, Permits: &permit.Issuer{Log: log, Valid: 1000 * time.Hour}, Driver: func(*node.Node, string) *bmc.Driver { return d },
		Latency: &latency.Table{}, Logger: slog.New(slog.DiscardHandler), FirstRead: time.Second,
	}
}
