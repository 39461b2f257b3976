// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"time"

	"github.com/google/uuid"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/rules"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/erasures"
	"ferrite/persistence/fact"
	"ferrite/persistence/state"
)

// OpenNode is a node on which a backup has work under way or held.
type OpenNode struct {
	Name      string // or its UUID, if it has none
	Operation string // what was under way besides a change of the provision state; "" = nothing
	Was, Is   node.State
}

// transplant turns the pairs of a backup into those of the new folder.
type transplant struct {
	cfg   RestoreConfig
	codec *state.Codec
	rev   node.Rev
	now   time.Time
	pairs int // without those of large values
	open  []OpenNode

	version clusterversion.Version // of the restored cluster; 0 = the first
	unknown int                    // settings that this release does not declare

	jobs      *openJobs
	protected []ProtectedNode
	held      int // available nodes

	checked *largeCheck    // the large values of the backup
	users   map[string]int // references to each of them in the records written
}

func (t *transplant) pair(p pair, set func(key, value []byte) error) (err error) {
	key := p.key
	switch key[0] {
	case state.KeyApplied:
		return t.put(set, key, binary.BigEndian.AppendUint64(nil, uint64(t.rev)))
	case state.KeyEvent:
		return nil // an old notification: it would get a different id now
	case state.KeyLarge, state.KeyPiece, state.KeyHeld:
		return t.large(key, p.value, set)
	}
	if p.record == nil || p.err != nil { // the file has changed since the first pass
		return cmp.Or(p.err, fmt.Errorf("nothing has a key like %q", key))
	}
	k, v := p.record.Key, p.record.Value
	switch x := v.(type) {
	case *node.Node:
		if v, err = t.node(x, set); err != nil {
			return fmt.Errorf("node %s: %w", x.UUID, err)
		}
	case *persistence.Tombstone:
		x.Epoch += epochJump
	case *inventory.Allocation:
		if x.State == inventory.Allocating { // it has probably got a node since, and must not get a second one
			x.State, x.LastError = inventory.AllocFailed, "The allocation was restored from a backup before it had a node. Delete it, and create it again if it is still wanted."
		}
	case *inventory.Job:
		if x.State.Active() { // J3
			x.State, x.Reason = inventory.JobCanceling, "restored from a backup: nodes shown as skipped may have been changed after the backup was taken"
		}
	}
	switch k.Kind {
	case persistence.KindCursor:
		v = state.EncodeCursor(t.rev, 0)
	case persistence.KindConductor:
		if k.ID != t.cfg.Name {
			return nil // a conductor registers itself when it starts
		}
	case persistence.KindSetting:
		if !t.keeps(k.ID) {
			return nil
		}
		if k == state.VersionKey { // it is written anew, or it would count as one that an older release has restored
			t.version = min(state.DecodeVersion(v.([]byte)), clusterversion.Newest)
			return t.add(set, k, state.EncodeVersion(t.version))
		}
	default:
	}
	body, err := t.codec.Encode(k, v) // under the new key
	if err != nil {
		return err
	}
	for _, ref := range state.LargeRefs(k.Kind, v) {
		t.users[ref.ID]++
	}
	return t.put(set, key, p.record.Encode(body))
}

// keeps reports whether a setting of the backup goes into the new folder. An unknown one does, because another release may need it.
func (t *transplant) keeps(id string) bool {
	if _, replaced := t.cfg.Settings[id]; replaced {
		return false
	}

	row, declared := fact.Find(id)
	if !declared {
		t.unknown++
	}
	return row.Restore != fact.Dropped && row.Restore != fact.Revoked
}

// settings writes the settings that override the backup's.
func (t *transplant) settings(set func(key, value []byte) error) error {
	for id, v := range t.cfg.Settings {
		if err := t.add(set, persistence.Key{Kind: persistence.KindSetting, ID: id}, v); err != nil {
			return err
		}
	}
	return nil
}

// node ends what a node has open, and writes that to its history (L6).
func (t *transplant) node(n *node.Node, set func(key, value []byte) error) (*node.Node, error) {
	d, err := rules.FromBackup(node.Env{Now: t.now, Self: node.Owner{Name: t.cfg.Name}, ID: uuid.NewString()}, n)
	if err != nil {
		return nil, err
	}
	for _, e := range d.History {
		if err := t.add(set, persistence.HistoryKey(&e), &e); err != nil {
			return nil, err
		}
	}
	if d.Erasure != nil {
		if err := t.add(set, erasures.Put(d.Erasure).Key, d.Erasure); err != nil {
			return nil, err
		}
	}
	if len(d.History) > 0 {
		open := OpenNode{Name: cmp.Or(n.Name, n.UUID), Was: n.ProvisionState, Is: d.Node.ProvisionState}
		if what := n.SideOperation(); what != node.VerbRenewOptions { // nobody has asked for that
			open.Operation = what
		}
		t.open = append(t.open, open)
	}
	d.Node.Owner.Epoch += epochJump
	d.Node.NoteRestore(t.now)
	d.Node.Outer++
	return t.protect(d.Node), nil
}

// add writes a record that the backup does not have.
func (t *transplant) add(set func(key, value []byte) error, k persistence.Key, v any) error {
	body, err := t.codec.Encode(k, v)
	if err != nil {
		return err
	}
	c := &state.Stored{Key: k, Rev: t.rev, Created: t.rev}
	return t.put(set, state.RecordKey(k), c.Encode(body))
}

func (t *transplant) put(set func(key, value []byte) error, key, value []byte) error {
	t.pairs++
	return set(append([]byte(nil), key...), value)
}
