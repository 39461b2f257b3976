// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package listcache

import (
	"encoding/binary"
	"strconv"
	"sync"
	"sync/atomic"
	"weak"

	"github.com/cespare/xxhash/v2"

	"ferrite/node"
)

// listTag is the ETag that a query for nodes had at one revision.
type listTag struct {
	query string
	rev   node.Rev
	tag   string
	page  *LastPage
}

// LastPage is the last answer to a query. The pointer is weak, so that it keeps no old version of a node alive.
type LastPage struct {
	mu   sync.Mutex
	page weak.Pointer[encodedPage]
}

func (l *LastPage) get() *encodedPage {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.page.Value()
}

func (l *LastPage) set(p *encodedPage) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.page = weak.Make(p)
}

// Tags remembers recent tags, so that a repeated query walks no node until something is committed.
type Tags [256]atomic.Pointer[listTag]

// Collect gathers the nodes of an answer and tags it without encoding them. query covers all that the answer depends on besides the
// records, and rev must have been read before. If the client has the tag already, the nodes and the page may be missing.
func (t *Tags) Collect(query []byte, rev node.Rev, clientHas func(tag string) bool, collect func() []*node.Node) (nodes []*node.Node, tag string, last *LastPage) {
	hash := xxhash.Sum64(query)
	slot := &t[hash%uint64(len(t))]
	known := slot.Load()
	if known == nil || known.query != string(query) {
		known = &listTag{query: string(query), page: new(LastPage)}
	} else if known.rev == rev && clientHas(known.tag) {
		return nil, known.tag, nil
	}
	nodes = collect()
	tag = WeakTag(hashNodes(hash, nodes))
	slot.Store(&listTag{known.query, rev, tag, known.page})
	return nodes, tag, known.page
}

// WeakTag formats a hash as a weak ETag.
func WeakTag(sum uint64) string { return `W/"` + strconv.FormatUint(sum, 16) + `"` }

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
