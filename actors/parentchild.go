// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"fmt"
	"sync"
	"time"

	"ferrite/node"
)

// switchRelatedNodes brings a node's parent or children into the power state that an effect needs. It runs before the effect takes one
// of the operation slots, which they need too. It returns why the effect must not proceed, "" = it may; finished false means that a
// shutdown came first.
func (f *Fleet) switchRelatedNodes(n *node.Node, e node.Effect) (refusal string, finished bool) {
	if e.Kind != node.DrivePower {
		return "", true
	}
	others, want := f.Family.SwitchFirst(n, e)
	errs := make([]error, len(others))
	var all sync.WaitGroup
	for i, id := range others {
		all.Go(func() { errs[i] = f.switchOther(id, want, n) })
	}
	all.Wait()
	if f.ctx.Err() != nil { // the effect resumes after the restart
		return "", false
	}
	for i, err := range errs {
		if err != nil {
			return f.Family.Redact(n, others[i], fmt.Sprintf("node %s must be %q first: %s", others[i], want, err),
				fmt.Sprintf("a parent or child outside this project must be %q first, and could not be switched", want)), true
		}
	}
	return "", true
}

// otherNodePoll is how often another node is polled while its power changes.
const otherNodePoll = 50 * time.Millisecond

// switchOther sets another node's power state through its owner, for the sake of the node asker.
func (f *Fleet) switchOther(uuid string, want node.PowerState, asker *node.Node) error {
	for asked := false; ; {
		n, ok := f.cfg.Store.Node(uuid)
		switch {
		case !ok || rests(n, want):
			return nil
		case asked && n.Intent == nil:
			return fmt.Errorf("it is %q: %s", n.PowerState, n.LastError)
		case asked || switchingTo(n, want):
			if !f.runner.Sleep(otherNodePoll) {
				return f.ctx.Err()
			}
			continue
		}
		name := asker.UUID // for the history
		if !n.MayName(asker) {
			name = "(of another project)"
		}
		ctx, cancel := context.WithTimeout(f.ctx, f.live.Load().LockRetry+time.Minute)
		_, refusal := f.cfg.Do(ctx, uuid, node.Meta{Rank: node.RankCommand}, node.SetPower{Target: want, For: name})
		_, err := f.cfg.Store.ReadIndex(ctx) // so that this replica shows the node's open operation
		cancel()
		if n, ok = f.cfg.Store.Node(uuid); refusal != nil && (!ok || !switchingTo(n, want)) { // else a sibling was faster
			return refusal
		}
		if err != nil {
			return err
		}
		asked = refusal == nil
	}
}

// rests reports whether a node needs no request to be in a power state. One that has stayed off after a power failure is asked all the
// same, so that it forgets that it was running: starting it later would start its parent too (P11).
func rests(n *node.Node, want node.PowerState) bool {
	settled := n.Intent == nil || waitsForChildren(n)
	return n.PowerState == want && settled && n.WantedPower != node.PowerOn
}

// switchingTo reports whether a node is on its way to a power state.
func switchingTo(n *node.Node, want node.PowerState) bool {
	return n.Intent != nil && n.Intent.IsPowerAction() && n.Intent.Target == want
}

// releaseOrphans clears parent_node of this conductor's nodes whose parent is gone. The deletion cannot do that, because only a node's
// owner writes it (S2).
func (f *Fleet) releaseOrphans(ctx context.Context) {
	f.Family.WatchOrphans(ctx, reconcileEvery, func(n *node.Node) {
		if f.cfg.Wanted(n) {
			_, _ = f.Do(ctx, n.UUID, node.Meta{Rank: node.RankCommand}, node.ParentDeleted{Parent: n.ParentNode}) // the next round tries again
		}
	})
}
