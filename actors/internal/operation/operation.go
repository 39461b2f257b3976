// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"ferrite/actors/internal/failpoint"
	"ferrite/actors/internal/latency"
	"ferrite/actors/internal/permit"
	"ferrite/bmc"
	"ferrite/internal/sched/queuetime"
	"ferrite/node"
	"ferrite/node/gate"
)

// mostLost is for how many permits in a row an unanswered command is resent at most.
const mostLost = 6

// logStall is the shortest wait for the log that counts as an outage when the deadline has ended it.
const logStall = time.Second

// permitPause is the pause before a command is tried under a new permit.
const permitPause = 100 * time.Millisecond

// untimed is the kind of work that is not one request to a BMC.
const untimed latency.Op = -1

// Runner holds what the operations of one conductor share.
type Runner struct {
	Waits     context.Context // ends when a shutdown begins, and with it all waiting
	Commands  context.Context // ends when commands in flight are cancelled too
	Permits   *permit.Issuer
	Driver    func(n *node.Node, kind string) *bmc.Driver // nil = that interface has none
	Skills    node.Drivers
	Latency   *latency.Table
	Logger    *slog.Logger
	FirstRead time.Duration // the pause before the first regular read after a power command
	Prompt    *rate.Limiter // of the reads between the regular ones; nil = there are none

	// HasPeers reports whether other conductors run; nil = none does.
	HasPeers func() bool

	// Holders returns the other nodes that have one of some values on record.
	Holders func(*node.Node, ...node.Identity) []*node.Node

	// Identify asks a node's BMC for its machine, and returns when the rules have judged the answer.
	Identify func(context.Context, *node.Node) (node.Identity, error)

	// AwaitRepeat waits until a power-on of the power sync may be sent again (P10).
	AwaitRepeat func(context.Context, *node.Node) error

	// GiveWay has cancel called for a request that should not wait for the node's operation, until stop is called.
	GiveWay func(n *node.Node, cancel context.CancelFunc) (stop func())
}

// Sleep waits, and returns false if a shutdown came first.
func (r *Runner) Sleep(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-r.Waits.Done():
		return false
	}
}

// Op acts on one node's BMC, for the operation that is open in its record.
type Op struct {
	r     *Runner
	n     *node.Node
	acts  gate.Acts
	admit Admit
	clock *queuetime.Clock // nil = the node's driver has no queue

	passedAt atomic.Pointer[time.Duration] // clock.Waited when the gate was asked; nil = the command has begun

	look *bmc.Look // of ask, and of the command that follows it at once; nil = none

	turnUsed    bool // P10: of the turn in which a forced power-on was begun
	metShutdown bool // followShutdown has run, which it does only once
	copies      copies
}

// Admit asks the gate about the next command, with fresh records. An error that wraps bmc.ErrPermit says that there are none yet.
type Admit func(ctx context.Context) (gate.Pass, error)

// On returns the Op of a committed record. Its commands need a pass for acts.
func (r *Runner) On(n *node.Node, acts gate.Acts, admit Admit) *Op {
	return &Op{r: r, n: n, acts: acts, admit: admit, clock: Clock(r.Driver(n, "power"), queuetime.Longest)}
}

// Until makes the end of ctx, which derives from Runner.Waits, count like a shutdown.
func (o *Op) Until(ctx context.Context) *Op {
	r := *o.r
	r.Waits = ctx
	o.r = &r
	return o
}

// Clock returns the clock for work that may wait in a driver's queue for some time, or nil if it has no queue.
func Clock(d *bmc.Driver, most time.Duration) *queuetime.Clock {
	if d == nil || !d.Caps.Queues {
		return nil
	}
	return queuetime.New(most)
}

// Perform carries out an effect on the BMC.
func (o *Op) Perform(e node.Effect) (done node.Done, finished bool) {
	switch e.Kind {
	case node.DrivePower:
		return o.SwitchPower(&e)
	case node.Verify:
		return o.verify()
	case node.AwaitOff:
		return o.awaitOff(e)
	case node.SetBoot:
		return o.setBootDevice(e)
	case node.CallPassthru:
		return o.passthru(e)
	case node.SendNMI:
		d := o.r.Driver(o.n, "power")
		if d == nil || d.Power == nil {
			return NotBuilt(o.n, "power"), true
		}
		return o.change(latency.NMI, o.newBudget(d, d.Caps.Finish), o.setPower(d, bmc.NMI))
	case node.ResetBMC, node.SendRaw, node.Light, node.ClearLog:
		return o.manage(e)
	case node.TryPassword, node.SendPassword:
		return o.password(e)
	case node.InsertMedia, node.EjectMedia, node.SwitchIndicator, node.SwitchBootMode, node.SwitchSecureBoot:
		return o.configure(e)
	default:
		return node.Done{Err: fmt.Sprintf("no way to do effect %q", e.Kind)}, true
	}
}

// Request runs a BMC request that keeps a deadline of its own, such as the opening of a console, under a permit.
func (o *Op) Request(work func(context.Context, bmc.Permit) error) (done node.Done, finished bool) {
	return o.send(latency.Other, o.unlimited(), work)
}

