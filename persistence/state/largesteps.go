// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"

	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
	"ferrite/persistence"
)

// A flow commits its remaining steps with each phase, which for a long list would cost the square of its length. Such a list is a large
// value, written once, and the record says how far the flow has come in it (node.StoredSteps). The rules take steps off the front and insert
// some there, so the end stays the same. If they change more, the list is written anew.

const (
	stepBytes = 64      // about what a step without arguments takes in a record
	longList  = 4 << 10 // bytes of steps from which they leave the record
	// The steps before the stored ones stay in the record up to this number and size.
	mostOwn, mostOwnBytes = 16, 64 << 10
	// A restore ends flows without reading large values. It finds a summary in the record: so many of the first stored steps and the last
	// one, with arguments up to this size.
	summarized, summaryArgs = 3, 512
)

// flowOf returns the field of the operation whose steps may be stored. A paused flow comes first: what runs beside it has few steps.
func flowOf(n *node.Node) **node.Intent {
	if n.Paused != nil {
		return &n.Paused
	}
	return &n.Intent
}

func stepsOf(n *node.Node) []node.StepSpec {
	if i := *flowOf(n); i != nil {
		return i.Steps
	}
	return nil
}

// exceed reports whether steps take more than about limit bytes.
func exceed(steps []node.StepSpec, limit int) bool {
	for i := 0; i < len(steps) && limit >= 0; i++ {
		limit -= stepBytes + len(steps[i].Step) + uuidLen*len(steps[i].Children) + roughSize(steps[i].Args)
	}
	return limit < 0
}

func roughSize(v any) (size int) {
	switch v := v.(type) {
	case string:
		size = len(v)
	case []any:
		for _, x := range v {
			size += 4 + roughSize(x)
		}
	case map[string]any:
		for key, x := range v {
			size += 8 + len(key) + roughSize(x)
		}
	}
	return size
}

// withStoredSteps returns a node with the note of its present record, because its writer's may be out of date; nil = nothing changes.
func (r *Replica) withStoredSteps(p persistence.Put) *node.Node {
	n, _ := p.Value.(*node.Node)
	if n == nil || n.StoredSteps == nil && len(stepsOf(n)) == 0 {
		return nil
	}
	var present *node.StoredSteps
	if cur, ok := r.Node(p.ID); ok {
		present = cur.StoredSteps
	}
	if present == n.StoredSteps {
		return nil
	}
	noted := *n
	noted.StoredSteps = present
	return &noted
}

// splitSteps returns a node as it is encoded, or nil if it is that already.
func splitSteps(n *node.Node, pack packer) (*node.Node, error) {
	steps, was := stepsOf(n), n.StoredSteps
	long := exceed(steps, longList)
	if was == nil && !long || was != nil && was.List == nil {
		return nil, nil
	}
	var now *node.StoredSteps
	if was != nil {
		shared := commonEnd(steps, was.List)
		own := len(steps) - shared
		if shared > 0 && (long || shared > summarized+1) && own <= mostOwn && !exceed(steps[:own], mostOwnBytes) {
			now = &node.StoredSteps{Own: own, From: len(was.List) - shared, Ref: was.Ref}
		}
	}
	if now == nil && long {
		refs, err := pack(steps)
		if err != nil {
			return nil, err
		}
		if refs != nil {
			now = &node.StoredSteps{Ref: refs[0]}
		}
	}
	n = n.Clone()
	if n.StoredSteps = now; now != nil {
		i := *flowOf(n)
		now.Op, i.Steps = i.ID, summary(steps, now.Own)
	}
	return n, nil
}

// commonEnd returns the number of steps at the end of both lists that are equal.
func commonEnd(a, b []node.StepSpec) int {
	most := min(len(a), len(b))
	for n := range most {
		x, y := &a[len(a)-1-n], &b[len(b)-1-n]
		if x == y { // the usual case: one is a part of the other
			return most
		}
		if !reflect.DeepEqual(x, y) {
			return n
		}
	}
	return most
}

// summary returns the first own steps, and a summary of the others.
func summary(steps []node.StepSpec, own int) []node.StepSpec {
	end := min(own+summarized, len(steps)-1)
	short := slices.Concat(steps[:end], steps[len(steps)-1:])
	for i := own; i < len(short); i++ {
		if exceed(short[i:i+1], summaryArgs) {
			short[i].Args, short[i].Children = nil, nil
		}
	}
	return short
}

// joinSteps gives a freshly decoded node all its steps. It reads them only if the value that the node replaces, which may be nil, has others.
func joinSteps(v, replaced any, from getter) error {
	n, _ := v.(*node.Node)
	if n == nil || n.StoredSteps == nil {
		return nil
	}
	s := n.StoredSteps
	if old, _ := replaced.(*node.Node); old != nil && old.StoredSteps != nil && old.StoredSteps.Ref.ID == s.Ref.ID {
		s.List = old.StoredSteps.List
	} else {
		list := []node.StepSpec{}
		if err := readLarge(from, s.Ref, &list); err != nil {
			return err
		}
		for _, step := range list {
			jsonvalue.Settle(step.Args)
		}
		s.List = slices.Clip(list) // all revisions share it, so an append must copy
	}
	i := *flowOf(n)
	if i == nil || i.ID != s.Op { // a restore has ended the flow; the node's next commit drops the reference
		return nil
	}
	own, rest := i.Steps[:min(max(s.Own, 0), len(i.Steps))], s.List[min(max(s.From, 0), len(s.List)):]
	if i.Steps = rest; len(own) > 0 {
		i.Steps = slices.Concat(own, rest)
	}
	return nil
}

// joinSteps completes the nodes that an entry writes, before anything is stored.
func (l *ledger) joinSteps(puts []planPut) error {
	for _, w := range puts {
		var replaced any
		if w.old != nil {
			replaced = w.old.Value
		}
		if err := joinSteps(w.rec.Value, replaced, l); err != nil {
			return err
		}
	}
	return nil
}

// Get reads the large values as they will be once the entry is written.
func (l *ledger) Get(key []byte) ([]byte, error) {
	if h := l.heads[string(key[1:])]; h != nil && key[0] == KeyLarge {
		return h.Encode(), nil
	}
	for _, o := range l.pieces {
		if bytes.Equal(key, PieceKey(o.id, o.index)) {
			return o.data, nil
		}
	}
	return l.from.Get(key)
}

// joinSteps completes the nodes that were loaded.
func (x *index) joinSteps(from getter) (err error) {
	x.nodes.Ascend(func(n *node.Node) bool {
		if err = joinSteps(n, nil, from); err != nil {
			err = fmt.Errorf("the steps of node %s: %w", n.UUID, err)
		}
		return err == nil
	})
	return err
}
