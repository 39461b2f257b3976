// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import "slices"

// openRequests are the requests that an actor has looked at and cannot answer yet.
type openRequests struct {
	parked      []*call          // wait for the lock, oldest first (S8)
	byOperation map[string]*call // wait for the outcome of the operation with that ID
	reading     *call            // waits for a read of the BMC, and holds the lock meanwhile
}

// empty reports whether no request waits.
func (r *openRequests) empty() bool {
	return len(r.parked) == 0 && len(r.byOperation) == 0 && r.reading == nil
}

// park puts a request at the end of those that wait for the lock.
func (r *openRequests) park(q *call) { r.parked = append(r.parked, q) }

// unpark removes a request from those that wait for the lock, and reports whether it was among them.
func (r *openRequests) unpark(q *call) bool {
	at := slices.Index(r.parked, q)
	if at < 0 {
		return false
	}
	r.parked = slices.Delete(r.parked, at, at+1)
	return true
}

// unparkAll removes and returns all requests that wait for the lock.
func (r *openRequests) unparkAll() []*call {
	all := r.parked
	r.parked = nil
	return all
}

// await makes a request wait for the outcome of an operation.
func (r *openRequests) await(operation string, q *call) {
	if r.byOperation == nil {
		r.byOperation = map[string]*call{}
	}
	r.byOperation[operation] = q
}

// takeEnded removes and returns the requests that wait for any operation but the running one; "" = none runs.
func (r *openRequests) takeEnded(running string) []*call {
	var ended []*call
	for operation, q := range r.byOperation {
		if operation != running {
			delete(r.byOperation, operation)
			ended = append(ended, q)
		}
	}
	return ended
}
