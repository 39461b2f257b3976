// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/internal/sched/workers"
)

// Errors of a call.
var (
	// ErrLost: the member went away, or did not answer in time. Whether it did what was asked is not known.
	ErrLost = errors.New("the conductor that was asked gave no answer: the outcome is not known")
	// ErrBusy: the member has too many calls under way; it did nothing.
	ErrBusy = errors.New("the conductor that was asked has too many requests under way")
	// ErrTooLarge: the call has more than MostBody bytes; it was not sent.
	ErrTooLarge = fmt.Errorf("the request is too large to go from one conductor to another: wanted at most %d MB", MostBody>>20)
)

// MostBody is how many bytes a call or an answer may have: twice what the longest event log of a machine takes. Handlers must keep
// their answers within it.
const MostBody = 16 << 20

// What a packet holds: the sender's address, then frames with a kind, a number, and for calls the time left.
const (
	frameCall   = 1
	frameReply  = 2
	frameCancel = 3
	frameBusy   = 4
	frameAsk    = 5 // is this call under way?
	frameTaken  = 6 // it is
	frameLost   = 7 // it is not
)

// A packet may be lost with its stream, and with it a call or an answer. So a waiting caller asks every askTime whether the call is
// under way, and gives up after maxSilence without an answer to that.
const (
	askTime    = time.Second
	maxSilence = 3 // times askTime
)

// Under heavy traffic between two members, probes queue behind it. Silence is ignored for as long as the transfer may take.
const (
	bulk     = 64 << 10 // minimum size in bytes at which a frame or a packet is counted
	bulkRate = 4 << 20  // worst-case throughput in bytes per second
	bulkMost = 30 * time.Second
)

const (
	maxServing = 8192    // calls under way from others
	maxPacket  = 1 << 20 // bytes after which a packet takes no more frames
	waitingOut = 4096    // frames that wait for a peer
)

// Router makes calls to other members and answers theirs: many calls and answers share a packet, each has a deadline, and
// a caller that gives up says so on the same stream, so that a call that waited in a paused process is not run afterwards (S6).
type Router struct {
	t     Transport
	serve func(ctx context.Context, body []byte) []byte

	life    context.Context
	end     context.CancelFunc
	running sync.WaitGroup
	slots   chan struct{}
	workers workers.Pool // serve calls

	diverted sync.Map // the Diversion of each address that does not answer

	mu      sync.Mutex // guards below
	next    uint64
	calls   map[uint64]*outgoing
	serving map[origin]context.CancelFunc
	peers   map[string]*peer
	closed  bool
}

type outgoing struct {
	to   string
	done chan []byte // holds 1; nil = lost
	busy bool
	quit bool // its caller gives up: the member must be notified

	heard atomic.Bool // since the last probe
}

type origin struct {
	from string
	corr uint64
}

// peer is the send queue for one member.
type peer struct {
	out   chan []byte
	stop  chan struct{}
	ended chan struct{} // closed when nothing is sent any more
	quiet time.Time     // until then its silence is ignored; guarded by the router's mu
}

// carries accounts for n bytes sent to or received from a member, and reports whether its silence is to be ignored now.
func (r *Router) carries(member string, n int) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	p, now := r.peers[member], time.Now()
	if p == nil {
		return false
	}
	if n >= bulk {
		if p.quiet.Before(now) {
			p.quiet = now
		}
		p.quiet = p.quiet.Add(time.Duration(n) * time.Second / bulkRate)
		if most := now.Add(bulkMost); p.quiet.After(most) {
			p.quiet = most
		}
	}
	return now.Before(p.quiet)
}

// NewRouter routes over a transport. serve answers the calls of others, each in a goroutine of its own; its context ends at
// the caller's deadline or when the caller gives up.
func NewRouter(t Transport, serve func(ctx context.Context, body []byte) []byte) *Router {
	r := &Router{t: t, serve: serve, slots: make(chan struct{}, maxServing), calls: map[uint64]*outgoing{}, serving: map[origin]context.CancelFunc{}, peers: map[string]*peer{}}
	r.next = rand.Uint64() // distinguishes this process's calls from those of the one before at the same address, whose answers may still come
	r.life, r.end = context.WithCancel(context.Background())
	t.Handle(r.packet)
	return r
}

