// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"errors"
	"time"

	"ferrite/actors/internal/failpoint"
	"ferrite/bmc"
	"ferrite/node"
)

// passwordTime bounds one login, with the change that may follow it.
const passwordTime = time.Minute

// tryPassword logs in once. Its refusal is committed already, and it changes nothing, so it needs no permit (S26).
func (o *Op) tryPassword(d bmc.Password, password string) (node.Done, bool) {
	failpoint.Reach("before-send", o.n.UUID)
	ctx, cancel := context.WithTimeoutCause(o.r.Commands, passwordTime, ErrSilent)
	defer cancel()
	return passwordOutcome(d.TryLogin(ctx, o.n, password)), o.r.Commands.Err() == nil
}

// sendPassword calls the driver at most once, because each call logs in.
func (o *Op) sendPassword(d bmc.Password, password string) (node.Done, bool) {
	var outcome *node.Done
	unsent, finished := o.Request(func(ctx context.Context, p bmc.Permit) error {
		ctx, cancel := context.WithTimeoutCause(ctx, passwordTime, ErrSilent)
		defer cancel()
		outcome = new(passwordOutcome(d.SetPassword(ctx, o.n, password, p)))
		return nil
	})
	if outcome == nil {
		return unsent, finished
	}
	return *outcome, o.r.Commands.Err() == nil
}

func (o *Op) password(e node.Effect) (node.Done, bool) {
	d, password := o.r.Driver(o.n, "power"), node.Text(e.Step.Args["password"])
	switch {
	case d == nil || d.Password == nil:
		return node.Done{ReadErr: NotBuilt(o.n, "power").Err}, true
	case e.Kind == node.TryPassword:
		return o.tryPassword(d.Password, password)
	default:
		return o.sendPassword(d.Password, password)
	}
}

func passwordOutcome(err error) node.Done {
	if err == nil {
		return node.Done{}
	}
	failure := bmc.LoginUnanswered
	if e, ok := errors.AsType[*bmc.PasswordError](err); ok {
		failure = e.Failure
	}

	switch {
	case failure == bmc.ChangeUnknown:
		return node.Done{Err: err.Error(), Unknown: true}
	case failure == bmc.ChangeRefused && errors.Is(err, bmc.ErrPermit): // that is not the BMC's no, so the phase is repeated
		return node.Done{ReadErr: err.Error()}
	case failure == bmc.ChangeRefused:
		return node.Done{Err: err.Error()}
	default:
		return node.Done{ReadErr: err.Error(), LoginRefused: failure == bmc.LoginRefused, Unknown: failure == bmc.LoginUnanswered}
	}
}
