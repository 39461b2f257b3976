// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/actors/internal/operation"
	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/gate"
)

// Lines holds the serial lines of this conductor's consoles. Only Open blocks.
type Lines interface {
	// Track announces a wanted console. A change of claim closes its line.
	Track(n *node.Node, claim string)
	// Due reports whether the line should be opened now.
	Due(uuid string) bool
	Open(ctx context.Context, n *node.Node, serial bmc.Serial, p bmc.Permit) error
	Release(uuid string)
}

// consoleState is what an actor knows of its console besides the record, which says whether the console is wanted and enabled.
type consoleState struct {
	hasLine bool // Lines tracks it
	backoff restoreBackoff

	awaited *restoreTurn // nil = the line waits for no turn
	endTurn func()       // ends the turn that it took last; nil = it has taken none
	gaveWay bool         // the last attempt ended for a request, so another one follows

	// These are shared with the goroutine of beforeRestore.
	preparing   atomic.Bool // that goroutine runs
	restoreOwed atomic.Bool // the console is restored as soon as no operation is open
}

// restoring reports whether a restore is to come. beforeRestore writes the last two in the opposite order.
func (s *consoleState) restoring() bool {
	return s.awaited != nil || s.gaveWay || s.preparing.Load() || s.restoreOwed.Load()
}

// restoreBackoff spaces the attempts to restore a console that has no line.
type restoreBackoff struct {
	reviews uint8 // since the last attempt
	tries   uint8
}

// due counts a review, and reports whether it makes an attempt. The first one does, then every second, every fourth ... every 64th.
func (b *restoreBackoff) due() bool {
	b.reviews++
	if b.reviews < 1<<b.tries {
		return false
	}
	b.reviews = 0
	b.tries = min(b.tries+1, 6)
	return true
}

// An attempt to open a line locks its node, so it is bounded.
const (
	lineTimeout      = 30 * time.Second
	lineRetryTimeout = 15 * time.Second
)

// giveWayTime is the least time that a request waits for a restore to give way, which takes one commit.
const giveWayTime = 3 * time.Second

// serial returns what opens a node's line; nil = its console has none.
func (f *Fleet) serial(n *node.Node) bmc.Serial {
	if d := f.driver(n, "console"); d != nil && f.cfg.Lines != nil {
		return d.Serial
	}
	return nil
}

// lineDue makes an actor run tendLine.
type lineDue struct{}

// WakeLine makes a node's actor check whether its line is due.
func (f *Fleet) WakeLine(uuid string) { f.post(uuid, nil, &lineDue{}) }

// trackLine keeps Lines in step with the actor's record.
func (a *nodeActor) trackLine() {
	n, had := a.n, a.console.hasLine
	a.console.hasLine = n != nil && (n.ConsoleWanted || n.ConsoleEnabled) && a.f.serial(n) != nil
	if a.console.hasLine {
		a.f.cfg.Lines.Track(n, fmt.Sprintln(n.Owner.Epoch, n.Interfaces["console"], a.f.skills.Endpoint(n)+a.f.skills.Behind(n)))
	} else if had {
		a.console.awaited = nil
		a.console.gaveWay = false
		a.console.restoreOwed.Store(false)
		a.f.cfg.Lines.Release(a.uuid)
	}
}

// noteClaim runs before the actor takes the record n. A claim for any other purpose than the console hides that the console is lost,
// so the actor remembers that. For a console with a line, Lines does (N4).
func (a *nodeActor) noteClaim(n *node.Node) {
	if a.n == nil || !a.n.ConsoleEnabled || a.f.serial(n) != nil {
		return
	}

	self := a.f.cfg.Self.Incarnation
	switch {
	case n.Intent != nil && n.Intent.Verb == node.VerbConsole:
		a.console.restoreOwed.Store(false)
	case a.n.Owner.Incarnation != self && n.Owner.Incarnation == self:
		a.console.restoreOwed.Store(true)
	}
}

// restoreAfterClaim restores such a console once no operation is open.
func (a *nodeActor) restoreAfterClaim(c actor.Context) {
	if a.console.hasLine || !a.console.restoreOwed.Load() || !a.inCharge() {
		return
	}

	n := a.n
	busy := n.Intent != nil || a.commit != nil || a.requests.reading != nil
	if busy || n.Quarantined != "" || a.f.running.draining.Load() {
		return
	}

	a.console.restoreOwed.Store(false)
	if a.f.skills.Serves(n, "console") && a.f.live.Load().Policy.Off(n, "console") == "" {
		a.handle(c, &outcome{msg: node.RestoreLine{}})
	}
}

