// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/actors/internal/latency"
	"ferrite/bmc"
	"ferrite/node"
)

// mostLost is for how many permits in a row an unanswered command is resent at most.
const mostLost = 6

// logStall is the shortest wait for the log that counts as an outage when the deadline has ended it.
const logStall = time.Second

// mutation sends a command that changes something.
type mutation func(ctx context.Context, p bmc.Permit) error

// mutate runs work under a permit that keeps a deadline of its own: a step, or the opening of a console.
func (f *Fleet) mutate(self *actor.PID, n *node.Node, op latency.Op, work func(bmc.Permit) error) (node.Done, bool) {
	return f.send(self, n, op, unlimited(), func(_ context.Context, p bmc.Permit) error { return work(p) })
}

// change runs an operation that consists of one call of a driver.
func (f *Fleet) change(self *actor.PID, n *node.Node, op latency.Op, b *budget, command mutation) (node.Done, bool) {
	done, finished := f.send(self, n, op, b, command)
	if done.Err != "" && (b.tries > 1 || b.retryLeft() == 0) {
		done.Err += b.gaveUp()
	}
	return done, finished
}

// send runs one mutating command under a permit and within a budget; an expired permit is renewed, which buys no time (S9). A command
// of class once that may have been sent is not sent again, whatever became of its permit (S12). A power command that may have been
// carried out returns to the caller, which reads the state first.
func (f *Fleet) send(self *actor.PID, n *node.Node, op latency.Op, b *budget, command mutation) (node.Done, bool) {
	for lost := 0; ; {
		stalled, err := f.try(self, n, op, b, command)
		if err == nil {
			return node.Done{}, true
		}
		var cause *bmc.Error
		unknown := errors.As(err, &cause) && cause.Unknown
		if f.cmd.Err() != nil || f.ctx.Err() != nil && !unknown {
			return node.Done{}, false
		}
		if stalled >= logStall || b.left() > 0 {
			b.refund(stalled)
		}
		reported := b.count(err)
		if !errors.Is(err, bmc.ErrPermit) || unknown && n.Intent.AtMostOnce() {
			done := node.Done{Err: reported.Error(), Unknown: unknown || lost > 0 && passes(err)}
			if r, ok := errors.AsType[*node.Error](err); ok && cause == nil {
				done.Cause = r.Kind
			}
			return done, true
		}
		if !f.stillOurs(n) {
			return node.Done{}, false // the new owner resumes from the intent
		}
		if unknown {
			if lost++; lost == mostLost || b.retryLeft() == 0 || op != opBoot && op != opOther && op != opStep {
				silent := *cause
				silent.Err = errors.New("no answer to the command; whether it was carried out is unknown")
				b.last = &silent
				return node.Done{Err: silent.Error(), Unknown: true}, true
			}
		}
		if b.left() == 0 {
			if errors.Is(reported, bmc.ErrPermit) {
				reported = errOutOfTime
			}
			return node.Done{Err: reported.Error(), Unknown: lost > 0}, true
		}
		if !f.sleep(retryFirst) {
			return node.Done{}, false
		}
		if stalled > 0 {
			b.refund(retryFirst)
		}
	}
}

// try takes a permit and calls the driver. stalled is how long it has waited for the log in vain.
func (f *Fleet) try(self *actor.PID, n *node.Node, op latency.Op, b *budget, command mutation) (stalled time.Duration, err error) {
	began := time.Now()
	p, err := f.permit(f.ctx, self, n)
	if err != nil {
		return time.Since(began), err
	}
	b.refund(time.Since(began))
	failpoint("before-send", n.UUID)
	ctx, cancel := b.context(f.cmd)
	defer cancel()
	began = time.Now()
	if err = command(ctx, p); op != opStep && !errors.Is(err, bmc.ErrPermit) {
		f.times.For(n).Observe(op, err, time.Since(began))
	}
	return time.Duration(p.stalled.Load()), err
}

// stillOurs reports whether the operation is still under way here, as far as the replica knows.
func (f *Fleet) stillOurs(n *node.Node) bool {
	cur, ok := f.cfg.Store.Node(n.UUID)
	return ok && cur.Intent != nil && cur.Intent.ID == n.Intent.ID && cur.Owner == n.Owner
}

const (
	opBoot  = latency.Boot
	opOther = latency.Other
	opStep  = latency.Op(-1) // a step of a flow is not a request to a BMC
)

var ops = map[bmc.Action]latency.Op{
	bmc.On: latency.On, bmc.Off: latency.Off, bmc.SoftOff: latency.SoftOff, bmc.Reset: latency.Reset, bmc.SoftReset: latency.Reset, bmc.NMI: latency.NMI,
}

func opOf(a bmc.Action) latency.Op { return ops[a] }

// denied reports whether a BMC has refused the login.
func denied(err error) bool {
	b, ok := errors.AsType[*bmc.Error](err)
	return ok && b.Auth
}
