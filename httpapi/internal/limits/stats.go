// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import "sync/atomic"

// Reasons why a connection was refused, or closed for another.
const (
	refusedAddress = "address"     // too many from its address
	refusedTotal   = "total"       // the limit is reached and no connection is idle
	closedIdle     = "idle"        // idle the longest, and evicted for a new one
	closedForFiles = "descriptors" // the process had no file descriptor left
)

// Reasons why a request was refused before its handler ran.
const (
	refusedHeader    = "header"    // 431: larger than maxHeader
	refusedSize      = "size"      // 413
	refusedFraming   = "framing"   // 400: declares its length twice
	refusedCoding    = "coding"    // 415: compressed
	refusedVersion   = "version"   // 505
	refusedSlow      = "slow"      // 408
	refusedMalformed = "malformed" // 400: no HTTP
	refusedJSON      = "json"      // 400: no UTF-8, too deep, too many values
	refusedMemory    = "memory"    // 503: Limits.HeldBytes
	ReasonBusy       = "busy"      // 503: Limits.Working
	ReasonPassword   = "password"  // 429: too many wrong passwords from its address
)

// Reasons by which refusals are counted, in a fixed order.
var (
	connectionReasons = []string{refusedAddress, refusedTotal, closedIdle, closedForFiles}
	requestReasons    = []string{
		refusedHeader, refusedSize, refusedFraming, refusedCoding, refusedVersion, refusedSlow, refusedMalformed, refusedJSON,
		refusedMemory, ReasonBusy, ReasonPassword,
	}
)

// Stats are a server's figures for metrics.
type Stats struct {
	Connections        int               // open now
	Idle               int               // of those, how many wait for their next request
	HeldBytes          int64             // of requests and answers, now
	Working            int               // requests that parse or read the store, now
	Watchers           int               // watches and requests with Prefer: wait, now
	BlindLists         uint64            // warnings about an account that sees no nodes, since the start
	RefusedConnections map[string]uint64 // by reason, since the start; every reason is there
	RefusedRequests    map[string]uint64 // by reason, as for connections
}

// Stats reads the counters. It leaves Watchers and BlindLists to the caller.
func (g *Gate) Stats() Stats {
	g.mu.Lock()
	open, idle := len(g.conns), g.waiting.Len()
	g.mu.Unlock()
	return Stats{
		Connections: open, Idle: idle, HeldBytes: g.budget.total(), Working: len(g.slots.Load().all),
		RefusedConnections: g.refusedConns.read(), RefusedRequests: g.refusedRequests.read(),
	}
}

// CountRefusal counts a refused request under the Reason of its wire.Refusal.
func (g *Gate) CountRefusal(reason string) { g.refusedRequests.add(reason) }

// NoStats returns the stats of a server that has not started: every reason at 0.
func NoStats() Stats {
	return Stats{RefusedConnections: newCounters(connectionReasons).read(), RefusedRequests: newCounters(requestReasons).read()}
}

// counters counts by reason. Its keys never change.
type counters map[string]*atomic.Uint64

func newCounters(reasons []string) counters {
	c := make(counters, len(reasons))
	for _, r := range reasons {
		c[r] = new(atomic.Uint64)
	}
	return c
}

// add counts one; "" is no reason.
func (c counters) add(reason string) {
	if n := c[reason]; n != nil {
		n.Add(1)
	}
}

func (c counters) read() map[string]uint64 {
	out := make(map[string]uint64, len(c))
	for r, n := range c {
		out[r] = n.Load()
	}
	return out
}
