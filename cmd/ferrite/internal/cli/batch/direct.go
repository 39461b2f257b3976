// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"

	"golang.org/x/time/rate"

	"ferrite/client"
	"ferrite/internal/errcode"
	"ferrite/node/inventory/pace"
)

// request sends one node its request, and returns the label of the outcome.
type request = func(ctx context.Context, name string) (string, error)

// directly sends the request of each node from this process.
func (m *Runner) directly(ctx context.Context, names []string, results *outcomes, meter *Meter, do request) {
	m.awaitsRoom = m.Wait && meter.counts.total > 1
	m.flights.polls = rate.NewLimiter(pollsPerSecond, pollsPerSecond)

	stops := func(rest []string) bool {
		reason := m.stopReason(ctx, results)
		if reason != "" {
			results.skip(reason, rest...)
		}
		return reason != ""
	}
	m.each(ctx, m.pace(m.Window), names, stops, func(name string, turn *pace.Turn) { m.inTurn(ctx, name, turn, results, meter, do) })
}

// inTurn sends a node's request, repeats it while a limit on concurrent work refuses it, and records the outcome.
func (m *Runner) inTurn(ctx context.Context, name string, turn *pace.Turn, results *outcomes, meter *Meter, do request) {
	turn.Begin(ctx)
	if reason := m.stopReason(ctx, results); reason != "" { // the node may have waited for its subnet
		results.skip(reason, name)
		return
	}
	defer m.flights.add(name, turn)()
	meter.begin()

	unasked := ""
	end, err := m.one(ctx, name, func(limited context.Context, name string) (string, error) {
		for {
			end, err := do(limited, name)
			if !m.waitsForRoom(err) {
				return end, err
			}
			meter.sayFull(err)
			hasRoom := turn.AwaitRoom(limited)
			unasked = m.stopReason(ctx, results)
			if unasked != "" || !hasRoom {
				return end, err
			}
		}
	})
	meter.end(err)

	if unasked != "" {
		results.skip(unasked, name)
		return
	}
	m.states.tell(name, results.add(name, end, err))
	if m.Steps != nil {
		m.Steps.over(name)
	}
}

// waitsForRoom reports whether an error is a refusal that the end of another node will lift.
func (o *outage) waitsForRoom(err error) bool {
	return o.awaitsRoom && err != nil && client.CodeOf(err) == errcode.ConcurrencyLimit
}