// tendLine restores a line that is not open (N4).
func (a *nodeActor) tendLine() {
	switch n := a.n; {
	case !a.console.hasLine || n == nil || a.commit != nil:
	case a.restoresLine() && len(a.requests.parked) > 0: // a slow or dead line must not keep users from the node
		a.f.endWait(n)
	case a.lineMustWait():
	case n.Intent != nil:
		running := n.Intent.Verb != node.VerbConsole && n.Intent.Released == nil && a.effect == under(n)
		yields := a.console.gaveWay && n.Intent.IsPowerAction() // at a slow BMC, its command would wait for the line
		if running && !yields && a.f.cfg.Lines.Due(a.uuid) {
			a.openLineEarly(n)
		}
	case a.console.awaited != nil:
	case a.console.restoreOwed.Load() && a.f.cfg.Wanted(n):
		a.awaitTurn()
	case !a.f.cfg.Lines.Due(a.uuid) || !a.f.cfg.Wanted(n):
	case n.ConsoleError != "":
		a.beforeRestore(func() bool { return a.f.probeForLine(n) })
	default:
		a.awaitTurn()
	}
}

// restoresLine reports whether the node is locked by an attempt to restore its line.
func (a *nodeActor) restoresLine() bool { return a.console.hasLine && a.n.RestoresConsole() }

// lineMustWait reports whether no attempt to open the line may begin now.
func (a *nodeActor) lineMustWait() bool {
	barred := a.n.Quarantined != "" || a.guest || a.f.running.draining.Load()
	asksBMC := a.requests.reading != nil || a.console.preparing.Load()
	tooEarly := a.fence.left() > 0 || a.n.ChangesPassword() // S11, S26
	return barred || asksBMC || tooEarly
}

// beforeRestore runs work outside the actor. If it returns true, the line is restored as soon as the node is idle.
func (a *nodeActor) beforeRestore(work func() bool) {
	f, uuid := a.f, a.uuid
	if !f.running.begin() {
		return
	}
	a.console.preparing.Store(true)
	go func() {
		defer f.running.end()
		defer func() {
			a.console.preparing.Store(false)
			f.WakeLine(uuid)
		}()
		defer f.catch(new(error), "panic while restoring a console", "node", uuid)
		a.console.restoreOwed.Store(work())
	}()
}

// openLineEarly opens the line under the permit of the operation under way, which may last minutes and is what viewers want to see.
// The record and the notifications follow later.
func (a *nodeActor) openLineEarly(n *node.Node) {
	a.beforeRestore(func() bool {
		a.f.switchConsole(n, node.Effect{Kind: node.SwitchConsole, On: true, Acts: gate.Reads})
		return true
	})
}

// probeForLine reports whether the BMC answers a read, which needs no commit. Without this check, the commits of retries would
// void the failed readings of the power sync (P3), and a dead BMC would not be reported.
func (f *Fleet) probeForLine(n *node.Node) bool {
	d := f.driver(n, "power")
	if d == nil || d.Power == nil {
		return true
	}
	ctx, cancel := context.WithTimeoutCause(f.ctx, lineRetryTimeout, operation.ErrSilent)
	defer cancel()
	if _, err := d.Power.PowerState(ctx, n); err != nil && !operation.Transient(err) {
		_ = f.cfg.Lines.Open(f.ctx, n, refusedLine(err.Error()), nil) // the back-off grows
		return false
	}
	return true
}

// switchConsole starts or stops a console (S14). The line of a stopped console closes when the outcome is committed.
func (f *Fleet) switchConsole(n *node.Node, e node.Effect) (node.Done, bool) {
	d := f.driver(n, "console")
	if d == nil || d.Console == nil {
		return operation.NotBuilt(n, "console"), true
	}
	if !e.On {
		return f.operate(n, e).Request(func(ctx context.Context, p bmc.Permit) error { return d.Console.StopConsole(ctx, n, p) })
	}
	done, finished := f.operate(n, e).Request(func(ctx context.Context, p bmc.Permit) error { return d.Console.StartConsole(ctx, n, p) })
	if !finished || f.serial(n) == nil {
		return done, finished
	}
	if done.Err != "" {
		_ = f.cfg.Lines.Open(f.ctx, n, refusedLine(done.Err), nil) // viewers see the reason, and the back-off grows
		return done, true
	}
	return f.openLine(n, e, d.Serial)
}

// refusedLine is the line of a console that did not start.
type refusedLine string

// OpenLine implements bmc.Serial.
func (why refusedLine) OpenLine(context.Context, *node.Node, bmc.Permit, bmc.LineSink, bool) (bmc.Line, error) {
	return nil, errors.New(string(why))
}

func (f *Fleet) openLine(n *node.Node, e node.Effect, serial bmc.Serial) (node.Done, bool) {
	timeout := lineTimeout
	if n.RetriesLine() {
		timeout = lineRetryTimeout
	}
	ctx, cancel := context.WithTimeoutCause(f.ctx, timeout, errors.New("the BMC does not answer"))
	defer cancel()
	if n.RestoresConsole() {
		stop := f.giveWay(n, cancel)
		defer stop()
	}
	done, finished := f.operate(n, e).Request(func(_ context.Context, p bmc.Permit) error { return f.cfg.Lines.Open(ctx, n, serial, p) })
	if done.Err != "" && errors.Is(ctx.Err(), context.Canceled) {
		done.Cause = node.Locked
	}
	return done, finished
}
