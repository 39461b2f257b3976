// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"time"
)

// Many BMCs lock an account at the third refused login. So Ferrite stops at MaxRefusals in a row, for at least RefusalWindow (S28).
const (
	MaxRefusals   = 2
	RefusalWindow = time.Hour
)

// Refusal counts the logins that a BMC has refused for an account, with any password, since it has accepted one. It is in the node's
// record, so that every login knows of it, also in the next process. It is never written to; make a new one.
type Refusal struct {
	At    time.Time // of the last one, by the wall clock of the conductor that was refused
	Times int       // in a row
	Until time.Time `json:",omitzero"` // when the conductor's own work may log in again; zero = the driver has not said

	OfOther bool `json:"ByChange,omitzero"` // the last one was for another password than the stored one
}

// OfStored reports whether the stored password was refused last. r may be nil.
func (r *Refusal) OfStored() bool { return r != nil && !r.OfOther }

// Follows reports whether the count is later than another, which may be nil.
func (r *Refusal) Follows(other *Refusal) bool {
	return other == nil || r.At.After(other.At) || r.At.Equal(other.At) && r.Times > other.Times
}

// Add returns the count after a refusal in a trial or a change of the password. r may be nil.
func (r *Refusal) Add(now time.Time, ofOther bool) *Refusal {
	next := &Refusal{At: now, Times: 1, Until: now, OfOther: ofOther}
	if r != nil {
		next.Times += r.Times
	}
	if next.Times >= MaxRefusals {
		next.Until = now.Add(RefusalWindow)
	}
	return next
}

// Lifted returns the count for a changed password, which gets one try at once. r may be nil.
func (r *Refusal) Lifted() *Refusal {
	if r == nil {
		return nil
	}
	return &Refusal{At: r.At, Times: r.Times, Until: r.At, OfOther: true}
}

// NextTry returns from when another refusal is no longer expected to lock the account. r may be nil.
func (r *Refusal) NextTry() time.Time {
	if r == nil || r.Times < MaxRefusals {
		return time.Time{}
	}
	end := r.At.Add(RefusalWindow)
	if !r.Until.IsZero() && r.Until.Before(end) {
		return r.Until
	}
	return end
}

// Spent reports whether one more refusal could lock the account. r may be nil.
func (r *Refusal) Spent(now time.Time) bool { return now.Before(r.NextTry()) }

// AccountRefusals returns Refused with the recent refusals of the console over SSH. Those are stored apart, because they may only mean
// that the account must not use SSH, which no reading disproves.
func (n *Node) AccountRefusals(now time.Time) *Refusal {
	count := n.Refused
	if n.SSH == nil || n.SSH.Refused == nil || now.Sub(n.SSH.Refused.At) >= RefusalWindow {
		return count
	}
	for range min(n.SSH.Refused.Times, MaxRefusals) {
		count = count.Add(n.SSH.Refused.At, !count.OfStored())
	}
	return count
}

// NewerPasswordKey is true in driver_internal_info once something other than enrollment has changed the BMC password of an unverified
// node. A repeated enrollment then leaves its login alone.
const NewerPasswordKey = "bmc_login_newer_than_file"

// Asked reports whether a user's request opened the operation, rather than the conductor.
func (i *Intent) Asked() bool { return i != nil && !i.Sync && i.Request != "" }

// LoginRefused reports a login refusal that no power sync sample carries. It is recorded, and nothing else changes.
type LoginRefused struct {
	Rev     Rev // of the record that the reading was compared under
	Refused *Refusal
}

// MsgName names the message.
func (LoginRefused) MsgName() string { return "LoginRefused" }

// LoginTrial is what the trial of a changed login has left.
type LoginTrial struct {
	Refused *Refusal // the count if the new login is stored; nil = the BMC has accepted it
}
