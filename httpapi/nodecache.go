// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"slices"
	"sync"
	"time"

	"ferrite/httpapi/wire"
	"ferrite/node"
	"ferrite/policy"
)

const (
	cacheLife      = 10 * time.Minute // then a variant starts over, which frees deleted nodes and unused entries
	maxVariants    = 16
	cacheEntryCost = 96 // bytes of an entry besides its JSON
)

// nodeCache keeps the detailed JSON of nodes until they change (ADR 24). When it is full it admits nothing: clients read the fleet in
// cycles, and any eviction order would then miss every time.
type nodeCache struct {
	mu       sync.RWMutex // guards the fields below and the variants
	variants map[variantKey]*variant
	bytes    int64
}

// variantKey is what the JSON depends on besides the record and the placement.
type variantKey struct {
	minor int
	base  string
	who   policy.Principal // of system scope: its role decides which secrets it sees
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
func (c *nodeCache) variant(key variantKey, placement uint64) *variant {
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
		c.variants = map[variantKey]*variant{}
	}
	made := &variant{placement: placement, nodes: map[string]encodedNode{}}
	made.expiry = time.AfterFunc(cacheLife, func() { c.drop(func(v *variant) bool { return v == made }) })
	c.variants[key] = made
	return made
}

func (c *nodeCache) drop(which func(*variant) bool) {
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

func (c *nodeCache) clear() { c.drop(func(*variant) bool { return true }) }

func (c *nodeCache) get(v *variant, n *node.Node) []byte {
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
func (c *nodeCache) getAll(v *variant, nodes []*node.Node, last *encodedPage) [][]byte {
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
func (c *nodeCache) put(v *variant, n *node.Node, json []byte, limit int64) (entry []byte) {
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

// nodeEncoder appends nodes of the store with the fields of one request.
type nodeEncoder struct {
	r       *request
	variant *variant                 // nil = the fields are not cached
	fields  []*wire.Field[node.Node] // with a variant: the cached ones
	more    []*wire.Field[node.Node] // extensions behind the cached fields
}

// nodeEncoder uses the cache only for exactly the table's detailed fields. A few fields are encoded as fast as they are looked up, and
// redacted nodes are for one caller.
func (r *request) nodeEncoder(fields []*wire.Field[node.Node]) nodeEncoder {
	detail := wire.Nodes.Detail(r.minor())
	if r.s.cfg.Placement != nil && r.view.Redact == nil && r.ctx.IsGet() && len(fields) >= len(detail) && slices.Equal(fields[:len(detail)], detail) {
		if v := r.s.encoded.variant(variantKey{r.minor(), r.base, r.who}, r.s.placement()); v != nil {
			return nodeEncoder{r, v, detail, fields[len(detail):]}
		}
	}
	return nodeEncoder{r: r, fields: fields}
}

func (e nodeEncoder) append(b []byte, n *node.Node) []byte {
	s, view, start := e.r.s, &e.r.view, len(b)
	if e.variant == nil {
		return wire.Nodes.Append(b, view, n, e.fields)
	}
	if b = append(b, s.encoded.get(e.variant, n)...); len(b) == start {
		b = wire.Nodes.Append(b, view, n, e.fields)
		e.store(n, b[start:])
	}
	if len(e.more) > 0 { // joins two objects
		seam := len(b) - 1
		b = wire.Nodes.Append(b[:seam], view, n, e.more)
		b[seam] = ','
	}
	return b
}

func (e nodeEncoder) store(n *node.Node, json []byte) (entry []byte) {
	s := e.r.s
	if s.placement() != e.variant.placement {
		return nil
	}
	return s.encoded.put(e.variant, n, json, s.gate.Limits().CachedBytes)
}

// cachedNodes returns head followed by the cache entries of the nodes, or nil if the cache cannot hold all of them.
func (r *request) cachedNodes(head []byte, fields []*wire.Field[node.Node], nodes []*node.Node) [][]byte {
	e := r.nodeEncoder(fields)
	if e.variant == nil || len(e.more) > 0 || r.page == nil {
		return nil
	}
	entries := r.s.encoded.getAll(e.variant, nodes, r.page.get())
	var json []byte
	for i, n := range nodes {
		if entries[i] != nil {
			continue
		}
		json = wire.Nodes.Append(json[:0], &r.view, n, fields)
		if entries[i] = e.store(n, json); entries[i] == nil {
			return nil
		}
	}
	r.page.set(&encodedPage{e.variant, nodes, entries})
	parts := append(append(make([][]byte, 0, len(nodes)+2), head), entries...)
	parts[1] = parts[1][1:] // no comma before the first node
	return parts
}
