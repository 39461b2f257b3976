// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"encoding/binary"
	"fmt"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"ferrite/httpapi/wire"
	"ferrite/node"
)

// listTag is the ETag that a query for nodes had at one revision.
type listTag struct {
	query uint64
	rev   node.Rev
	tag   string
}

// listTags remembers recent tags, so that a repeated query walks no node until something is committed.
type listTags [256]atomic.Pointer[listTag]

// taggedNodes collects the nodes of an answer and tags it without encoding them. rev must have been read before. If the client has
// that answer already, unchanged is true and the nodes may be missing.
func (r *request) taggedNodes(rev node.Rev, fields []*wire.Field[node.Node], collect func() []*node.Node) (nodes []*node.Node, unchanged bool) {
	if r.s.cfg.Placement == nil || r.s.cfg.Changes == nil || showsLiveData(fields) {
		return collect(), false
	}
	query := r.queryHash()
	slot := &r.s.tags[query%uint64(len(r.s.tags))]
	if known := slot.Load(); known != nil && known.query == query && known.rev == rev {
		if r.validator.tag = known.tag; r.clientHasAnswer() {
			return nil, true
		}
	}
	nodes = collect()
	r.validator.tag = hashTag(hashNodes(query, nodes))
	slot.Store(&listTag{query, rev, r.validator.tag})
	return nodes, r.clientHasAnswer()
}

// queryHash covers all that a list depends on besides the records.
func (r *request) queryHash() uint64 {
	var room [256]byte
	b := binary.LittleEndian.AppendUint64(room[:0], r.s.placement())
	b = binary.AppendVarint(b, int64(r.minor()))
	return xxhash.Sum64(append(append(append(b, r.viewKey()...), r.base...), r.ctx.RequestURI()...))
}

func hashNodes(seed uint64, nodes []*node.Node) uint64 {
	var h xxhash.Digest
	h.ResetWithSeed(seed)
	var room [1024]byte
	b := room[:0]
	for _, n := range nodes {
		if len(b) > len(room)-64 {
			_, _ = h.Write(b)
			b = room[:0]
		}
		b = binary.LittleEndian.AppendUint64(append(b, n.UUID...), uint64(n.Rev))
	}
	_, _ = h.Write(b)
	return h.Sum64()
}

// showsLiveData reports whether a field comes from the memory of the node's owner, and so changes without a commit.
func showsLiveData(fields []*wire.Field[node.Node]) bool {
	for _, f := range fields {
		if live, _ := wire.OfOwner(f.Name); live {
			return true
		}
	}
	return false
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
	if r.who.System {
		return ""
	}
	return fmt.Sprintf("%#v", r.who)
}
