// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sol

import (
	"bytes"
	"container/heap"
	"math/rand/v2"
	"time"
)

// Two kinds of BMC and a network that loses, delays and reorders, in virtual time.

type packet struct {
	seq, ack, count, op byte
	data                []byte
}

type event struct {
	at time.Duration
	n  int
	f  func()
}

type events []event

func (e events) Len() int { return len(e) }
func (e events) Less(i, j int) bool {
	return e[i].at < e[j].at || e[i].at == e[j].at && e[i].n < e[j].n
}
func (e events) Swap(i, j int) { e[i], e[j] = e[j], e[i] }
func (e *events) Push(x any)   { *e = append(*e, x.(event)) }
func (e *events) Pop() any     { o := *e; x := o[len(o)-1]; *e = o[:len(o)-1]; return x }

type network struct {
	now          time.Duration
	n            int
	queue        events
	rnd          *rand.Rand
	loss         float64
	base, jitter time.Duration // one way
}

func (w *network) after(d time.Duration, f func()) {
	w.n++
	heap.Push(&w.queue, event{w.now + d, w.n, f})
}

func (w *network) delay() time.Duration {
	return w.base + time.Duration(w.rnd.Float64()*float64(w.jitter))
}

func (w *network) send(p packet, to func(packet)) {
	p.data = bytes.Clone(p.data)
	if w.rnd.Float64() >= w.loss { // a datagram that the network doubles is dropped by the session's replay window
		w.after(w.delay(), func() { to(p) })
	}
}

func next(s byte) byte { return s%15 + 1 }

type modelBMC interface {
	print([]byte) // the machine writes
	receive(packet)
	typed() []byte
}

// answering answers repeats, appends to its own, has room for 32 characters and gives up after 6 tries.
type answering struct {
	net            *network
	to             func(packet)
	got, room, out []byte
	last, lastLen  byte
	seq            byte
	waiting        bool
	timer, sends   int
}

func (b *answering) typed() []byte { return b.got }

func (b *answering) print(d []byte) {
	if b.out = append(b.out, d...); !b.waiting {
		b.sends = 0
		b.flush(false)
	}
}

func (b *answering) flush(ack bool) {
	p := packet{seq: b.seq, data: b.out[:min(len(b.out), 255)]}
	if ack {
		p.ack, p.count = b.last, b.lastLen
	}
	b.waiting = true
	b.net.send(p, b.to)
	b.timer++
	t := b.timer
	b.net.after(time.Second, func() {
		if t != b.timer || !b.waiting {
			return
		}
		if b.sends++; b.sends > 5 {
			b.out, b.waiting, b.seq = nil, false, next(b.seq)
			return
		}
		b.flush(false)
	})
}

func (b *answering) receive(p packet) {
	answer, full := p.seq != 0, byte(0)
	if p.seq != 0 && p.seq != b.last {
		b.last = p.seq
		n := min(len(p.data), 32-len(b.room))
		b.room = append(b.room, p.data[:n]...)
		if b.lastLen = byte(n); len(b.room) == 32 {
			full = 0x40
		}
		b.net.after(3*time.Millisecond, func() { b.got, b.room = append(b.got, b.room...), nil })
	}
	if p.ack == b.seq && b.waiting {
		b.seq = next(b.seq)
		b.out = b.out[min(int(p.count), len(b.out)):]
		b.waiting, b.sends = false, 0
		if len(b.out) > 0 {
			b.flush(answer)
			answer = false
		}
	}
	if answer {
		b.net.send(packet{ack: b.last, count: b.lastLen, op: full}, b.to)
	}
}

// silent drops whatever does not bear the number that it expects, and repeats every 100 ms; after 8 tries it sends the same under a new number.
type silent struct {
	net     *network
	to      func(packet)
	got     []byte
	out     []byte
	pending *packet
	in, seq byte
	left    int
	timer   int
}

func (b *silent) typed() []byte { return b.got }

func (b *silent) print(d []byte) {
	if b.out = append(b.out, d...); b.pending == nil {
		t := b.timer
		b.net.after(20*time.Millisecond, func() {
			if t == b.timer && b.pending == nil && len(b.out) > 0 {
				b.fresh(0, 0)
			}
		})
	}
}

func (b *silent) fresh(ack, count byte) {
	b.seq = next(b.seq)
	b.pending = &packet{seq: b.seq, ack: ack, count: count, data: bytes.Clone(b.out[:min(len(b.out), 255)])}
	b.left = 7
	b.repeat()
}

func (b *silent) repeat() {
	b.net.send(*b.pending, b.to)
	b.timer++
	t := b.timer
	b.net.after(100*time.Millisecond, func() {
		if t != b.timer || b.pending == nil {
			return
		}
		if b.left--; b.left >= 0 {
			b.repeat()
			return
		}
		b.fresh(0, 0)
	})
}

func (b *silent) receive(p packet) {
	if p.seq != 0 && p.seq != b.in || p.ack != 0 && p.ack != b.seq {
		return
	}
	if p.ack != 0 && b.pending != nil {
		if int(p.count) != len(b.pending.data) {
			b.repeat()
			return
		}
		b.out, b.pending = b.out[p.count:], nil
		if b.timer++; len(b.out) > 0 && p.seq == 0 {
			b.fresh(0, 0)
		}
	}
	if p.seq == 0 {
		return
	}
	b.got, b.in = append(b.got, p.data...), next(b.in)
	if b.pending == nil && len(b.out) > 100 {
		b.fresh(p.seq, byte(len(p.data)))
		return
	}
	b.net.send(packet{ack: p.seq, count: byte(len(p.data))}, b.to)
}
