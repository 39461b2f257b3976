// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"encoding/binary"
	"fmt"
	"sync"
	"sync/atomic"
	"weak"

	"github.com/cespare/xxhash/v2"

	"ferrite/httpapi/wire"
	"ferrite/node"
)

// listTag is the ETag that a query for nodes had at one revision.
type listTag struct {
	query string
	rev   node.Rev
	tag   string
	page  *lastPage
}

// lastPage is the last answer to a query. The pointer is weak, so that it keeps no old version of a node alive.
type lastPage struct {
	mu   sync.Mutex
	page weak.Pointer[encodedPage]
}

func (l *lastPage) get() *encodedPage {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.page.Value()
}

func (l *lastPage) set(p *encodedPage) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.page = weak.Make(p)
}

// listTags remembers recent tags, so that a repeated query walks no node until something is committed.
type listTags [256]atomic.Pointer[listTag]

// taggedNodes collects the nodes of an answer and tags it without encoding them. rev must have been read before. If the client has
// that answer already, unchanged is true and the nodes may be missing.
func (r *request) taggedNodes(rev node.Rev, fields []*wire.Field[node.Node], collect func() []*node.Node) (nodes []*node.Node, unchanged bool) {
	if r.s.cfg.Placement == nil || r.s.cfg.Changes == nil || showsLiveData(fields) {
		return collect(), false
	}
	var room [256]byte
	query := r.appendQueryKey(room[:0])
	hash := xxhash.Sum64(query)
	slot := &r.s.tags[hash%uint64(len(r.s.tags))]
	known := slot.Load()
	if known == nil || known.query != string(query) {
		known = &listTag{query: string(query), page: new(lastPage)}
	} else if r.validator.tag = known.tag; known.rev == rev && r.clientHasAnswer() {
		return nil, true
	}
	nodes, r.page = collect(), known.page
	r.validator.tag = hashTag(hashNodes(hash, nodes))
	slot.Store(&listTag{known.query, rev, r.validator.tag, known.page})
	return nodes, r.clientHasAnswer()
}

// appendQueryKey covers all that a list depends on besides the records.
func (r *request) appendQueryKey(b []byte) []byte {
	b = binary.LittleEndian.AppendUint64(b, r.s.placement())
	b = binary.AppendVarint(b, int64(r.minor()))
	b = binary.AppendVarint(b, int64(r.s.gate.Limits().Page))
	return append(append(append(append(b, r.viewKey()...), r.base...), 0), r.ctx.RequestURI()...)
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
	if r.who.Unrestricted() {
		return ""
	}
	return fmt.Sprintf("%#v", r.who)
}
