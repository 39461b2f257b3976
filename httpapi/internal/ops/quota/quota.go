// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package quota

import (
	"fmt"
	"sync"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/persistence"
)

// A share grows with the project's nodes, because a bound that suits the largest fleet would not protect a small site's conductors.
// The bound has allParts parts. Each project gets baseParts of them, and one more for each node.
const (
	allParts  = 16384
	baseParts = allParts / 32
)

const megabyte = 1 << 20

// Quota admits the requests of projects.
type Quota struct {
	store persistence.UsageReader
	bound int // bytes

	mu      sync.Mutex
	pending map[string]int // by project: the growth of its requests under way
}

// New returns a quota with a bound in bytes. Without a bound, it admits everything.
func New(store persistence.UsageReader, bound int64) *Quota {
	return &Quota{store: store, bound: int(bound), pending: map[string]int{}}
}

// Reserve holds room for a request with which a project adds some weight to an account.
func (q *Quota) Reserve(project string, account persistence.Account, growth int) (release func(), err error) {
	if q.bound == 0 || growth <= 0 {
		return func() {}, nil
	}

	q.mu.Lock()
	defer q.mu.Unlock()

	used, share := q.standing(q.store.Usage(account), project == account.Lessee)
	wanted := used + q.pending[project] + growth
	if wanted > share {
		return nil, refusal(project, wanted, share)
	}

	q.pending[project] += growth
	return func() { q.release(project, growth) }, nil
}

func (q *Quota) release(project string, growth int) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.pending[project] -= growth
	if q.pending[project] == 0 {
		delete(q.pending, project)
	}
}

// standing returns what counts against the owner or the lessee of an account, and how much may.
//
// No record says which of the two has written it. So the nodes that an owner has leased out have a pool of their own. A lessee takes at
// most half of what the others leave of it, and so never fills it. What exceeds the pool counts against the owner.
func (q *Quota) standing(u persistence.Usage, ofLessee bool) (used, share int) {
	pool := q.share(u.Leased.Nodes)
	if ofLessee {
		ofOthers := u.Leased.Weight - u.ToLessee.Weight
		left := max(pool-ofOthers, 0)
		return u.ToLessee.Weight, min(q.share(u.ToLessee.Nodes), left/2)
	}

	excess := max(u.Leased.Weight-pool, 0)
	return u.Own.Weight + excess, q.share(u.Own.Nodes + u.Leased.Nodes)
}

func (q *Quota) share(nodes int) int { return q.bound / allParts * min(baseParts+nodes, allParts) }

func refusal(project string, wanted, share int) error {
	text := fmt.Sprintf("With this request, the records of project %s would take %.2f MB of memory, and its share is %.2f MB. "+
		"Delete or shorten some of them, or ask an operator to raise the setting project_storage_mb.",
		project, float64(wanted)/megabyte, float64(share)/megabyte)
	return &node.Error{Op: "request", Kind: node.Forbidden, Code: errcode.QuotaExceeded, Text: text}
}
