// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package novabacklog

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/fact"
)

// Set implements nova.Backlog.
type Set struct {
	Store    persistence.Store
	Accepted func() uint64 // counts the updates that Nova has accepted, also those that never waited; only Take needs it

	turns turns // owned by Take
}

func (s *Set) records() (all []persistence.Record) {
	for _, r := range fact.NovaBacklog.Records(s.Store) {
		all = append(all, r)
	}
	return all
}

// Len counts the nodes that wait.
func (s *Set) Len() int { return len(s.records()) }

// Has reports whether a node waits.
func (s *Set) Has(uuid string) bool {
	_, waits := s.Store.Get(fact.NovaBacklog.KeyOf(uuid))
	return waits
}

// Empty reports whether no node waits.
func (s *Set) Empty() bool { return !fact.NovaBacklog.Any(s.Store) }

// Add stores nodes. One that already waits gets a new revision.
func (s *Set) Add(ctx context.Context, nodes []string) error {
	tx := persistence.Tx{If: []persistence.Cond{{Key: fact.NovaBacklog.KeyOf("")}}} // an entry needs a condition, and this one holds
	for _, uuid := range slices.Compact(slices.Sorted(slices.Values(nodes))) {
		tx.Put = append(tx.Put, persistence.Put{Key: fact.NovaBacklog.KeyOf(uuid), Value: []byte("{}")})
	}

	_, err := s.Store.Commit(ctx, tx)
	return err
}

// Take sends the nodes whose turn it is, and removes those that were sent. It fails if none was.
func (s *Set) Take(ctx context.Context, limit int, send func([]*node.Node) error) error {
	taken := s.turns.next(s.records(), limit, s.Accepted())
	began := time.Now()
	errs := s.sendAll(taken, send)
	s.turns.took = time.Since(began)

	sent := s.turns.note(taken, errs)
	if len(sent) == 0 && len(errs) > 0 {
		return errs[0]
	}
	return s.remove(ctx, sent)
}

// sendAll returns the outcome of each record. If their common request fails, each goes by itself, because Nova fails a whole request for
// one instance whose cell is down.
func (s *Set) sendAll(taken []persistence.Record, send func([]*node.Node) error) []error {
	errs := make([]error, len(taken))
	if len(taken) > 1 && send(s.nodes(taken...)) == nil {
		return errs
	}

	var sending sync.WaitGroup
	for i, r := range taken {
		sending.Go(func() { errs[i] = send(s.nodes(r)) })
	}
	sending.Wait()
	return errs
}

// nodes returns those that still exist.
func (s *Set) nodes(records ...persistence.Record) (nodes []*node.Node) {
	for _, r := range records {
		if n, exists := s.Store.Node(strings.TrimPrefix(r.ID, persistence.NovaBacklogPrefix)); exists {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// remove deletes the records that have not been written again.
func (s *Set) remove(ctx context.Context, sent []persistence.Record) error {
	return fact.Commit(ctx, s.Store, func() (tx persistence.Tx, _ error) {
		for _, r := range sent {
			if now, _ := s.Store.Get(r.Key); now.Rev == r.Rev {
				fact.Delete(&tx, r)
			}
		}
		return tx, nil
	})
}
