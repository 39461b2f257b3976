// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package lockout

import (
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/node"
)

// Kind is what a driver knows about the reason for a refusal.
type Kind int

// Kinds of refusals.
const (
	Ordinary   Kind = iota
	Brief           // one request was rejected under a password that had worked, which some BMCs do now and then
	Restarting      // the BMC may be restarting, and refuses good logins meanwhile
)

// Policy holds the pauses after the first refusal of a login and after each further one.
type Policy struct{ BackOff, Rest time.Duration }

// Pause returns how long a login is left alone after so many refusals in a row.
func (p Policy) Pause(times int, kind Kind) time.Duration {
	switch {
	case times >= node.MaxRefusals && kind == Restarting: // Hours would outlast the update that is waited for.
		return bmc.Backoff(p.BackOff, p.Rest, times-1)
	case times >= node.MaxRefusals:
		return p.Rest
	case kind != Ordinary:
		return p.BackOff / 10
	default:
		return p.BackOff
	}
}

// PauseAfter is Pause for a count that may come from a node's record, where a changed login or a trial has made it shorter.
func (p Policy) PauseAfter(r *node.Refusal, kind Kind) time.Duration {
	if r.Until.IsZero() {
		return p.Pause(r.Times, kind)
	}
	return min(p.Pause(r.Times, kind), r.Until.Sub(r.At))
}

// Refuse returns the record of a refusal that follows last, which is nil for the first one.
func (p Policy) Refuse(last *node.Refusal, now time.Time, kind Kind) *node.Refusal {
	times := 1
	if last != nil {
		times += last.Times
	}
	return &node.Refusal{At: now.UTC(), Times: times, Until: now.UTC().Add(p.Pause(times, kind))}
}

// Budget holds the times at which the latest refusals leave node.RefusalWindow, oldest first, in nanoseconds of its user's clock.
// It holds across all logins to one BMC, because that may count the failures of all users together, or by source address.
type Budget [node.MaxRefusals]int64

// Spend counts n refusals at one time.
func (b *Budget) Spend(at int64, n int) {
	for range min(n, node.MaxRefusals) {
		*b = Budget{b[1], at + int64(node.RefusalWindow)}
	}
}

// Merge counts the refusals of another login to the same BMC too.
func (b *Budget) Merge(other Budget) {
	for _, until := range other {
		if until > b[0] {
			b[0] = until
			slices.Sort(b[:])
		}
	}
}

// Spent reports whether one more refusal could lock an account.
func (b *Budget) Spent(now int64) bool { return b[0] > now }

// MayRetry reports whether a user's request may try a refused login before its pause ends, since it may have been fixed on the BMC.
// The conductor's own work, a nil request, may not. Each request gets one attempt, so an operation of many commands causes at most one
// refusal. A read-only request gets none once the budget is spent, because it may come from a polling script.
func (b *Budget) MayRetry(now int64, request, lastRefused any, readOnly bool) bool {
	return request != nil && request != lastRefused && (!readOnly || !b.Spent(now))
}
