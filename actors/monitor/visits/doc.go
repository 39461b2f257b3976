// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package visits schedules the background readings of BMCs, so that together they overload no controller.
//
// # Usage
//
//	var s visits.Scheduler                            // one for a conductor
//	g := s.Begin(ctx, visits.Limits{Most: 4})         // one for a round, or for a kind of reading
//	g.Go(visits.Visit{Node: id, Controller: address, Run: func(ctx context.Context, t *visits.Turn) {
//		err := t.Read(source, read)                   // ErrBackingOff after recent failures
//	}})
//	missed := g.Wait()
//
// The caller says what is due. The scheduler says when it runs: a controller has one visit at a time and a rest after each, and a source
// that has failed is read more rarely.
//
// # Concurrency
//
// A Scheduler and its groups may be used from any goroutine. Each visit runs in a goroutine of the scheduler, which alone may use its Turn.
//
// # Failure
//
// Nothing is refused, so the caller bounds what waits. The visits that wait when the context of their group ends are dropped and counted.
//
// # Design
//
// One scheduler runs all background readings, because the scarce thing is the controller (M4). Its budget is time, because a request takes
// a BMC between a millisecond and seconds. Users' requests do not pass it, and a controller that two conductors reach under different names
// has two budgets.
package visits
