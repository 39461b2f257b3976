// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"context"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/inventory/health"
	"ferrite/persistence"
	"ferrite/persistence/fact"
)

// One log entry holds the changes of many nodes (M3). Each takes a condition, a record and a notification.
const (
	batchNodes = 320
	batchBytes = 320 << 10
)

// editor returns a node's next record, and whether it differs. It may be called again for the same node.
type editor func(n *node.Node, r health.Record) (health.Record, bool)

// update edits the records of nodes in as few commits as it can. It returns how many of the nodes, from the first on, are done.
func (b *Board) update(ctx context.Context, nodes []*node.Node, edit editor) (done int, _ error) {
	for done < len(nodes) {
		var taken int
		err := fact.Commit(ctx, b.store, func() (tx persistence.Tx, _ error) {
			tx, taken = b.batch(nodes[done:], edit)
			if len(tx.Put) > 0 {
				tx.Put = append(tx.Put, persistence.Put{Key: stampKey, Value: []byte("{}")})
			}
			return tx, nil
		})
		if err != nil {
			return done, err
		}
		done += taken
	}
	return done, nil
}

// batch fills one transaction, and returns the number of nodes that it covers.
func (b *Board) batch(nodes []*node.Node, edit editor) (tx persistence.Tx, taken int) {
	size := 0
	topic, format := b.cfg.Topic()
	for ; taken < len(nodes) && len(tx.Put) < batchNodes && size < batchBytes; taken++ {
		n := nodes[taken]
		stored, _ := b.store.Get(keyOf(n.UUID))
		before, ok := health.Decode(b.stored(n, true))
		if !ok {
			continue
		}
		after, changed := edit(n, before)
		if !changed {
			continue
		}
		data := after.Encode()
		tx.If = append(tx.If, persistence.Cond{Key: keyOf(n.UUID), Rev: stored.Rev})
		tx.Put, size = append(tx.Put, persistence.Put{Key: keyOf(n.UUID), Value: data}), size+len(data)
		if event, ok := b.notification(topic, format, n, before, after); ok {
			tx.Events, size = append(tx.Events, event), size+len(event.Body)
		}
	}
	return tx, taken
}

// Edit changes the problems of the nodes that pass a filter; edit returns how many it has changed. The counts hold after an error too.
func (b *Board) Edit(ctx context.Context, filter func(*node.Node) bool, edit func(health.Record) (health.Record, int)) (nodes, problems int, _ error) {
	var broken []*node.Node
	b.each(func(n *node.Node, data []byte) {
		if health.BriefOf(data).Worst != "" && filter(n) {
			broken = append(broken, n)
		}
	})
	counts := map[string]int{}
	done, err := b.update(ctx, broken, func(n *node.Node, r health.Record) (health.Record, bool) {
		r, counts[n.UUID] = edit(r)
		return r, counts[n.UUID] > 0
	})
	for _, n := range broken[:done] {
		nodes, problems = nodes+min(1, counts[n.UUID]), problems+counts[n.UUID]
	}
	return nodes, problems, err
}

// Strayed raises the problem of a machine in use that has started the inspection ramdisk.
func (b *Board) Strayed(ctx context.Context, n *node.Node) error {
	if !b.cfg.Enabled() {
		return nil
	}
	_, err := b.update(ctx, []*node.Node{n}, func(_ *node.Node, r health.Record) (health.Record, bool) { return r.Strayed(time.Now()) })
	return err
}

// dropOrphans deletes the records of deleted nodes. Releases up to 0.3.0 deleted a node without knowing of its record.
func (b *Board) dropOrphans(ctx context.Context) error {
	var orphans []persistence.Record
	for uuid, r := range fact.Health.Records(b.store) {
		if _, exists := b.store.Node(uuid); !exists {
			orphans = append(orphans, r)
		}
	}
	for part := range slices.Chunk(orphans, batchNodes) {
		var tx persistence.Tx
		for _, r := range part {
			fact.Delete(&tx, r)
		}
		if _, err := b.store.Commit(ctx, tx); err != nil {
			return err
		}
	}
	return nil
}
