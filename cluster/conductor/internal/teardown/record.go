// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package teardown

import (
	"slices"
	"time"
)

// keptAllowed bounds the machines that the record remembers of an allowance. The others are bounded by the limit.
const keptAllowed = 200

// Record is the value of persistence.TeardownsKey. Its times are those of the conductors that wrote them.
type Record struct {
	Machines  []machine `json:",omitempty"` // counted, until a lift or Limiter.Run removes them; oldest first
	TrippedAt time.Time `json:",omitzero"`  // zero = it has not tripped since the last lift

	LiftedAt     time.Time `json:",omitzero"`
	LiftedBy     string    `json:",omitzero"`
	Allowed      int       `json:",omitzero"` // further machines that do not count against the limit
	AllowedUntil time.Time `json:",omitzero"`
}

// machine is one node that was counted.
type machine struct {
	Node    string `json:"n"`           // UUID
	At      int64  `json:"t"`           // of its last request, in seconds since 1970
	Request uint32 `json:"r,omitempty"` // the only request that it was counted for, which may take that back; 0 = there were several
	Allowed bool   `json:"a,omitempty"` // it was taken from the allowance
}

// Tripped reports whether teardowns are refused until an admin lifts the limit.
func (r *Record) Tripped() bool { return !r.TrippedAt.IsZero() }

// Counted returns how many machines count against the limit.
func (r *Record) Counted() (count int) {
	for _, m := range r.Machines {
		if !m.Allowed {
			count++
		}
	}
	return count
}

// Allowance returns what is left of the allowance.
func (r *Record) Allowance(now time.Time) int {
	if now.After(r.AllowedUntil) {
		return 0
	}
	return r.Allowed
}

// Room returns how many further machines may be torn down.
func (r *Record) Room(limit int, now time.Time) int {
	if r.Tripped() {
		return 0
	}
	return max(limit-r.Counted(), 0) + r.Allowance(now)
}

// find returns the index of a node that counts already, or -1.
func (r *Record) find(uuid string, now time.Time) int {
	return slices.IndexFunc(r.Machines, func(m machine) bool {
		lapsed := m.Allowed && now.After(r.AllowedUntil)
		return m.Node == uuid && !lapsed
	})
}

// admits reports whether a node may be torn down.
func (r *Record) admits(uuid string, limit int, now time.Time) bool {
	return !r.Tripped() && (r.find(uuid, now) >= 0 || r.Room(limit, now) > 0)
}

// count records a request for a node that the record admits.
func (r *Record) count(uuid string, request uint32, now time.Time) {
	next := machine{Node: uuid, At: now.Unix(), Request: request}
	if i := r.find(uuid, now); i >= 0 {
		next.Request, next.Allowed = 0, r.Machines[i].Allowed
	} else if r.Allowance(now) > 0 {
		next.Allowed = true
		r.Allowed--
	}
	r.Machines = append(slices.DeleteFunc(r.Machines, func(m machine) bool { return m.Node == uuid }), next)
	if len(r.Machines)-r.Counted() > keptAllowed {
		oldest := slices.IndexFunc(r.Machines, func(m machine) bool { return m.Allowed })
		r.Machines = slices.Delete(r.Machines, oldest, oldest+1)
	}
}

// uncount takes back the count for a refused request, unless another request relies on it. It reports whether the record has changed.
func (r *Record) uncount(uuid string, request uint32) bool {
	i := slices.IndexFunc(r.Machines, func(m machine) bool { return m.Node == uuid && m.Request == request })
	if i < 0 {
		return false
	}
	if r.Machines[i].Allowed {
		r.Allowed++
	}
	r.Machines = slices.Delete(r.Machines, i, i+1)
	return true
}
