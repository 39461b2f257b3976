// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"ferrite/node"
)

// mostHolders bounds the nodes that are looked at for one value. A few show that it is a factory's default.
const mostHolders = 32

// identities finds nodes by the GUIDs and serial numbers of their machines. SharedBMCs.mu guards it.
type identities struct {
	keys    map[uint64][2]uint64 // by hash of the node's UUID
	holders map[uint64][]string  // UUIDs of nodes by key

	places   map[uint64][2]uint64 // by hash of the node's UUID: its placeKeys
	atPlaces map[uint64]int32     // number of nodes by such a key
}

func newIdentities() identities {
	return identities{map[uint64][2]uint64{}, map[uint64][]string{}, map[uint64][2]uint64{}, map[uint64]int32{}}
}

// placeKeys returns the key of the host of a node's BMC, and that of the host together with the protocol.
func (e *SharedBMCs) placeKeys(n *node.Node) [2]uint64 {
	host := e.drivers.HostOf(n)
	return [2]uint64{xxhash.Sum64String(host), xxhash.Sum64String(e.drivers.SourceOf(n) + " " + host)}
}

// putPlace counts a node at its host if it knows its machine; nil = the node is gone. The caller holds e.mu.
func (e *SharedBMCs) putPlace(uuid string, n *node.Node) {
	x, id := &e.identities, xxhash.Sum64String(uuid)
	if before, counted := x.places[id]; counted {
		for _, key := range before {
			x.atPlaces[key]--
			if x.atPlaces[key] == 0 {
				delete(x.atPlaces, key)
			}
		}
		delete(x.places, id)
	}
	if n == nil || !n.Machine.AskedBMC() {
		return
	}
	x.places[id] = e.placeKeys(n)
	for _, key := range x.places[id] {
		x.atPlaces[key]++
	}
}

// KnownByOtherProtocol reports whether a node knows a machine at the host of n's BMC by another protocol.
func (e *SharedBMCs) KnownByOtherProtocol(n *node.Node) bool {
	keys := e.placeKeys(n)
	e.mu.RLock()
	defer e.mu.RUnlock()
	return e.identities.atPlaces[keys[0]] > e.identities.atPlaces[keys[1]]
}

// keysOf returns the keys of an identity's two values; 0 = it lacks that one. The key of a GUID does not depend on its byte order.
func keysOf(i node.Identity) (keys [2]uint64) {
	if !i.GUID.IsZero() {
		slices.Sort(i.GUID[:])
		keys[0] = xxhash.Sum64(i.GUID[:])
	}
	if i.Serial != "" {
		keys[1] = xxhash.Sum64String(strings.ToUpper(i.Serial))
	}
	return keys
}

// put notes a node's identity; nil = the node is gone. It returns the other nodes that share a value with it, or have done so until now.
func (x *identities) put(uuid string, n *node.Node) (related []string) {
	id := xxhash.Sum64String(uuid)
	var now [2]uint64
	if n != nil && n.Machine != nil {
		now = keysOf(n.Machine.Identity)
	}
	before := x.keys[id]
	for k := range now {
		related = x.appendFew(related, before[k], uuid)
		if before[k] != now[k] {
			x.move(uuid, before[k], now[k])
			related = x.appendFew(related, now[k], uuid)
		}
	}
	x.keys[id] = now
	if now == [2]uint64{} {
		delete(x.keys, id)
	}
	return related
}

// appendFew appends the other holders of a key, unless they are too many to be nodes of one machine.
func (x *identities) appendFew(related []string, key uint64, uuid string) []string {
	const few = 4
	if holders := x.holders[key]; len(holders) <= few {
		for _, other := range holders {
			if other != uuid {
				related = append(related, other)
			}
		}
	}
	return related
}

func (x *identities) move(uuid string, from, to uint64) {
	x.holders[from] = slices.DeleteFunc(x.holders[from], func(listed string) bool { return listed == uuid })
	if len(x.holders[from]) == 0 {
		delete(x.holders, from)
	}
	if to != 0 {
		x.holders[to] = append(x.holders[to], uuid)
	}
}

// Holders returns other nodes whose machines have a value of some identities. Of a value that many have, it returns some.
func (e *SharedBMCs) Holders(n *node.Node, identities ...node.Identity) (found []*node.Node) {
	for _, identity := range identities {
		for _, uuid := range e.candidates(identity, n.UUID) {
			other, ok := e.store.Node(uuid)
			if !ok || other.Machine == nil || !other.Machine.Shares(identity) {
				continue
			}
			if !slices.ContainsFunc(found, func(f *node.Node) bool { return f.UUID == uuid }) {
				found = append(found, other)
			}
		}
	}
	return found
}

func (e *SharedBMCs) candidates(identity node.Identity, except string) (uuids []string) {
	e.mu.RLock()
	defer e.mu.RUnlock()
	for _, key := range keysOf(identity) {
		holders := e.identities.holders[key]
		for _, uuid := range holders[:min(len(holders), mostHolders)] {
			if uuid != except {
				uuids = append(uuids, uuid)
			}
		}
	}
	return uuids
}

// otherWays returns the nodes that reach n's machine by another protocol (I6).
func (e *SharedBMCs) otherWays(n *node.Node) []*node.Node {
	if n.Machine == nil {
		return nil
	}
	return e.drivers.OtherWays(n, e.Holders(n, n.Machine.Identity))
}
