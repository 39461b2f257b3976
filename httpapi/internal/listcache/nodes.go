// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package listcache

import (
	"slices"
	"sync"
	"time"

	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

const (
	cacheLife      = 10 * time.Minute // then a variant starts over, which frees deleted nodes and unused entries
	maxVariants    = 16
	cacheEntryCost = 96 // bytes of an entry besides its JSON
)

// Nodes keeps the detailed JSON of nodes until they change. When it is full it admits nothing: clients read the fleet in
// cycles, and any eviction order would then miss every time.
type Nodes struct {
	Placement func() uint64 // changes whenever an unchanged node may have another conductor; nil = nothing is cached
	MaxBytes  func() int64

	mu       sync.RWMutex // guards the fields below and the variants
	variants map[Key]*variant
	bytes    int64
}

// Key is what the JSON depends on besides the record and the placement.
type Key struct {
	Minor int
	Base  string
	Who   policy.Principal // no field is redacted for it, but its rights decide which secrets it sees
}

type variant struct {
	placement uint64
	nodes     map[string]encodedNode // by UUID; nil = dropped
	bytes     int64
	expiry    *time.Timer
}

type encodedNode struct {
	rev  node.Rev
	json []byte // a comma, then the node; never modified
}

// variant finds or makes the entries for a key; nil = there is no room.
func (c *Nodes) variant(key Key, placement uint64) *variant {
	c.mu.RLock()
	v := c.variants[key]
	c.mu.RUnlock()
	if v != nil && v.placement == placement {
		return v
	}
	c.drop(func(v *variant) bool { return v.placement != placement })
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.variants[key] != nil || len(c.variants) >= maxVariants {
		return nil
	}
	if c.variants == nil {
		c.variants = map[Key]*variant{}
	}
	made := &variant{placement: placement, nodes: map[string]encodedNode{}}
	made.expiry = time.AfterFunc(cacheLife, func() { c.drop(func(v *variant) bool { return v == made }) })
	c.variants[key] = made
	return made
}

func (c *Nodes) drop(which func(*variant) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for key, v := range c.variants {
		if which(v) {
			v.expiry.Stop()
			c.bytes -= v.bytes
			v.nodes = nil
			delete(c.variants, key)
		}
	}
}

// Clear drops all entries.
func (c *Nodes) Clear() { c.drop(func(*variant) bool { return true }) }

func (c *Nodes) get(v *variant, n *node.Node) []byte {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if e := v.nodes[n.UUID]; e.json != nil && e.rev == n.Rev {
		return e.json[1:]
	}
	return nil
}

// encodedPage has the cache entries of a list's nodes. The next answer to the same query looks up only the nodes that differ.
type encodedPage struct {
	variant *variant
	nodes   []*node.Node
	entries [][]byte
}

// getAll returns the entry of each node, or nil where it has none. last may be nil.
func (c *Nodes) getAll(v *variant, nodes []*node.Node, last *encodedPage) [][]byte {
	entries := make([][]byte, len(nodes))
	c.mu.RLock()
	defer c.mu.RUnlock()
	for i, n := range nodes {
		if last != nil && last.variant == v && i < len(last.nodes) && last.nodes[i] == n {
			entries[i] = last.entries[i]
		} else if e := v.nodes[n.UUID]; e.rev == n.Rev {
			entries[i] = e.json
		}
	}
	return entries
}

// put returns the new entry, or nil if it was not admitted.
func (c *Nodes) put(v *variant, n *node.Node, json []byte) (entry []byte) {
	if c.Placement() != v.placement {
		return nil
	}
	limit := c.MaxBytes()
	c.mu.Lock()
	defer c.mu.Unlock()
	old, known := v.nodes[n.UUID]
	if v.nodes == nil || old.rev > n.Rev {
		return nil
	}
	var growth int64
	if known { // it makes room for others even if its successor does not fit
		delete(v.nodes, n.UUID)
		growth = -int64(len(old.json) + cacheEntryCost)
	}
	if size := int64(1 + len(json) + cacheEntryCost); c.bytes+growth+size <= limit {
		entry = slices.Concat([]byte{','}, json)
		v.nodes[n.UUID] = encodedNode{n.Rev, entry}
		growth += size
	}
	v.bytes += growth
	c.bytes += growth
	return entry
}

// Encoder appends nodes of the store with the fields of one request.
type Encoder struct {
	cache   *Nodes
	view    *wire.View
	variant *variant                 // nil = the fields are not cached
	fields  []*wire.Field[node.Node] // with a variant: the cached ones
	more    []*wire.Field[node.Node] // extensions behind the cached fields
}

// Encoder uses the cache only for reads of exactly the table's detailed fields. A few fields are encoded as fast as they are looked up,
// and redacted nodes are for one caller.
func (c *Nodes) Encoder(key Key, view *wire.View, fields []*wire.Field[node.Node], isRead bool) Encoder {
	detail := wire.Nodes.Detail(key.Minor)
	if c.Placement != nil && view.Redact == nil && isRead && len(fields) >= len(detail) && slices.Equal(fields[:len(detail)], detail) {
		if v := c.variant(key, c.Placement()); v != nil {
			return Encoder{c, view, v, detail, fields[len(detail):]}
		}
	}
	return Encoder{view: view, fields: fields}
}

// Append appends one node.
func (e Encoder) Append(b []byte, n *node.Node) []byte {
	view, start := e.view, len(b)
	if e.variant == nil {
		return wire.Nodes.Append(b, view, n, e.fields)
	}
	if b = append(b, e.cache.get(e.variant, n)...); len(b) == start {
		b = wire.Nodes.Append(b, view, n, e.fields)
		e.cache.put(e.variant, n, b[start:])
	}
	if len(e.more) > 0 { // joins two objects
		seam := len(b) - 1
		b = wire.Nodes.Append(b[:seam], view, n, e.more)
		b[seam] = ','
	}
	return b
}

// Parts returns head followed by the cache entries of the nodes, or nil if the cache cannot hold all of them.
func (e Encoder) Parts(head []byte, nodes []*node.Node, last *LastPage) [][]byte {
	if e.variant == nil || len(e.more) > 0 || last == nil {
		return nil
	}
	entries := e.cache.getAll(e.variant, nodes, last.get())
	var json []byte
	for i, n := range nodes {
		if entries[i] != nil {
			continue
		}
		json = wire.Nodes.Append(json[:0], e.view, n, e.fields)
		if entries[i] = e.cache.put(e.variant, n, json); entries[i] == nil {
			return nil
		}
	}
	last.set(&encodedPage{e.variant, nodes, entries})
	parts := append(append(make([][]byte, 0, len(nodes)+2), head), entries...)
	parts[1] = parts[1][1:] // no comma before the first node
	return parts
}
