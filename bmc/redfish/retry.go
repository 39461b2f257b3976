// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"errors"
	"math"
	"net/http"
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/resource"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/sched/queuetime"
)

// How often a request is sent at most, by its failure. The time for retries may end sooner.
const (
	busyTries   = math.MaxInt
	faultTries  = 10 // a server error may be permanent; Ironic's number
	brokenTries = 4  // no answer, an unknown outcome, or a 401 for a login that was just accepted
	loginTries  = 2  // a failed login may hold a session slot, or count towards a lock-out
)

// The retries of a request whose answer is not worth waiting for.
const (
	hastyTries = 2
	hastyTime  = 2 * defaultPause
)

// hasty returns the machine for requests that the call can do without. A resource that fails for ever would otherwise delay every
// power command and every round of sensors.
func (m *machine) hasty() *machine {
	h := *m
	h.hurries, h.Reader = true, h.reader()
	return &h
}

// busy reports whether the BMC has done nothing and will probably accept the same request soon.
func busy(err error) bool {
	status := resource.Status(err)
	return status == http.StatusServiceUnavailable || status == http.StatusTooManyRequests || errors.Is(err, errIncomplete) ||
		errors.Is(err, engine.ErrOccupied) ||
		resource.Mentions(err, "SYS518", "UnableToModifyDuringSystemPOST", "ServiceTemporarilyUnavailable", "ResourceNotReadyRetry")
}

// triesOf returns how often a request may be sent that fails with err. One that changes something is sent again only if the BMC has
// certainly not acted on it, or if acting twice makes no difference (S12).
func triesOf(r engine.Request, err error) int {
	b, status := engine.Describe(err), resource.Status(err)
	_, broken := errors.AsType[*engine.ConnectionError](err)
	switch {
	case errors.Is(err, bmc.ErrNoSlot): // sessions take many minutes to expire
		return 1
	case busy(err):
		return busyTries
	case b.Unknown && !idempotent(r) || !b.Later:
		return 1
	case engine.AtLogin(err):
		return loginTries
	case broken || b.Unknown || status == http.StatusUnauthorized:
		return brokenTries
	case status >= http.StatusInternalServerError:
		return faultTries
	default:
		return 1
	}
}

// idempotent reports whether a request only sets values, which starts no job on any BMC.
func idempotent(r engine.Request) bool {
	body, _ := r.Body.(object)
	for property := range body {
		if !slices.Contains([]string{"Boot", "SecureBootEnable", "IndicatorLED", "LocationIndicatorActive"}, property) {
			return false
		}
	}
	return r.Method == http.MethodPatch && len(body) > 0
}

// whileBusy repeats requests that only read.
func (m *machine) whileBusy(try func() error) error {
	return m.repeat(func(err error) int { return triesOf(engine.Request{Method: http.MethodGet}, err) }, try)
}

// sendIf is send for a request that may be safe now and harmful a moment later: check is asked before each try.
func (m *machine) sendIf(r engine.Request, check func() error) (answer engine.Response, err error) {
	r.Permit, m.commanded, m.readAt = m.permit, true, time.Time{}
	err = m.repeat(func(err error) int { return triesOf(r, err) }, func() error {
		if err := check(); err != nil {
			return err
		}
		return m.pinned(func() (err error) {
			answer, err = m.client.Do(m.ctx, m.by, r)
			return err
		})
	})
	return answer, err
}

// repeat tries again with growing pauses, as often as most allows for the failure. All requests of a call share Config.Retry: only the
// time of those that fail counts, since a slow BMC may need minutes for the others.
func (m *machine) repeat(most func(error) int, try func() error) error {
	clock := queuetime.Of(m.ctx)
	began, before := clock.Now(), m.retried
	end := began.Add(m.cfg.Retry - before)
	shared, callerReports := bmc.RetryEnd(m.ctx)
	if callerReports && shared.Before(end) {
		end = shared
	}
	var last error
	for tries := 1; ; tries++ {
		err := try()
		if err == nil || most(err) == 1 {
			return err
		}
		if m.ctx.Err() == nil || last == nil || engine.Describe(err).Unknown { // else the deadline has only cut off a retry
			last = err
		}
		pause := max(bmc.Backoff(m.cfg.Pause/3, 2*m.cfg.Pause, tries), resource.RetryAfter(err))
		left := end.Sub(clock.Now())
		hurries := m.hurries && !errors.Is(err, engine.ErrOccupied) // that is not the resource's fault
		if hurries {
			left = min(left, hastyTime-clock.Since(began))
		}
		again := tries < most(err) && (!hurries || tries < hastyTries) && left > 0 && ctxtime.Sleep(m.ctx, min(pause, left))
		m.retried = before + clock.Since(began)
		if !again {
			return &exhausted{last, tries, clock.Since(began), callerReports}
		}
	}
}

// exhausted is the last failure of a request that was repeated.
type exhausted struct {
	error
	tries int
	took  time.Duration
	quiet bool // the caller adds time and count of the whole operation
}

// Error returns the text.
func (e *exhausted) Error() string {
	if e.quiet || e.tries == 1 {
		return e.error.Error()
	}
	return e.error.Error() + "; " + bmc.GaveUp(e.took, e.tries)
}

// Unwrap returns the last failure.
func (e *exhausted) Unwrap() error { return e.error }
