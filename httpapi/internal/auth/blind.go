// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"sync"
	"sync/atomic"
	"time"

	"ferrite/httpapi/policy"
)

const (
	blindRound     = 10 * time.Minute
	maxBlindChecks = 100 // of admins in a round, and as many of services
)

// BlindAccounts finds service and admin accounts whose project has no nodes. Nova takes their empty list for the truth, and deletes its
// hypervisors. The zero value is ready to use.
type BlindAccounts struct {
	Found atomic.Uint64

	mu      sync.Mutex // guards the fields below
	began   time.Time
	checked map[policy.Principal]bool // in this round
	counts  map[bool]int              // of checks, by Principal.Service
}

// Due reports whether to check a caller now. Such an account is due once in a round, which bounds the checks and the warnings.
func (b *BlindAccounts) Due(who policy.Principal) bool {
	if who.Project == "" || who.System || !who.Service && who.Role != policy.Admin {
		return false
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.checked == nil || time.Since(b.began) >= blindRound {
		b.began, b.checked, b.counts = time.Now(), map[policy.Principal]bool{}, map[bool]int{}
	}
	if b.checked[who] || b.counts[who.Service] >= maxBlindChecks {
		return false
	}
	b.checked[who] = true
	b.counts[who.Service]++
	return true
}
