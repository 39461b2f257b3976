// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"encoding/binary"
	"runtime"
	"time"
)

// post puts a frame into the next packet for a member; false = it was not queued.
func (r *Router) post(to string, frame []byte) bool {
	r.mu.Lock()
	p := r.peers[to]
	if p == nil && !r.closed {
		p = &peer{out: make(chan []byte, waitingOut), stop: make(chan struct{}), ended: make(chan struct{})}
		r.peers[to] = p
		r.running.Go(func() { r.pump(to, p) })
	}
	r.mu.Unlock()
	if p == nil {
		return false
	}
	if len(frame) >= bulk {
		r.carries(to, len(frame))
	}
	select {
	case p.out <- frame:
		return true
	default:
		return false
	}
}

// pump sends a member's queued frames, batched into packets.
func (r *Router) pump(to string, p *peer) {
	defer close(p.ended)
	for {
		b := r.top()
		select {
		case f := <-p.out:
			b = append(b, f...)
		case <-p.stop:
			return
		case <-r.life.Done():
			return
		}
		runtime.Gosched() // senders that are ready to run share this packet
		for more := true; more && len(b) < maxPacket; {
			select {
			case f := <-p.out:
				b = append(b, f...)
			default:
				more = false
			}
		}
		r.t.Send(to, b)
	}
}

func head(kind byte, corr uint64, size int) []byte {
	b := make([]byte, 0, 13+size)
	b = append(b, kind)
	b = binary.BigEndian.AppendUint64(b, corr)
	return binary.BigEndian.AppendUint32(b, uint32(size))
}

// packet handles an incoming packet. Malformed data is dropped; the affected calls time out.
func (r *Router) packet(b []byte) {
	n, at := binary.Uvarint(b)
	if at <= 0 || n > uint64(len(b)-at) {
		return
	}
	from := string(b[at : at+int(n)])
	if len(b) >= bulk {
		r.carries(from, len(b))
	}
	b = b[at+int(n):]
	for len(b) >= 13 {
		kind, corr, size := b[0], binary.BigEndian.Uint64(b[1:]), int(binary.BigEndian.Uint32(b[9:]))
		if size > len(b)-13 {
			return
		}
		body := b[13 : 13+size]
		b = b[13+size:]
		switch kind {
		case frameCall:
			if size >= 4 {
				left := time.Duration(binary.BigEndian.Uint32(body)) * time.Millisecond
				r.begin(origin{from, corr}, left, append([]byte(nil), body[4:]...))
			}
		case frameReply, frameBusy:
			r.mu.Lock()
			if o := r.calls[corr]; o != nil && o.to == from {
				delete(r.calls, corr)
				o.busy = kind == frameBusy
				o.done <- append([]byte{}, body...)
			}
			r.mu.Unlock()
		case frameAsk:
			r.mu.Lock()
			kind := byte(frameLost)
			if r.serving[origin{from, corr}] != nil {
				kind = frameTaken
			}
			r.mu.Unlock()
			r.post(from, head(kind, corr, 0))
		case frameTaken, frameLost:
			r.mu.Lock()
			if o := r.calls[corr]; o != nil && o.to == from {
				o.heard.Store(true)
				if kind == frameLost { // its answer would have come before this
					delete(r.calls, corr)
					o.done <- nil
				}
			}
			r.mu.Unlock()
		case frameCancel:
			r.mu.Lock()
			if stop := r.serving[origin{from, corr}]; stop != nil {
				stop()
			}
			r.mu.Unlock()
		}
	}
}

// begin serves a call.
func (r *Router) begin(who origin, left time.Duration, body []byte) {
	select {
	case r.slots <- struct{}{}:
	default:
		r.post(who.from, head(frameBusy, who.corr, 0))
		return
	}
	ctx, stop := context.WithTimeout(r.life, left)
	r.mu.Lock()
	if r.closed {
		r.mu.Unlock()
		stop()
		<-r.slots
		return
	}
	r.serving[who] = stop
	r.running.Add(1)
	r.mu.Unlock()
	r.workers.Schedule(func() {
		defer r.running.Done()
		defer func() {
			stop()
			r.mu.Lock()
			delete(r.serving, who)
			r.mu.Unlock()
			<-r.slots
		}()
		answer := r.serve(ctx, body)
		r.post(who.from, append(head(frameReply, who.corr, len(answer)), answer...))
	})
}
