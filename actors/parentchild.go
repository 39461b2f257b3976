// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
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
	errs := forAll(others, func(id string) error { return f.checkOther(id, want, n) })
	if errors.Join(errs...) == nil {
		errs = forAll(others, func(id string) error { return f.switchOther(id, want, n) })
	}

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

// forAll runs work for several nodes at once, and returns their errors in the same order.
func forAll(uuids []string, work func(uuid string) error) []error {
	errs := make([]error, len(uuids))
	var all sync.WaitGroup
	for i, id := range uuids {
		all.Go(func() { errs[i] = work(id) })
	}
	all.Wait()
	return errs
}

// checkOther returns why switchOther would be refused. It switches nothing, so a refusal leaves all children running.
func (f *Fleet) checkOther(uuid string, want node.PowerState, asker *node.Node) error {
	n, found := f.cfg.Store.Node(uuid)
	switch {
	case !found || rests(n, want, asker) || switchingTo(n, want):
		return nil
	case want == node.PowerOn: // there is only one parent
		return nil
	}

	ctx, cancel := context.WithTimeout(f.ctx, f.live.Load().LockRetry+time.Minute)
	defer cancel()
	meta := node.Meta{Rank: node.RankCommand, DryRun: true, Waits: true}
	if _, err := f.cfg.Do(ctx, uuid, meta, switchRequest(n, want, asker)); err != nil {
		return err
	}

	for _, child := range f.Family.FedBy(n) {
		if err := f.checkOther(child, want, n); err != nil {
			return errors.New(f.Family.Redact(n, child, fmt.Sprintf("its child %s: %s", child, err), "a child outside its project cannot be switched"))
		}
	}
	return nil
}

// switchRequest asks n for a power state on behalf of its parent or child.
func switchRequest(n *node.Node, want node.PowerState, asker *node.Node) node.SetPower {
	if !n.MayName(asker) {
		return node.SetPower{Target: want, For: "(of another project)"}
	}
	return node.SetPower{Target: want, For: asker.UUID}
}

// errParentOff ends a correction that began before its parent went off (P8).
var errParentOff = errors.New("it is not known to be on, and the power sync starts no parent for a child")

// otherNodePoll is how often another node is polled while its power changes.
const otherNodePoll = 50 * time.Millisecond

// switchOther sets another node's power state through its owner, for the sake of the node asker.
func (f *Fleet) switchOther(uuid string, want node.PowerState, asker *node.Node) error {
	for asked := false; ; {
		n, ok := f.cfg.Store.Node(uuid)
		switch {
		case !ok || rests(n, want, asker):
			return nil
		case asked && n.Intent == nil:
			return fmt.Errorf("it is %q: %s", n.PowerState, n.LastError)
		case asked || switchingTo(n, want):
			if !f.runner.Sleep(otherNodePoll) {
				return f.ctx.Err()
			}
			continue
		case want == node.PowerOn && asker.Intent.Sync:
			return errParentOff
		}
		ctx, cancel := context.WithTimeout(f.ctx, f.live.Load().LockRetry+time.Minute)
		_, refusal := f.cfg.Do(ctx, uuid, node.Meta{Rank: node.RankCommand}, switchRequest(n, want, asker))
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
// same, so that it forgets that it was running: starting it later would start its parent too (P11). That is no harm if the parent is only
// kept off, and returns as well (P15).
func rests(n *node.Node, want node.PowerState, asker *node.Node) bool {
	settled := n.Intent == nil || waitsForChildren(n)
	mustForget := want == node.PowerOff && n.WantedPower == node.PowerOn && !asker.ReturnsAfterStop()
	return n.PowerState == want && settled && !mustForget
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
