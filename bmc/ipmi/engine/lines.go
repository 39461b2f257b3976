// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"container/heap"
	"net/netip"

	"ferrite/bmc/ipmi/rmcp"
)

// lineTimers is a heap of all lines of a shard, the one that is due first on top. Lines stay out of the wheel, so that the power
// sweep pays nothing for them.
type lineTimers []*line

// Len is part of heap.Interface.
func (t *lineTimers) Len() int { return len(*t) }

// Less is part of heap.Interface.
func (t *lineTimers) Less(i, j int) bool { return (*t)[i].due < (*t)[j].due }

// Swap is part of heap.Interface.
func (t *lineTimers) Swap(i, j int) {
	h := *t
	h[i], h[j] = h[j], h[i]
	h[i].index, h[j].index = i, j
}

// Push is part of heap.Interface.
func (t *lineTimers) Push(x any) {
	l, _ := x.(*line)
	l.index = len(*t)
	*t = append(*t, l)
}

// Pop is part of heap.Interface.
func (t *lineTimers) Pop() any {
	h := *t
	l := h[len(h)-1]
	h[len(h)-1] = nil
	*t = h[:len(h)-1]
	return l
}

// set moves a line's timer to the tick after due, so that one wake-up serves many keepalives.
func (t *lineTimers) set(l *line, due int64) {
	if due = (due/int64(tick) + 1) * int64(tick); due != l.due {
		l.due = due
		heap.Fix(t, l.index)
	}
}

func (sh *shard) addLine(l *line) {
	sh.lines[l.sess.Own] = l
	heap.Push(&sh.lineTimers, l)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	sh.newestLine[l.addr] = l
}

func (sh *shard) removeLine(l *line) {
	if l.conn.Abandoned() && sh.lineAt(l.addr) == l {
		sh.abandoned.add(l.addr)
	}
	delete(sh.lines, l.sess.Own)
	heap.Remove(&sh.lineTimers, l.index)
	l.sess, l.conn = nil, nil
	sh.stats.sessions.Add(-1)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if sh.newestLine[l.addr] == l {
		delete(sh.newestLine, l.addr)
	}
	close(l.released)
}

// lineAt returns the BMC's line, or nil.
func (sh *shard) lineAt(a netip.AddrPort) *line {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	return sh.newestLine[a]
}

// tickLines serves the lines that their users have woken and those whose timer is due.
func (sh *shard) tickLines(woken []*line) {
	for _, l := range woken {
		l.woken.Store(false)
		l.tick()
	}
	// One batch a turn: the answers to thousands of packets at once would overflow the receive buffer.
	for n := 0; n < batch && len(sh.lineTimers) > 0 && sh.lineTimers[0].due <= sh.now; n++ {
		sh.lineTimers[0].tick()
	}
}

// shutdownLines makes all lines due, so that tickLines closes them.
func (sh *shard) shutdownLines() {
	for _, l := range sh.lineTimers {
		l.due = 0
	}
}

// linePacket handles a datagram that belongs to no record's session.
func (sh *shard) linePacket(b []byte, h rmcp.Header, from netip.AddrPort) rmcp.Reason {
	switch l := sh.lines[h.ID]; {
	case l == nil:
		return rmcp.DropSession
	case from != l.addr:
		return rmcp.DropSource
	case sh.shuttingDown && !l.ended.Load(): // the packet would move its timer
		return rmcp.DropLate
	default:
		return l.packet(b, h)
	}
}
