// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"container/heap"
	"net/netip"
	"sync"
	"time"

	"ferrite/internal/netutil/udpbatch"
)

// delays holds delayed replies in one heap, with reused buffers and no timer per packet.
type delays struct {
	mu   sync.Mutex // guards heap and free
	heap lateHeap
	free []*latePacket
	wake chan struct{} // capacity 1: the earliest reply changed
}

type latePacket struct {
	at    time.Time
	peer  netip.AddrPort
	local netip.Addr
	data  []byte
}

// lateHeap implements heap.Interface, with the earliest packet on top.
type lateHeap []*latePacket

func (h lateHeap) Len() int           { return len(h) }
func (h lateHeap) Less(i, j int) bool { return h[i].at.Before(h[j].at) }
func (h lateHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *lateHeap) Push(p any)        { *h = append(*h, p.(*latePacket)) }

func (h *lateHeap) Pop() any {
	p := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return p
}

func (d *delays) add(at time.Time, m *udpbatch.Msg) {
	d.mu.Lock()
	defer d.mu.Unlock()
	var p *latePacket
	if n := len(d.free); n > 0 {
		p, d.free = d.free[n-1], d.free[:n-1]
	} else {
		p = &latePacket{}
	}
	*p = latePacket{at, m.Peer, m.Local, append(p.data[:0], m.Data()...)}
	heap.Push(&d.heap, p)
	if d.heap[0] != p {
		return
	}
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

// due moves the due replies into b; next is the time until the next one.
func (d *delays) due(now time.Time, b *udpbatch.Batch) (n int, next time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for len(d.heap) > 0 && n < len(b.Msgs) {
		p := d.heap[0]
		if w := p.at.Sub(now); w > 0 {
			return n, w
		}
		b.Msgs[n].Set(p.peer, p.local, p.data)
		d.free = append(d.free, p)
		heap.Pop(&d.heap)
		n++
	}
	if len(d.heap) > 0 {
		return n, 0
	}
	return n, time.Hour
}

// sendLate sends delayed replies when their time has come; with latency on, nobody else sends on the batch path often,
// and SendOne may run beside it.
func (f *Fleet) sendLate(ended <-chan struct{}) {
	b := udpbatch.NewBatch(64)
	t := time.NewTimer(time.Hour)
	defer t.Stop()
	for {
		n, next := f.late.due(time.Now(), b)
		for i := range n {
			f.conn.SendOne(&b.Msgs[i])
		}
		f.stats.out.Add(uint64(n))
		t.Reset(next)
		select {
		case <-t.C:
		case <-f.late.wake:
		case <-ended:
			return
		}
	}
}
