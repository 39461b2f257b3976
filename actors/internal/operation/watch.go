// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"golang.org/x/time/rate"

	"ferrite/bmc"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// Pauses between reads while waiting for a power state (spec power.md section 12): each 1.5 times the last, +-10 %.
const (
	growth = 1.5
	jitter = 0.1
)

// Between those reads, a machine is read after the first pause, or after a part of the time so far if that is longer. A conductor has
// an allowance for such prompt reads, so a large fleet gets hardly more than the backoff.
const (
	promptPart = 12
	promptRate = 500 // in a second
)

// PromptAllowance returns a Runner.Prompt.
func PromptAllowance() *rate.Limiter { return rate.NewLimiter(promptRate, promptRate) }

// earlyReads come before the first regular one, as fractions of its pause: after an eighth and after half a second.
var earlyReads = []float64{0.125, 0.5}

// minResend is the minimum delay before an accepted command is resent: until then the machine may still be switching.
const minResend = 5 * time.Second

// leastRead is how long the last read of a wait may go on after its end, as a multiple of the first pause.
const leastRead = 10

// startupPause is the pause between the reads of a machine that is slow to start, likewise.
const startupPause = 5

var errNeither = errors.New("the BMC answered with a power state that is neither on nor off")

var errGaveWay = errors.New("the BMC had not answered yet when a request needed the node")

// ErrSilent is the cause of a read that has timed out.
var ErrSilent = errors.New("no answer")

// reading is the result of reading a machine's power.
type reading struct {
	state node.PowerState // state from the last reading, "" = none
	err   error           // why the reading gave no state
}

// ask reads the power state before anything is done. A BMC may answer with an error code for some seconds after another change, which
// is no reason to give up.
func (o *Op) ask(d *bmc.Driver, b *budget) (node.PowerState, error) {
	return o.askWithin(o.r.Waits, d, b)
}

// askFirst is ask before a power command. A clean-up is repeated, so once its BMC has been silent for a while, it gives way to a repair.
// Nothing has been sent by then, unless a former owner has (S18).
func (o *Op) askFirst(d *bmc.Driver, e node.Effect, b *budget) (node.PowerState, error) {
	cleansUp := o.n.Intent != nil && o.n.Intent.Cleanup
	if !cleansUp || e.Want != node.PowerOff || e.Again {
		return o.ask(d, b)
	}
	ctx, cancel := context.WithCancel(o.r.Waits)
	defer cancel()
	silentAt := time.Now().Add(leastRead * o.r.FirstRead)
	forget := o.r.GiveWay(o.n, func() {
		if time.Now().After(silentAt) {
			cancel()
		}
	})
	defer forget()
	state, err := o.askWithin(ctx, d, b)
	if err != nil && ctx.Err() != nil {
		err = errGaveWay
	}
	return state, err
}

func (o *Op) askWithin(waits context.Context, d *bmc.Driver, b *budget) (node.PowerState, error) {
	o.look = new(bmc.Look)
	ctx, cancel := b.context(bmc.WithLook(waits, o.look))
	defer cancel()
	reads := *b // they are not tries of the command
	for pause := o.r.FirstRead; ; pause = longer(pause) {
		state, err := d.Power.PowerState(ctx, o.n)
		if err == nil || o.switchesUnread(err) {
			return state, err
		}
		if err = reads.count(err); Transient(err) && d.Caps.Retry > 0 && pause <= b.retryLeft() && ctxtime.Sleep(waits, pause) {
			continue
		}
		if reads.tries > 1 || b.retryLeft() == 0 {
			err = fmt.Errorf("%w%s", err, reads.gaveUp())
		}
		return state, err
	}
}

// await polls until the machine reaches the target of an accepted command. Only reading a different state at the end counts as
// failure. A machine that has not changed half-way gets the command again: for some seconds after "off", some BMCs accept "on" and do
// nothing. again nil = the command cannot be repeated.
func (o *Op) await(d *bmc.Driver, e node.Effect, again func(left time.Duration) (finished bool)) (node.Done, bool) {
	began, span := o.clock.Now(), e.Timeout
	if again != nil {
		span = min(max(span/2, minResend), e.Timeout)
	}
	s, ok := o.watch(d, e.Want, span, e.Timeout)
	left := e.Timeout - o.clock.Since(began)
	ignored := ok && s.state != e.Want && s.state != node.PowerUnknown
	if ignored && again != nil && left > 0 {
		if !again(left) {
			return node.Done{}, false
		}
		left = max(e.Timeout-o.clock.Since(began), 0)
		s, ok = o.watch(d, e.Want, left, left)
	}
	if ok && s.state == node.PoweringOn && e.Startup > e.Timeout {
		e.Timeout = e.Startup
		s, ok = o.watchStartup(d, began.Add(e.Startup+o.clock.Waited()))
	}
	waited, limit := o.clock.Since(began).Round(time.Second), e.Timeout.Round(time.Second)
	switch {
	case !ok:
		return node.Done{}, false
	case s.state == e.Want:
		return node.Done{State: s.state}, true
	case s.state == node.PowerUnknown:
		text := fmt.Sprintf("the BMC accepted the command, but has not reported after %s of waiting (limit %s) whether the machine has reached %s: %v",
			waited, limit, e.Want, s.err)
		return node.Done{Taken: true, Err: text, LoginRefused: errors.Is(s.err, bmc.ErrLogin), Refused: bmc.RefusalIn(s.err)}, true
	case s.state == node.PoweringOn && e.Want == node.PowerOn:
		return node.Done{Taken: true, State: s.state, Err: fmt.Sprintf("Failed to set node power state to %s. After %s of waiting (limit %s) it is still %q. "+
			"If its BMC says so throughout the start, raise power_state_change_timeout.", e.Want, waited, limit, s.state)}, true
	default:
		return node.Done{Taken: true, State: s.state, Err: fmt.Sprintf("Failed to set node power state to %s. After %s of waiting (limit %s) it is still %q.",
			e.Want, waited, limit, s.state)}, true
	}
}

