// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"cmp"
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// nodeAndMachine turns the creation of a machine into that of its node, as which it is queued, stepped and shown in the timeline.
// Other messages stay as they are, and have no machine.
func nodeAndMachine(m node.Msg) (node.Msg, *inventory.CreateMachine) {
	if machine, is := m.(inventory.CreateMachine); is {
		return node.CreateNode{Node: machine.Node}, new(machine)
	}
	return m, nil
}

// createMachine steps the parts of a new node into its decision, and commits all or nothing (F6).
func (a *nodeActor) createMachine(c actor.Context, q *call, d node.Decision) {
	env := node.Env{Now: d.Node.CreatedAt, Self: a.f.cfg.Self, Meta: q.meta, Policy: a.f.policy()}
	parts, err := q.machine.StepParts(env, d.Node, existingIn(a.f.cfg.Store))
	if q.meta.DryRun {
		q.answer(d.Reply, cmp.Or(err, a.takenFrom(q, d.Node)))
		return
	}
	if err != nil {
		notices := slices.Concat(d.Notices, parts[len(parts)-1].Notices)
		a.refused(q, node.Decision{Notices: node.Unstored(notices)})
		q.answer(nil, err)
		return
	}

	for _, part := range parts {
		d.Notices = append(d.Notices, part.Notices...)
	}
	a.submit(c, &pending{d: d, c: q, parts: parts})
}

// takenFrom returns the refusal that the store would give for a unique key of a new node; nil = all are free.
func (a *nodeActor) takenFrom(q *call, n *node.Node) error {
	for _, key := range uniq(n) {
		if _, held := a.f.cfg.Store.Holder(key); held {
			return notUnique(a.uuid, &pending{c: q}, &persistence.NotUnique{Uniq: key})
		}
	}
	return nil
}

func existingIn(store persistence.Store) inventory.Existing {
	return inventory.Existing{
		Record: func(change inventory.Change) any {
			old, _ := store.Get(keyOf(change))
			return old.Value
		},
		Holds: func(key string) bool {
			_, held := store.Holder(key)
			return held
		},
	}
}

func keyOf(change inventory.Change) persistence.Key {
	return persistence.Key{Kind: persistence.KindFor(change.Kind()), ID: change.UUID()}
}

// addParts adds the parts of a new node to its entry.
func addParts(tx *persistence.Tx, parts []inventory.NewPart) {
	for _, part := range parts {
		key := keyOf(part.Change)
		tx.If = append(tx.If, persistence.Cond{Key: key})
		addOutcome(tx, key, part.Outcome)
	}
}

// claimant returns the change of a resource that wants a unique key; nil = the node wants it.
func (p *pending) claimant(key string) inventory.Change {
	for _, part := range p.parts {
		if slices.Contains(part.Unique, key) {
			return part.Change
		}
	}
	return p.thing
}
