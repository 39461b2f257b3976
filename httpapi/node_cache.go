// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"encoding/binary"
	"slices"

	"ferrite/httpapi/internal/listcache"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// nodeEncoder encodes nodes for this request, from the cache where it can.
func (r *request) nodeEncoder(fields []*wire.Field[node.Node]) listcache.Encoder {
	return r.s.encoded.Encoder(listcache.Key{Minor: r.minor(), Base: r.base, Who: r.who}, &r.view, fields, r.ctx.IsGet())
}

// cachedNodes returns head followed by the cache entries of the nodes, or nil.
func (r *request) cachedNodes(head []byte, fields []*wire.Field[node.Node], nodes []*node.Node) [][]byte {
	return r.nodeEncoder(fields).Parts(head, nodes, r.page)
}

// walkIndex yields the candidates for a page in its order, or reports false if no index helps.
func (r *request) walkIndex(p *paging[node.Node], fn func(*node.Node) bool) bool {
	return r.s.indexes.Walk(listcache.Query{SortKey: p.sortKey, Desc: p.desc, After: p.after}, r.arg, fn)
}

// taggedNodes collects the nodes of an answer and tags it without encoding them. rev must have been read before. If the client has
// that answer already, unchanged is true and the nodes may be missing.
func (r *request) taggedNodes(rev node.Rev, fields []*wire.Field[node.Node], collect func() []*node.Node) (nodes []*node.Node, unchanged bool) {
	if r.s.cfg.Placement == nil || showsLiveData(fields) || r.untracked != "" {
		return collect(), false
	}
	var room [256]byte
	clientHas := func(tag string) bool { return r.hasTag("If-None-Match", tag, true) }
	nodes, r.validator.tag, r.page = r.s.tags.Collect(r.appendQueryKey(room[:0]), rev, clientHas, collect)
	return nodes, r.clientHasAnswer()
}

// appendQueryKey covers all that a list depends on besides the records.
func (r *request) appendQueryKey(b []byte) []byte {
	b = binary.LittleEndian.AppendUint64(b, r.s.placement())
	b = binary.AppendVarint(b, int64(r.minor()))
	b = binary.AppendVarint(b, int64(r.s.gate.Limits().Page))
	return append(append(append(append(b, r.viewKey()...), r.base...), 0), r.ctx.RequestURI()...)
}

// showsLiveData reports whether a field changes without its node's revision.
func showsLiveData(fields []*wire.Field[node.Node]) bool {
	return slices.ContainsFunc(fields, func(f *wire.Field[node.Node]) bool { return f.Volatile })
}

// placement changes whenever the conductor of an unchanged node may have changed.
func (s *Server) placement() uint64 {
	if s.cfg.Placement == nil {
		return 0
	}
	return s.cfg.Placement()
}

// viewKey is equal for callers who see the same nodes with the same values.
func (r *request) viewKey() string {
	if r.who.Unrestricted() {
		return ""
	}
	return r.who.Key()
}
