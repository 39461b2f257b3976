// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"crypto/aes"
	crand "crypto/rand"
	"encoding/binary"
	"log/slog"
	"math/rand/v2"
	"net/netip"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/bmc/ipmi/rmcp"
)

// shard is a few sockets and the one goroutine that owns every record on them.
type shard struct {
	callers atomic.Int32 // foreground calls under way

	cfg    *Config
	log    *slog.Logger
	order  []*rmcp.Suite
	wanted atomic.Int32 // divisor of the rates; see reshare
	spread int          // shards that a subnet's BMCs are on
	window int          // BMCs that may have something outstanding at once
	stats  counters
	start  time.Time // shard time 0
	stop   chan struct{}
	ended  chan struct{}

	socks    sockets
	returned [portCount]chan struct{} // gives a lent batch back to watch

	// Owned by the goroutine.
	arrival      port  // of the packet that is being handled
	now          int64 // nanoseconds of shard time
	wheel        wheel
	fire         func(*record)
	ready        queue // records that want to begin
	urgentLogins queue // records with a foreground call that wait for a handshake token
	loginQueue   queue // other records that wait for one
	logins       logins
	inflight     int
	slots        []*record // by console session id; slot 0 is never used
	free         []uint32
	handshakes   map[netip.AddrPort]*record // handshakes under way
	owesGreeting addressSet                 // BMCs that have answered nothing since their last greeting
	dropped      droppedPackets
	spare        *waiter
	rng          *rand.Rand
	random       [1024]byte // unused random bytes for IVs are at randomAt and after
	randomAt     int
	work         []request
	at           *record // record that is being worked on, for rescue
	shuttingDown bool    // Close was called
	shutdownBy   int64

	attentiveTill int64         // a foreground call may wait for a packet until then
	gathered      *time.Timer   // ends a pause for gathering packets
	roused        chan struct{} // ends it early
	pauses        *bucket       // limits those pauses

	all     *bucket                    // of the whole shard
	probing map[netip.AddrPort]*record // probes under way
	quiet   int64                      // no session is opened for readings before

	lines      map[uint32]*line // by our session id
	lineTimers lineTimers
	abandoned  addressSet // BMCs at which our last console may have stayed active

	mu       sync.Mutex // guards below
	nets     map[netip.Prefix]*bucket
	inbox    []request
	lent     [portCount]int             // datagrams that watch has received
	records  map[netip.AddrPort]*record // one of each BMC's; the others are its siblings
	paced    map[netip.AddrPort]int64   // when the last mutating command to a BMC ended
	sleeping sleep                      // how to wake the goroutine
	closed   bool                       // the goroutine has ended or is about to

	newestLine map[netip.AddrPort]*line
	wokenLines []*line // have new input, or were closed
}

func newShard(cfg *Config, socks sockets, rate float64) *shard {
	var seed [32]byte
	_, _ = crand.Read(seed[:]) // never fails
	sh := &shard{
		cfg: cfg, log: cfg.Logger, order: cfg.order(), logins: logins{rate: rate, share: 1}, spread: cfg.shards(), window: cfg.Window, start: time.Now(), socks: socks,
		owesGreeting: addressSet{}, abandoned: addressSet{},
		stop: make(chan struct{}), ended: make(chan struct{}), roused: make(chan struct{}, 1), slots: make([]*record, 1),
		rng: rand.New(rand.NewChaCha8(seed)),
		all: newBucket(cfg.Rate/float64(cfg.shards()), 1), probing: map[netip.AddrPort]*record{}, nets: map[netip.Prefix]*bucket{},
		handshakes: map[netip.AddrPort]*record{}, records: map[netip.AddrPort]*record{}, paced: map[netip.AddrPort]int64{},
		pauses: newBucket(gatherRate, 1), lines: map[uint32]*line{}, newestLine: map[netip.AddrPort]*line{},
	}
	if room := socks[mainPort].capacity() / packetWeight; room > 0 { // more answers at once than fit would be lost
		sh.window = min(sh.window, max(room, batch))
	}
	sh.wanted.Store(1)
	sh.randomAt = len(sh.random)
	sh.fire = sh.expired
	return sh
}

