// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/google/btree"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// index is the materialised replica: the decoded records. It holds every kind but those on disk only; of these it keeps the count. It has
// no lock: see replica.
type index struct {
	recs  map[persistence.Key]*Stored // without the ports: see get
	uniq  map[string]*Stored
	byID  map[persistence.Kind]*btree.BTreeG[*Stored]
	nodes *btree.BTreeG[*node.Node]
	byAge map[persistence.Kind]*btree.BTreeG[*Stored] // resources other than nodes, in order of creation
	owned map[owned][]*Stored                         // in order of creation; no element that a reader has seen is written to
	vifs  *btree.BTreeG[vifUse]
	count map[persistence.Kind]int
	bytes int // encoded bytes of the records in memory

	inline inlineSet
	tally  tally
}

// owned names the records of a kind that belong to a node.
type owned struct {
	kind persistence.Kind
	node string
}

// vifUse is a port or port group with a VIF. It is derived from the record and is no unique key, because older versions write none, and
// because nodes without Neutron may name the same VIF.
type vifUse struct {
	vif, node string
	key       persistence.Key
}

func (a vifUse) less(b vifUse) bool {
	return cmp.Or(strings.Compare(a.vif, b.vif), cmp.Compare(a.key.Kind, b.key.Kind), strings.Compare(a.key.ID, b.key.ID)) < 0
}

// vifUse returns r's entry in the index of VIFs; ok = it has a VIF.
func (r *Stored) vifUse() (u vifUse, ok bool) {
	switch v := r.Value.(type) {
	case *packedPort:
		var port inventory.Port
		v.copyTo(&port, r)
		u = vifUse{strings.ToLower(port.VIF()), v.node, r.Key}
	case *inventory.Portgroup:
		u = vifUse{strings.ToLower(v.VIF()), v.NodeUUID, r.Key}
	}
	return u, u.vif != ""
}

const degree = 16

func newIndex() *index {
	x := &index{
		recs:  make(map[persistence.Key]*Stored),
		uniq:  make(map[string]*Stored),
		byID:  make(map[persistence.Kind]*btree.BTreeG[*Stored]),
		nodes: btree.NewG(degree, func(a, b *node.Node) bool { return older(a.Created, a.UUID, b.Created, b.UUID) }),
		byAge: make(map[persistence.Kind]*btree.BTreeG[*Stored]),
		owned: make(map[owned][]*Stored),
		vifs:  btree.NewG(degree, vifUse.less),
		count: make(map[persistence.Kind]int),

		inline: inlineSet{keys: map[persistence.Key]bool{}, added: make(chan struct{}, 1)},
		tally:  newTally(),
	}
	for _, k := range persistence.Kinds() {
		info := k.Info()
		if !info.OnDisk {
			x.byID[k] = btree.NewG(degree, func(a, b *Stored) bool { return a.Key.ID < b.Key.ID })
		}
		if info.Head != nil && k != persistence.KindNode {
			x.byAge[k] = btree.NewG(degree, olderResource)
		}
	}
	return x
}

// older is the order in which nodes were created: those of one entry are ordered by ID.
func older(ac node.Rev, aid string, bc node.Rev, bid string) bool {
	if ac != bc {
		return ac < bc
	}
	return aid < bid
}

// olderResource is the order in which resources were created: those of one entry are ordered by their time, and then by ID.
func olderResource(a, b *Stored) bool {
	if a.Created != b.Created {
		return a.Created < b.Created
	}
	return cmp.Or(a.createdAt().Compare(b.createdAt()), strings.Compare(a.Key.ID, b.Key.ID)) < 0
}

func (r *Stored) createdAt() time.Time {
	switch v := r.Value.(type) {
	case nil: // the marker of a list, whose record is gone
		return time.Time{}
	case *packedPort:
		return v.createdAt
	default:
		return r.Key.Kind.Info().CreatedAt(v)
	}
}

// get returns a record that is kept in memory, or nil. Ports are many and seldom read singly, so their tree is fast enough.
func (x *index) get(k persistence.Key) *Stored {
	if k.Kind != persistence.KindPort {
		return x.recs[k]
	}
	port, _ := x.byID[k.Kind].Get(&Stored{Key: k})
	return port
}

// holder returns the record that holds a unique key.
func (x *index) holder(uniq string) (persistence.Key, bool) {
	r := x.uniq[uniq]
	if r == nil {
		return persistence.Key{}, false
	}
	return r.Key, true
}

