// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"ferrite/bmc"
	"ferrite/node/inventory/health"
)

// These may reach the other nodes of a device, so they hold none of the program's words (A2).
var (
	errHangs   = errors.New("the driver's program has hung in a call for this device: check the device")
	errCrashes = errors.New("the driver's program has failed in a call for this device: see the conductor's log")
	errSlow    = errors.New("the last calls for this device have failed after a long wait: check the device")
	errLogin   = errors.New("the last calls for this device have failed: check the password and the device")
)

// judge learns from a call, and returns its failure or nil. lost says why it has got no answer.
func (p *program) judge(q request, a answer, lost error, took time.Duration) *bmc.Error {
	if lost != nil {
		e := p.judgeLoss(q, lost)
		e.Unknown = q.isCommand()
		return e
	}

	cost := took / time.Duration(p.parallel.Load())
	switch {
	case a.Error == failed && cost >= slowFailure:
		cause := bmc.Error{Err: errSlow, Later: true, MaybeLogin: a.MaybeLogin}
		p.stalls.add(q.machine, stall{cause: cause, firstRest: cost / 2, lastRest: 8 * cost})
	case a.Error == failed && a.MaybeLogin:
		cause := bmc.Error{Err: errLogin, Later: true, MaybeLogin: true}
		p.stalls.add(q.machine, stall{cause: cause, firstRest: loginRest, lastRest: longestRest})
	case a.Error != unsupported: // that says nothing about the device
		p.stalls.clear(q.machine, a.Error == "")
	}

	refusal := p.logins.note(q, a.Error)
	e := &bmc.Error{Err: errors.New(cmp.Or(a.Message, string(a.Error))), Tries: 1, Refused: refusal}
	switch a.Error {
	case "":
		return nil
	case failed:
		e.Later, e.Unknown = true, q.isCommand()
		e.MaybeLogin = a.MaybeLogin
	case expired:
		e.Later = true
		e.Err = errors.New("the driver's program could not send the command before its deadline")
	case badLogin:
		e.Auth = true
		e.Err = fmt.Errorf("%w: %w", bmc.ErrLogin, e.Err)
	default:
		e.Reached = true
	}
	if a.breach {
		e.Reached, e.Cause = true, health.BadAnswer
	}
	return e
}

func (p *program) judgeLoss(q request, lost error) *bmc.Error {
	s := stall{fatal: true, lastRest: longestRest}
	switch hang, hung := errors.AsType[hangError](lost); {
	case !hung:
		s.cause = bmc.Error{Err: errCrashes, Later: true, Reached: true, Cause: health.BadAnswer}
		s.firstRest = 2 * p.firstPause
	case hang.machine == q.machine:
		s.cause = bmc.Error{Err: errHangs, Later: true}
		s.firstRest = p.callTime / 2
	default:
		return blameless(q, errDown)
	}

	if !p.stalls.add(q.machine, s) {
		return blameless(q, s.cause.Err)
	}
	return &s.cause
}

// blameless returns a failure that the power sync does not count against the node.
func blameless(q request, cause error) *bmc.Error {
	return &bmc.Error{Err: cause, Later: true, Unasked: q.isPoll}
}

// describe names the call in its failure, which may be nil.
func (p *program) describe(q request, e *bmc.Error) error {
	if e == nil {
		return nil
	}
	e.By, e.Address, e.Command = p.name, q.endpoint(), "boot device"
	if q.Call == callPower || q.Call == callSetPower {
		e.Command = "power " + cmp.Or(q.State, "status")
	}
	return e
}