// Call asks a member. The error is ErrLost, ErrBusy, ErrTooLarge or ErrNoPath, or that the router is closed.
func (r *Router) Call(ctx context.Context, to string, body []byte) ([]byte, error) {
	if len(body) > MostBody {
		return nil, ErrTooLarge
	}
	if d, ok := r.diverted.Load(to); ok {
		return d.(Diversion).call(ctx, body)
	}
	left := time.Minute
	if at, ok := ctx.Deadline(); ok {
		left = time.Until(at)
	}
	if left <= 0 {
		return nil, context.DeadlineExceeded
	}
	o := &outgoing{to: to, done: make(chan []byte, 1)}
	r.mu.Lock()
	if r.closed {
		r.mu.Unlock()
		return nil, errors.New("cluster: the router is closed")
	}
	r.next++
	corr := r.next
	r.calls[corr] = o
	r.mu.Unlock()
	defer func() {
		r.mu.Lock()
		delete(r.calls, corr)
		r.mu.Unlock()
	}()
	b := head(frameCall, corr, len(body)+4)
	b = binary.BigEndian.AppendUint32(b, uint32(min(left/time.Millisecond, 1<<31-1)))
	if !r.post(to, append(b, body...)) {
		return nil, ErrBusy
	}
	ask := time.NewTicker(askTime)
	defer ask.Stop()
	for silent := 0; silent < maxSilence; {
		select {
		case b := <-o.done:
			switch {
			case o.busy:
				return nil, ErrBusy
			case b == nil && !o.quit:
				return nil, ErrLost
			case b != nil:
				return b, nil
			}
		case <-ask.C:
			if silent++; o.heard.Swap(false) || r.carries(to, 0) {
				silent = 0
			}
			r.post(to, head(frameAsk, corr, 0))
			continue
		case <-ctx.Done():
		case <-r.life.Done():
		}
		break
	}
	r.post(to, head(frameCancel, corr, 0))
	return nil, ErrLost
}

// flushTime is how long the transport may take to send cancellations to a member that is gone.
const flushTime = 20 * time.Millisecond

// Gone fails the pending calls to a member that has left the View. The member may only be paused and read them later, so cancellations
// are sent on the same stream before it is dropped (S6).
func (r *Router) Gone(addr string) {
	r.diverted.Delete(addr)
	var lost []byte
	r.mu.Lock()
	for corr, o := range r.calls {
		if o.to == addr {
			delete(r.calls, corr)
			o.done <- nil
			lost = append(lost, head(frameCancel, corr, 0)...)
		}
	}
	p := r.peers[addr]
	delete(r.peers, addr)
	r.mu.Unlock()
	if p != nil {
		close(p.stop)
		<-p.ended // no call comes after its cancellation
	}
	if len(lost) > 0 {
		r.t.Send(addr, append(r.top(), lost...))
		time.Sleep(flushTime)
	}
	r.t.Drop(addr)
}

// Keep fails the pending calls to all other addresses: under a frozen View (S7) a call may begin after Gone, and would never be
// answered.
func (r *Router) Keep(living []string) {
	var gone []string
	r.mu.Lock()
	for _, o := range r.calls {
		if !slices.Contains(living, o.to) && !slices.Contains(gone, o.to) {
			gone = append(gone, o.to)
		}
	}
	r.mu.Unlock()
	for _, addr := range gone {
		r.Gone(addr)
	}
}

// GiveUp fails the pending calls to a live member that cannot serve them. Cancellations follow the calls on the same stream, so the
// member does not start those that it has not started yet (S6).
func (r *Router) GiveUp(addr string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for corr, o := range r.calls {
		if o.to == addr {
			delete(r.calls, corr)
			o.quit = true
			o.done <- nil
		}
	}
}

// top returns the packet header: the sender's address.
func (r *Router) top() []byte {
	return append(binary.AppendUvarint(nil, uint64(len(r.t.Addr()))), r.t.Addr()...)
}

// Close ends calls of both directions and waits for those that are served.
func (r *Router) Close() error {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	r.end()
	err := r.t.Close()
	r.running.Wait()
	r.workers.Close()
	return err
}
