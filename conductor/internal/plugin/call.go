// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"

	"ferrite/bmc"
	"ferrite/internal/queuetime"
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
	resume := queuetime.Of(ctx).Stop()
	leave, err := p.calls.enter(ctx, q.endpoint(), &p.parallel)
	resume()
	if err != nil {
		return answer{}, p.errorOf(q, context.Cause(ctx))
	}

	var end time.Time
	process, err := p.current(ctx)
	if err != nil {
		err = p.errorOf(q, err)
	} else if q.isCommand() {
		q.Deadline, end, err = grant(ctx, permit)
	}
	if err != nil {
		leave()
		return answer{}, err
	}

	answered := make(chan answer, 1)
	go func() { // the call keeps its turn if the caller gives up
		defer leave()
		defer close(answered)
		if a, err := process.call(q, p.callTime); err == nil {
			p.noteLogin(q.machine, a.Error)
			answered <- a
		} else {
			time.Sleep(time.Until(end))
		}
	}()

	select {
	case a, ok := <-answered:
		if ok {
			return a, p.verdict(q, a)
		}
	case <-ctx.Done():
		select {
		case <-answered:
		case <-time.After(time.Until(end)):
		}
	}
	lost := p.errorOf(q, cmp.Or(context.Cause(ctx), errDown))
	lost.Unknown = q.isCommand()
	return answer{}, lost
}

// verdict returns the error that an answer reports.
func (p *program) verdict(q request, a answer) error {
	if a.Error == "" {
		return nil
	}
	e := p.errorOf(q, errors.New(cmp.Or(a.Message, string(a.Error))))
	e.Tries = 1
	switch a.Error {
	case failed:
		e.Unknown = q.isCommand()
	case expired:
		e.Err = errors.New("the driver's program could not send the command before its deadline")
	case badLogin:
		e.Later, e.Auth = false, true
		e.Err = fmt.Errorf("%w: %w", bmc.ErrLogin, e.Err)
	default:
		e.Later, e.Reached = false, true
	}
	return e
}

func (p *program) errorOf(q request, cause error) *bmc.Error {
	command := "boot device"
	if q.Call == callPower || q.Call == callSetPower {
		command = "power " + cmp.Or(q.State, "status")
	}
	return &bmc.Error{By: p.name, Command: command, Address: q.endpoint(), Later: true, Err: cause}
}
