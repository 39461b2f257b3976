// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sys/unix"

	"ferrite/bmc"
	"ferrite/bmc/internal/turns"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/sched/queuetime"
)

// timedPermit is a permit that can be handed to another process.
type timedPermit interface {
	// Left is how much longer the permit lasts.
	Left() time.Duration
}

// grant checks a permit, and returns its end on both clocks (S24). A pause in here makes the program's deadline
// earlier and ours later.
func grant(ctx context.Context, permit bmc.Permit) (deadline float64, end time.Time, err error) {
	if err := bmc.CheckPermit(ctx, permit); err != nil {
		return 0, end, err
	}
	var now unix.Timespec
	timed, hasEnd := permit.(timedPermit)
	if !hasEnd || unix.ClockGettime(sharedClock, &now) != nil {
		return 0, end, errors.New("the command has no deadline that a program could check")
	}
	left := timed.Left()
	return (time.Duration(now.Nano()) + left).Seconds(), time.Now().Add(left), nil
}

// ask makes one call in its turn. A command takes its permit after the wait. If it gets no answer, it returns only
// when that permit has run out, because a child of the program may still send it.
func (p *program) ask(ctx context.Context, q request, permit bmc.Permit) (answer, error) {
	turn, leave, unasked := p.awaitTurn(ctx, q)
	if unasked != nil {
		return answer{}, p.describe(q, unasked)
	}

	var end time.Time
	process, err := p.current(ctx)
	if err != nil {
		err = p.describe(q, blameless(q, err))
	} else if q.isCommand() {
		q.LoginWorks = q.Call == callSetPower && p.logins.works(q.machine) && !p.stalls.has(q.machine)
		q.Deadline, end, err = grant(ctx, permit)
	}
	if err != nil {
		leave()
		return answer{}, err
	}

	var a answer
	var verdict error
	judged := make(chan struct{})
	go func() { // the call keeps its turn if the caller gives up
		defer leave()
		began := time.Now()
		var lost error
		a, lost = process.call(q, p.callTime)
		failure := p.judge(q, a, lost, time.Since(began))
		if lost != nil || a.breach {
			turn.StepAside()
			time.Sleep(time.Until(end))
		}
		verdict = p.describe(q, failure)
		close(judged)
	}()

	select {
	case <-judged:
		return a, verdict
	case <-ctx.Done():
	}
	select {
	case <-judged:
	case <-time.After(time.Until(end)):
	}
	givenUp := blameless(q, context.Cause(ctx))
	givenUp.Unknown = q.isCommand()
	return answer{}, p.describe(q, givenUp)
}

// awaitTurn returns when a call may be made, or why it may not.
func (p *program) awaitTurn(ctx context.Context, q request) (_ *turns.Turn, leave func(), _ *bmc.Error) {
	resume := queuetime.Of(ctx).Stop()
	defer resume()

	for {
		turn, leave, err := p.enter(ctx, q)
		if err != nil {
			return nil, nil, blameless(q, err)
		}

		var wait time.Duration
		refusal := p.logins.forbid(q)
		if refusal == nil {
			wait, refusal = p.stalls.admit(q)
		}
		if refusal == nil && wait == 0 {
			return turn, leave, nil
		}

		leave()
		if refusal != nil {
			return nil, nil, refusal
		}
		ctxtime.Sleep(ctx, wait)
	}
}

// enter passes the queues.
func (p *program) enter(ctx context.Context, q request) (_ *turns.Turn, leave func(), _ error) {
	leavePolls := func() {}
	if q.isPoll {
		turn, err := p.polls.Enter(ctx, q.endpoint())
		if err != nil {
			return nil, nil, err
		}
		leavePolls = turn.Leave
	}

	turn, err := p.calls.Enter(ctx, q.endpoint())
	if err != nil {
		leavePolls()
		return nil, nil, err
	}
	return turn, func() {
		p.stalls.release(q.machine)
		turn.Leave()
		leavePolls()
	}, nil
}