// watchStartup polls a machine that is powering on, until its BMC shows another state or a request ends the wait.
// false = shutdown came first.
func (o *Op) watchStartup(d *bmc.Driver, end time.Time) (reading, bool) {
	ctx, stop := o.untilOverruled()
	defer stop()

	s := reading{state: node.PoweringOn}
	for (s.state == node.PoweringOn || s.err != nil) && time.Now().Before(end) {
		var next reading
		select {
		case <-time.After(min(startupPause*o.r.FirstRead, time.Until(end))):
			next.readWithin(ctx, o, d, time.Until(end)+leastRead*o.r.FirstRead)
		case <-ctx.Done():
		}
		if ctx.Err() != nil {
			break
		}
		s = next
	}
	return s, o.r.Waits.Err() == nil
}

// watch polls a machine's power with backoff until it is as wanted. It gives up after span, or after most while the BMC reports no
// state; span is not longer than most. Both are real time, however slowly the BMC answers. Early reads come first and suffice
// for many machines. false = shutdown came first.
func (o *Op) watch(d *bmc.Driver, want node.PowerState, span, most time.Duration) (s reading, ok bool) {
	pause, began := o.r.FirstRead, o.clock.Now()
	for _, part := range earlyReads {
		if !o.r.Sleep(time.Duration(float64(pause)*part) - o.clock.Since(began)) {
			return s, false
		}
		limit := pause - o.clock.Since(began)
		if d.Caps.Reliable { // a request that is given up costs its connection, and the BMC works on it all the same
			limit = leastRead * pause
		}
		if s.read(o, d, limit); s.state == want {
			return s, true
		}
		if d.Caps.Reliable && o.clock.Since(began) > pause {
			break
		}
	}
	if s.err == nil && o.clock.Since(began) >= span {
		return s, true
	}
	most = min(most, endless)
	limit := func() time.Duration {
		if s.err != nil {
			return most
		}
		return span
	}
	var asked time.Duration
	for due := pause; ; {
		next := due
		prompt := asked + max(o.r.FirstRead, asked/promptPart)
		isExtra := prompt < min(due, limit()) && o.mayReadPromptly(s)
		if isExtra {
			next = prompt
		}
		if !o.r.Sleep(min(next, limit()) - o.clock.Since(began)) {
			return s, false
		}
		asked = o.clock.Since(began)
		if s.read(o, d, max(most+leastRead*o.r.FirstRead-asked, o.r.FirstRead)); s.state == want {
			return s, true
		}
		if o.r.Waits.Err() != nil {
			return s, false
		}
		if asked >= limit() || o.clock.Since(began) >= most {
			return s, true
		}
		if !isExtra {
			pause = longer(pause)
			due = o.clock.Since(began) + pause
		}
	}
}

// mayReadPromptly takes a reading off the allowance. A BMC that fails gets none, nor does one at which other machines wait in line.
func (o *Op) mayReadPromptly(last reading) bool {
	isIdle := last.err == nil && o.clock.Waited() == 0
	return isIdle && o.r.Prompt != nil && o.r.Prompt.Allow()
}

// read asks for the power state, and waits for limit at most. A BMC that answers with an error, or not at all, yields no state.
func (s *reading) read(o *Op, d *bmc.Driver, limit time.Duration) {
	s.readWithin(o.r.Waits, o, d, limit)
}

func (s *reading) readWithin(ctx context.Context, o *Op, d *bmc.Driver, limit time.Duration) {
	o.look = nil // this reading outdates it
	ctx, cancel := o.clock.WithTimeout(ctx, limit, ErrSilent)
	defer cancel()
	if s.state, s.err = d.Power.PowerState(ctx, o.n); s.err == nil && s.state == node.PowerError {
		s.err = errNeither
	}
	switch {
	case s.err != nil:
		s.state = node.PowerUnknown
	case s.state == node.PartlyOn: // a broken outlet is a problem of the machine, and fails no operation
		s.state = node.PowerOn
	}
}

// longer returns the next pause of the backoff.
func longer(pause time.Duration) time.Duration {
	return time.Duration(float64(pause) * growth * (1 - jitter + 2*jitter*rand.Float64())) // spreads load
}
