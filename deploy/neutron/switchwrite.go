// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"ferrite/bmc"
	"ferrite/internal/openstack"
	"ferrite/internal/sched/ctxtime"
)

// switchWriter sends the writes of one step that make Neutron configure a switch. Neutron stores such a write, configures the
// switch, and answers last. It goes on when its caller has gone, so only an answer or time shows that the switch is done.
type switchWriter struct {
	service *openstack.Service
	timeout time.Duration   // neutron.switch_timeout
	step    context.Context // it outlives the rounds of a brief step: a write is awaited to its end
	waits   bool            // after a lost answer the step waits and goes on, if it has the time

	settles time.Time     // a write whose answer was lost may be under way until then
	spent   time.Duration // on writes and waiting, in this round
}

// unsettled returns for how long a write may still be under way.
func (w *switchWriter) unsettled() time.Duration { return max(time.Until(w.settles), 0) }

// do is Service.Do, except that no try overtakes an earlier one.
func (w *switchWriter) do(ctx context.Context, call openstack.Call, out any) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("there was no time left to send %s to Neutron: %w", call, err)
	}
	var sent time.Time
	permitted := call.Before
	call.Once, call.Patience, call.Before = true, w.timeout, func(ctx context.Context) (err error) {
		if err = permitted(ctx); err == nil {
			sent = time.Now()
		}
		return err
	}
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		sent = time.Time{}
		err := w.service.Do(w.step, call, out)
		switch {
		case !sent.IsZero() && mayGoOn(err):
			w.settles = sent.Add(w.timeout)
			if !w.waitOut() {
				return fmt.Errorf("%w (the switch may still be working on that request: see Neutron's log, and neutron.switch_timeout)", err)
			}
			w.spent += time.Since(sent)
		case openstack.Temporary(err):
			if !ctxtime.Sleep(ctx, pause) {
				return err
			}
		default:
			if !sent.IsZero() {
				w.spent += time.Since(sent)
			}
			return err
		}
	}
}

// waitOut waits until no write can be under way, and reports whether the step can go on then.
func (w *switchWriter) waitOut() bool {
	end, limited := w.step.Deadline()
	if !w.waits || limited && !w.settles.Before(end) {
		return false
	}
	return ctxtime.Sleep(w.step, w.unsettled()) && w.step.Err() == nil
}

// mayGoOn reports whether a write that has failed may still reach the switch. Of the answers from 500 up, only Neutron's own 503 says
// that it does not: a proxy gives up on a request that goes on, and Neutron answers 500 when it has given up on a slow switch.
func mayGoOn(err error) bool {
	e, ok := errors.AsType[*openstack.Error](err)
	if !ok || !openstack.Temporary(err) {
		return false
	}
	if failed, ok := errors.AsType[*net.OpError](err); ok && failed.Op == "dial" {
		return false
	}
	turnedAway := e.Status == http.StatusTooManyRequests || e.Status == http.StatusServiceUnavailable && e.Type != ""
	return !turnedAway
}

// briefly runs a step in rounds of bmc.BriefStep. It gets another round only if the switch has used up the last one. A step is a goal, so
// the next round goes on from what it reads.
func (w *switchWriter) briefly(step func(context.Context) error) error {
	for {
		w.spent = 0
		round, cancel := context.WithTimeout(w.step, bmc.BriefStep)
		err := step(round)
		usedUp := round.Err() != nil && w.spent > bmc.BriefStep/2
		cancel()
		mayContinue := w.step.Err() == nil && w.unsettled() == 0
		if err == nil || !usedUp || !mayContinue {
			return err
		}
	}
}

// reachesSwitch reports whether a write names a switch port, or is to a port that does. A switch driver acts on every write to a bound
// port that is not ACTIVE, whatever the write changes.
func reachesSwitch(read *port, body attrs) bool {
	profile, _ := body[keyProfile].(attrs)
	return hasLinks(profile) || read != nil && read.Host != "" && hasLinks(read.Profile)
}

func hasLinks(profile attrs) bool {
	links, _ := profile[keyLinks].([]any)
	for _, link := range links {
		if fields, _ := link.(attrs); len(fields) > 0 {
			return true
		}
	}
	return false
}
