// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"context"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/actors/internal/latency"
	"ferrite/bmc"
	"ferrite/node"
	"ferrite/persistence"
)

// Reporter receives the samples that need a decision.
type Reporter interface {
	// Report hands a sample to a node's actor, which calls done once when it has finished with it. It returns false if the node is not
	// active. It must neither block nor call the sweep or done itself.
	Report(uuid string, sample node.Msg, done func()) bool
}

// Config is what a Sweep needs.
type Config struct {
	Reporter Reporter
	Store    persistence.Store      // holds the nodes of other conductors, and the outages
	Drivers  map[string]*bmc.Driver // by interface name
	Skills   node.Drivers
	Latency  *latency.Table
	Logger   *slog.Logger
	Clock    func() time.Time
	Self     node.Owner                  // without an epoch
	Members  func() []node.Owner         // the living conductors, this one included
	Wanted   func(*node.Node) bool       // reports whether a node is this conductor's; nil = all are
	Owner    func(*node.Node) string     // names the conductor of a node, "" = none; nil = there are no others
	Shared   func(*node.Node) string     // names the other nodes with the same machine (S15)
	Identify func(string, node.Question) // has the machine of a node identified; it must not block. nil = none is
	Settle   time.Duration               // how long a subnet must be healthy before other conductors learn of it

	NeedsMAC func(*node.Node) bool // only the MAC address of its BMC can identify the machine; nil = that is never so
	Hints    bool                  // Hint will be called, so addresses are indexed

	// Excused is called for each reading that may fail only here, and reports whether it must not count (S21).
	// last says that it would begin a maintenance. It must not block. nil = all count.
	Excused func(uuid, subnet string, last bool) bool
}

// Settings are the options that can change while a sweep runs.
type Settings struct {
	Interval time.Duration // between the readings of a node; 0 = no power sync
	Recovery time.Duration // between the readings of a node in power failure; 0 = none
	Stagger  time.Duration // between the forced power-ons of a subnet; 0 = they do not wait
	Topic    string        // subject prefix of outage notifications; "" = none are published
	Format   string        // their notification_format
	Policy   *node.Policy
}

// Sweep polls each node at its own phase of the interval: a hash of the node, with jitter.
type Sweep struct {
	cfg      Config
	settings atomic.Pointer[Settings]

	// A writer of all and inOrder holds mu and then index, and a reader holds either. So Track does not wait for the wheel or a scan of all nodes.
	index   sync.RWMutex
	all     map[string]*entry
	inOrder []*entry    // the same, mostly as they lie in memory, which makes a scan several times faster
	closed  atomic.Bool // written under mu

	mu          sync.Mutex    // guards the fields below, and every entry's schedule
	tick        time.Duration // a turn has roundTicks of them
	slots       [wheelSlots]*entry
	now         uint64 // ticks since started
	sleepsUntil uint64 // while the alarm is set: the slots before this tick are empty, and now may lag
	started     time.Time
	ofRound     []*entry // the copy of inOrder that Round reads

	pending   pending
	addresses addressIndex
	nets      networks
	queue     sampleQueue
	stagger   stagger
	logged    sync.Map // a *rate.Sometimes for each cause of failures

	missed atomic.Pointer[map[string]bool] // see NoteMissed

	inFlight atomic.Int64 // polls without an answer yet
	enough   atomic.Int64 // a Round waits until this many polls are left, or noRound
	drained  wakeup       // inFlight has fallen to enough

	polls, matches, samples, failures, frozen atomic.Uint64
}

// wakeup wakes one goroutine. Signals that arrive before it looks are merged.
type wakeup chan struct{}

func (w wakeup) signal() {
	select {
	case w <- struct{}{}:
	default:
	}
}

// New returns a Sweep that polls nothing until Run.
func New(cfg Config, settings Settings) *Sweep {
	s := &Sweep{cfg: cfg, all: map[string]*entry{}, tick: tickOf(settings), started: time.Now(), drained: make(wakeup, 1)}
	s.settings.Store(&settings)
	s.enough.Store(noRound)
	s.addresses.by = map[netip.Addr][]*entry{}
	s.nets = networks{cfg: &s.cfg, settings: &s.settings, all: map[string]*subnet{}, changed: make(wakeup, 1), peers: peers{stale: make(wakeup, 1)}}
	s.nets.alarm.rung = make(wakeup, 1)
	s.stagger.changed = make(wakeup, 1)
	return s
}

// Run polls the nodes, staggers forced power-ons and announces subnet outages until ctx ends.
func (s *Sweep) Run(ctx context.Context) {
	var wg sync.WaitGroup
	wg.Go(func() { s.nets.announceOutages(ctx) })
	wg.Go(func() { s.nets.countPeersOnDemand(ctx) })
	wg.Go(func() { s.giveTurns(ctx) })
	s.turnWheel(ctx)
	wg.Wait()
}

// Track makes n the record that its readings are compared with. Calls of Track and Forget for one node must not overlap. A new node is
// first read at its phase of the coming interval, or of the recovery interval if that is shorter and the node is in power failure.
func (s *Sweep) Track(n *node.Node) {
	if e := s.find(n.UUID); e != nil {
		e.update(n)
		return
	}
	if s.closed.Load() {
		return
	}
	e := &entry{s: s, uuid: n.UUID, sched: schedule{phase: phaseOf(n.UUID)}}
	e.update(n)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed.Load() {
		e.release()
		return
	}
	s.index.Lock()
	s.all[n.UUID] = e
	e.sched.position, s.inOrder = int32(len(s.inOrder)), append(s.inOrder, e)
	s.index.Unlock()
	s.wakeWheel()
	due := s.nextPhase(e)
	if e.mode() == modeRecover {
		due = min(due, s.now+max(1, s.recoveryTicks(e)*uint64(e.sched.phase)/roundTicks))
	}
	s.move(e, due)
}

// Forget removes a node and closes its BMC handle. No sample from before is reported after it returns, even if the node is tracked again.
func (s *Sweep) Forget(uuid string) {
	e := s.find(uuid)
	if e == nil {
		return
	}
	s.mu.Lock()
	s.unlist(e)
	s.unlink(e)
	s.mu.Unlock()
	e.net.host.Load().leave()
	e.net.leave()
	e.indexAddress(netip.Addr{})
	e.release()
}

// unlist removes an entry, unless Close has. Only one other entry changes its position. mu is held.
func (s *Sweep) unlist(e *entry) {
	s.index.Lock()
	defer s.index.Unlock()
	if s.all[e.uuid] != e {
		return
	}
	delete(s.all, e.uuid)
	end := len(s.inOrder) - 1
	last := s.inOrder[end]
	s.inOrder[e.sched.position], last.sched.position = last, e.sched.position
	s.inOrder = slices.Delete(s.inOrder, end, end+1)
}

// find returns a node's entry, or nil.
func (s *Sweep) find(uuid string) *entry {
	s.index.RLock()
	defer s.index.RUnlock()
	return s.all[uuid]
}

// Close closes all BMC handles. The sweep tracks no node afterwards.
func (s *Sweep) Close() {
	s.mu.Lock()
	s.index.Lock()
	s.closed.Store(true)
	all := s.all
	s.all, s.inOrder = nil, nil
	s.index.Unlock()
	s.mu.Unlock()
	for _, e := range all {
		e.release()
	}
}