// Step is Request for a step of a flow, whose time does not count as a BMC's.
func (o *Op) Step(work func(context.Context, bmc.Permit) error) (done node.Done, finished bool) {
	return o.send(untimed, o.unlimited(), work)
}

// NotBuilt is the outcome of a command for an interface that no driver serves (any more).
func NotBuilt(n *node.Node, kind string) node.Done {
	return node.Done{Err: fmt.Sprintf("%s interface %q is not built yet", kind, n.Interfaces[kind]), Cause: node.Unsupported}
}

// Unsupported is Ironic's refusal of a feature that the node's driver lacks.
func Unsupported(op string, n *node.Node, feature string) error {
	return &node.Error{Op: op, Node: n.UUID, Kind: node.Unsupported, Text: fmt.Sprintf("Driver %s does not support %s (disabled or not implemented).", n.Driver, feature)}
}

// mutation sends a command that changes something.
type mutation func(ctx context.Context, p bmc.Permit) error

// change runs an operation that consists of one call of a driver.
func (o *Op) change(op latency.Op, b *budget, command mutation) (node.Done, bool) {
	done, finished := o.send(op, b, command)
	if done.Err != "" && (b.tries > 1 || b.retryLeft() == 0) {
		done.Err += b.gaveUp()
	}
	return done, finished
}

// send runs one mutating command under a permit and within a budget; an expired permit is renewed, which buys no time (S9). A command
// of class once that may have been sent is not sent again, whatever became of its permit (S12). A power command that may have been
// carried out returns to the caller, which reads the state first.
func (o *Op) send(op latency.Op, b *budget, command mutation) (node.Done, bool) {
	if b.turn != nil {
		began := time.Now()
		if b.turn(o.r.Waits, o.n) != nil {
			return node.Done{}, false
		}
		b.refund(time.Since(began))
	}
	var pass gate.Pass
	for lost := 0; ; {
		stalled, err := o.try(op, b, &pass, command)
		if err == nil {
			return node.Done{}, true
		}
		var cause *bmc.Error
		unknown := errors.As(err, &cause) && cause.Unknown
		if o.r.Commands.Err() != nil || o.r.Waits.Err() != nil && !unknown {
			return node.Done{}, false
		}
		if stalled >= logStall || b.left() > 0 {
			b.refund(stalled)
		}
		reported := b.count(err)
		if !errors.Is(err, bmc.ErrPermit) || unknown && o.n.Intent.AtMostOnce() {
			done := node.Done{Err: reported.Error(), Unknown: unknown || lost > 0 && Transient(err), LoginRefused: errors.Is(err, bmc.ErrLogin)}
			done.OtherWay, done.Refused = errors.Is(err, bmc.ErrOtherWay), bmc.RefusalIn(err)
			if r, ok := errors.AsType[*node.Error](err); ok && cause == nil {
				done.Cause = r.Kind
			}
			return done, true
		}
		if !o.r.Permits.Current(o.n) {
			return node.Done{}, false // the new owner resumes from the intent
		}
		if unknown {
			if lost++; lost == mostLost || b.retryLeft() == 0 || op != latency.Boot && op != latency.Other && op != untimed {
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
		if !o.r.Sleep(permitPause) {
			return node.Done{}, false
		}
		if stalled > 0 {
			b.refund(permitPause)
		}
	}
}

// try takes a permit and calls the driver. stalled is how long it has waited for the log in vain. A command that has got its pass keeps
// it, because the driver may be half done when a permit ends (S9).
func (o *Op) try(op latency.Op, b *budget, pass *gate.Pass, command mutation) (stalled time.Duration, err error) {
	began := time.Now()
	if !pass.Covers(o.n.UUID, o.acts) {
		o.passedAt.Store(new(o.clock.Waited()))
		if err = o.r.Permits.Renew(o.r.Waits, o.n); err != nil { // G1: that may take long, so the gate is asked afterwards
			return time.Since(began), err
		}
		*pass, err = o.admit(o.r.Waits)
		if err != nil {
			return time.Since(began), err
		}
	}
	p, err := o.r.Permits.Take(o.r.Waits, o.n, o.acts, *pass)
	if err != nil {
		return time.Since(began), err
	}
	b.refund(time.Since(began))
	failpoint.Reach("before-send", o.n.UUID)
	ctx, cancel := b.context(o.r.Commands)
	defer cancel()
	began = o.clock.Now()
	if err = command(ctx, queuedPermit{p, o}); op != untimed && !errors.Is(err, bmc.ErrPermit) {
		o.r.Latency.For(o.n).Observe(op, err, o.clock.Since(began))
	}
	b.refund(p.Waited())
	return p.Stalled(), err
}

// queuedPermit asks the gate again if the driver has waited in its queue before the command's first change (G1).
type queuedPermit struct {
	*permit.Permit
	o *Op
}

// OK implements bmc.Permit.
func (p queuedPermit) OK(ctx context.Context) error {
	if err := p.Permit.OK(ctx); err != nil {
		return err
	}
	if before := p.o.passedAt.Load(); before != nil && p.o.clock.Waited() > *before {
		if _, err := p.o.admit(ctx); err != nil {
			return err
		}
	}
	p.o.passedAt.Store(nil)
	return nil
}