func (sh *shard) clock() int64 { return int64(time.Since(sh.start)) }

// loop runs until Close. Each turn takes requests, fires timers, starts what may start, sends, and takes packets.
func (sh *shard) loop() {
	defer close(sh.ended)
	awaitWatchers := sh.startWatchers()
	defer awaitWatchers()

	for busy := false; ; {
		sh.now = sh.clock()
		sh.take()
		busy = busy || len(sh.work) > 0
		sh.wheel.advance(sh.now, sh.fire)
		sh.pump()
		sh.socks.flush()
		if sh.finished() {
			return
		}
		n, err := sh.socks[mainPort].receive()
		switch {
		case n > 0 || err != nil:
		case busy && sh.hasCrowd():
			time.Sleep(crowdPause)
		case busy && sh.mayGather():
			sh.gather()
		default:
			n, err = sh.sleep()
		}
		if err != nil {
			sh.stats.socketErrors.Add(1)
		}
		if busy = n > 0; busy {
			sh.now = sh.clock()
			sh.handleBatch(mainPort, n)
		}
	}
}

// take handles the requests and lent batches queued since the last turn.
func (sh *shard) take() {
	sh.mu.Lock()
	sh.work, sh.inbox = sh.inbox, sh.work[:0]
	woken := sh.wokenLines
	sh.wokenLines = nil
	lent := sh.lent
	clear(sh.lent[:])
	sh.mu.Unlock()

	sh.handleLent(lent)
	sh.tickLines(woken)
	for i := range sh.work {
		sh.request(&sh.work[i])
		sh.work[i] = request{}
	}
	if !sh.shuttingDown {
		select {
		case <-sh.stop:
			sh.shutdown()
		default:
		}
	}
}

// stopped reports whether Close was called, but not yet noticed.
func (sh *shard) stopped() bool {
	if sh.shuttingDown {
		return false
	}
	select {
	case <-sh.stop:
		return true
	default:
		return false
	}
}

// iv returns 16 fresh bytes from crypto/rand, for one packet or one handshake.
func (sh *shard) iv() []byte {
	if sh.randomAt+aes.BlockSize > len(sh.random) {
		_, _ = crand.Read(sh.random[:]) // never fails
		sh.randomAt = 0
	}
	b := sh.random[sh.randomAt : sh.randomAt+aes.BlockSize]
	sh.randomAt += aes.BlockSize
	return b
}

// jittered is d +- 20 %.
func (sh *shard) jittered(d time.Duration) time.Duration {
	return time.Duration(float64(d) * (0.8 + 0.4*sh.rng.Float64()))
}

// packetWeight is the receive buffer space that the kernel charges for a small datagram, in bytes.
const packetWeight = 1024

const (
	slotBits = 20
	slotMask = 1<<slotBits - 1
)

// newID makes a console session id: the record's slot, and random bits above it that differ from those before.
func (sh *shard) newID(r *record, before uint32) uint32 {
	if r.slot == 0 {
		if n := len(sh.free); n > 0 {
			r.slot = sh.free[0]
			sh.free = sh.free[1:]
			sh.slots[r.slot] = r
		} else {
			r.slot = uint32(len(sh.slots))
			sh.slots = append(sh.slots, r)
		}
	}
	for {
		id := binary.LittleEndian.Uint32(sh.iv())&^slotMask | r.slot
		if id != before && sh.lines[id] == nil && (r.closing.Session == nil || id != r.closing.Own) {
			return id
		}
	}
}

// bySession finds the record that a console session id belongs to.
func (sh *shard) bySession(id uint32) *record {
	if i := id & slotMask; int(i) < len(sh.slots) {
		return sh.slots[i]
	}
	return nil
}

// rescue confines a panic to the record that caused it.
func (sh *shard) rescue() {
	p := recover()
	if p == nil {
		return
	}
	sh.stats.panics.Add(1)
	r := sh.at
	address := ""
	if r != nil {
		address = r.Addr.String()
	}
	sh.log.Error("the IPMI engine failed on a BMC, which is left alone for a while", "bmc", address, "panic", p, "stack", string(debug.Stack()))
	if r != nil {
		sh.quarantine(r)
	}
}
