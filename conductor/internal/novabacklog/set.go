// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package novabacklog

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"

	"ferrite/internal/clusterversion"
	"ferrite/node"
	"ferrite/persistence"
)

const prefix = persistence.NovaBacklogPrefix

// Set implements nova.Backlog.
type Set struct {
	Store   persistence.Store
	Version func() clusterversion.Version
}

func key(uuid string) persistence.Key {
	return persistence.Key{Kind: persistence.KindSetting, ID: prefix + uuid}
}

func (s Set) records() (all []persistence.Record) {
	s.Store.Scan(persistence.KindSetting, prefix, func(r persistence.Record) bool {
		all = append(all, r)
		return true
	})
	return all
}

// Len counts the nodes that wait.
func (s Set) Len() int { return len(s.records()) }

// Empty reports whether no node waits.
func (s Set) Empty() bool {
	empty := true
	s.Store.Scan(persistence.KindSetting, prefix, func(persistence.Record) bool {
		empty = false
		return false
	})
	return empty
}

// Add stores nodes. One that already waits gets a new revision.
func (s Set) Add(ctx context.Context, nodes []string) error {
	if !s.Version().Has(clusterversion.NovaBacklog) {
		return errors.New("until the cluster version rises, power updates wait only as long as the outbox keeps them")
	}

	tx := persistence.Tx{If: []persistence.Cond{{Key: key("")}}} // an entry needs a condition, and this one holds
	for _, uuid := range slices.Compact(slices.Sorted(slices.Values(nodes))) {
		tx.Put = append(tx.Put, persistence.Put{Key: key(uuid), Value: []byte("{}")})
	}

	_, err := s.Store.Commit(ctx, tx)
	return err
}

// Take sends some of the nodes, and removes them.
func (s Set) Take(ctx context.Context, limit int, send func([]*node.Node) error) error {
	all := s.records()
	rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	taken := all[:min(limit, len(all))]

	var nodes []*node.Node
	for _, r := range taken {
		if n, exists := s.Store.Node(strings.TrimPrefix(r.ID, prefix)); exists {
			nodes = append(nodes, n)
		}
	}
	if err := send(nodes); err != nil {
		return err
	}

	var tx persistence.Tx
	for _, r := range taken {
		if now, _ := s.Store.Get(r.Key); now.Rev == r.Rev {
			tx.If = append(tx.If, persistence.Cond{Key: r.Key, Rev: r.Rev})
			tx.Del = append(tx.Del, r.Key)
		}
	}
	if len(tx.Del) == 0 {
		return nil
	}

	_, err := s.Store.Commit(ctx, tx)
	return err
}