// shrink makes a record take less memory. No reader may have seen it yet. replaced is its former version, or nil.
func (x *index) shrink(r, replaced *Stored) {
	switch v := r.Value.(type) {
	case *node.Node:
		if replaced != nil { // other packages keep the UUID of the version that they saw first
			r.Key.ID = replaced.Key.ID
			v.UUID = r.Key.ID
		}
	case *inventory.Port:
		packed := packPort(v, r.Uniq)
		if n := x.recs[persistence.Key{Kind: persistence.KindNode, ID: v.NodeUUID}]; n != nil {
			packed.node = n.Key.ID // shares the string's memory
		}
		r.Value = packed
	}
}

// put stores r. The record that it replaces must have been released.
func (x *index) put(r *Stored) {
	for _, u := range r.Uniq {
		x.uniq[u] = r
	}
	x.count[r.Key.Kind]++
	if r.size >= persistence.MinLarge && hasInline(r.Key.Kind, r.Value) {
		x.inline.add(r.Key)
	}
	if r.Key.Kind.Info().OnDisk {
		return
	}
	x.bytes += int(r.size)
	replaced := x.get(r.Key)
	x.shrink(r, replaced)
	x.tally.add(r)
	if r.Key.Kind != persistence.KindPort {
		x.recs[r.Key] = r
	}
	x.byID[r.Key.Kind].ReplaceOrInsert(r)
	if n, ok := r.Value.(*node.Node); ok {
		x.nodes.ReplaceOrInsert(n)
		return
	}
	if t := x.byAge[r.Key.Kind]; t != nil {
		if replaced != nil && !replaced.createdAt().Equal(r.createdAt()) {
			t.Delete(replaced)
		}
		t.ReplaceOrInsert(r)
		x.attach(r)
	}
	if u, ok := r.vifUse(); ok {
		x.vifs.ReplaceOrInsert(u)
	}
}

// release takes r out of the counts, the unique keys and its node's list. It stays in the trees, where put overwrites it in place.
func (x *index) release(r *Stored) {
	for _, u := range r.Uniq {
		if k, _ := x.holder(u); k == r.Key {
			delete(x.uniq, u)
		}
	}
	x.count[r.Key.Kind]--
	delete(x.inline.keys, r.Key)
	if r.Key.Kind.Info().OnDisk {
		return
	}
	x.bytes -= int(r.size)
	x.tally.remove(r)
	if x.byAge[r.Key.Kind] != nil {
		x.detach(r)
	}
	if u, ok := r.vifUse(); ok {
		x.vifs.Delete(u)
	}
}

// drop removes r with all that points to it.
func (x *index) drop(r *Stored) {
	x.release(r)
	if r.Key.Kind.Info().OnDisk {
		return
	}
	delete(x.recs, r.Key)
	x.byID[r.Key.Kind].Delete(r)
	if n, ok := r.Value.(*node.Node); ok {
		x.nodes.Delete(n)
	} else if t := x.byAge[r.Key.Kind]; t != nil {
		t.Delete(r)
	}
}

// ownedBy returns r's key in the per-node index; ok = it belongs to a node.
func (r *Stored) ownedBy() (k owned, ok bool) {
	if p, isPort := r.Value.(*packedPort); isPort {
		return owned{r.Key.Kind, p.node}, true
	}

	owner := r.Key.Kind.Info().Owner
	if owner == nil {
		return owned{}, false
	}
	return owned{r.Key.Kind, owner(r.Value)}, true
}

// place returns the position of r in a list in order of creation, or where it belongs.
func (r *Stored) place(list []*Stored) int {
	return sort.Search(len(list), func(i int) bool { return !olderResource(list[i], r) })
}

// attach adds r to its node's list. Adding the newest copies nothing, and neither does removing the newest or the oldest.
func (x *index) attach(r *Stored) {
	k, ok := r.ownedBy()
	if !ok {
		return
	}
	list := x.owned[k]
	if at := r.place(list); at < len(list) {
		x.owned[k] = slices.Concat(list[:at], []*Stored{r}, list[at:])
	} else {
		x.owned[k] = append(list, r)
	}
}

func (x *index) detach(r *Stored) {
	k, ok := r.ownedBy()
	if !ok {
		return
	}
	list := x.owned[k]
	switch at := r.place(list); {
	case at == len(list) || list[at].Key.ID != r.Key.ID:
	case len(list) == 1:
		delete(x.owned, k)
	case at == 0:
		x.owned[k] = list[1:]
	case at == len(list)-1:
		x.owned[k] = list[:at:at] // the next append must not overwrite it
	default:
		x.owned[k] = slices.Concat(list[:at], list[at+1:])
	}
}

// withPrefix walks records of a kind in memory in ID order.
func withPrefix(t *btree.BTreeG[*Stored], prefix string, fn func(*Stored) bool) {
	t.AscendGreaterOrEqual(&Stored{Key: persistence.Key{ID: prefix}}, func(r *Stored) bool {
		return strings.HasPrefix(r.Key.ID, prefix) && fn(r)
	})
}
