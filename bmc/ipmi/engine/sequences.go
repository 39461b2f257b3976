// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import "time"

// Many controllers pass a blade's answer on under their own address, so only rqSeq says which request it belongs to. That has 64 values,
// and an answer may come late, twice, or in the session that follows. So a value rests before it is used again, and one that is still
// owed an answer is not used again in its session.
const (
	rqSeqs = 64

	// The rests are multiples of the first timeout. The shortest is the standard's sequence number expiration interval of 5 s.
	answeredRest = 5
	owedRest     = 120
	// leastOwedRest is what is left of that while values are scarce. A miss takes about one timeout, so it cannot hold them all.
	leastOwedRest = 30

	mostOwed = 16 // in one session; then that is replaced

	jobNeeds  = 6  // free values before a job begins: it may take one for each try
	slowNeeds = 18 // the same for a background call, so that sensors leave some for power
)

// debt says whether a value is owed an answer.
type debt uint8

const (
	settled    debt = iota
	owedHere        // in the open session
	owedBefore      // in an earlier one
)

// sequences hands out the rqSeq values of a BMC that bridges.
type sequences struct {
	unit time.Duration // of the rests
	till [rqSeqs]int64 // shard time at which each rest ends
	debt [rqSeqs]debt
	last byte
}

// take returns the value that has rested longest.
func (s *sequences) take(now int64) byte {
	best := (s.last + 1) % rqSeqs
	for i := range byte(rqSeqs) {
		k := (s.last + 1 + i) % rqSeqs
		if s.debt[k] != owedHere && (s.debt[best] == owedHere || s.till[k] < s.till[best]) {
			best = k
		}
	}
	s.last, s.debt[best], s.till[best] = best, owedHere, now+int64(owedRest*s.unit)
	return best
}

// answered notes that no further answer is expected for a value.
func (s *sequences) answered(rqSeq byte, now int64) {
	s.debt[rqSeq], s.till[rqSeq] = settled, now+int64(answeredRest*s.unit)
}

// worn reports whether the session is to be replaced.
func (s *sequences) worn() bool { return s.count(owedHere) >= mostOwed }

func (s *sequences) count(kind debt) (n int) {
	for _, d := range s.debt {
		if d == kind {
			n++
		}
	}
	return n
}

// sessionEnded lets the rests of the session's unanswered values end in time. Those of earlier sessions are cut short if they
// take too much room.
func (s *sequences) sessionEnded() {
	scarce := s.count(owedHere)+s.count(owedBefore) >= 2*mostOwed
	for k, d := range s.debt {
		switch {
		case d == owedHere:
			s.debt[k] = owedBefore
		case d == owedBefore && scarce:
			s.debt[k], s.till[k] = settled, s.till[k]-int64((owedRest-leastOwedRest)*s.unit)
		}
	}
}

// free counts the values that have rested, and returns when the next rest ends, 0 = none lasts.
func (s *sequences) free(now int64) (n int, next int64) {
	for k, till := range s.till {
		switch {
		case s.debt[k] == owedHere:
		case till <= now:
			n++
		case next == 0 || till < next:
			next = till
		}
	}
	return n, next
}
