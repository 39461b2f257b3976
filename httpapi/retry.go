// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bytes"
	"strconv"

	"ferrite/node"
)

// patience is the base Retry-After of a 503 in seconds, by rank: commands to a machine retry first, fleet-wide reads last.
var patience = [...]int{node.RankCommand: 1, node.RankRecord: 2, node.RankBulk: 5}

const (
	doneInASecond   = 1024 // queued requests: a low estimate, so that clients that honor Retry-After find the queue drained
	longestPatience = 60   // seconds
)

// retryAfter returns the Retry-After in seconds. It is deterministic: the same rank and queue length give the same value.
func retryAfter(rank node.Rank, ahead int) int {
	return min(longestPatience, patience[rank]*(1+ahead/doneInASecond))
}

// rank returns the request's priority. A request refused before routing has the record rank.
func (r *request) rank() node.Rank {
	if r.route == nil {
		return node.RankRecord
	}
	return r.route.rank
}

// askBack sets Retry-After unless that breaks the client: python-ironicclient (5.0, the "baremetal" CLI) fails with a TypeError on an error
// that has Retry-After, where it would retry a 503 by itself. Ironic never sends one.
func (r *request) askBack(seconds int) {
	if !bytes.HasPrefix(r.ctx.Request.Header.UserAgent(), []byte("python-ironicclient")) {
		r.header("Retry-After", strconv.Itoa(seconds))
	}
}
