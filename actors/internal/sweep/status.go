// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/node"
)

// Stats are the figures of a sweep.
type Stats struct {
	Deciding    int64  // samples that are with the actors, now
	Late        int64  // samples that are queued behind those, now
	Staggered   int64  // forced power-ons that wait for their turn, now
	SubnetsDown int64  // subnets in which many BMCs fail at once, now
	Frozen      uint64 // failures that were ignored because of that
	Polls       uint64 // readings that were begun
	Matches     uint64 // readings that equalled the record, so that nothing else happened (P1)
	Samples     uint64 // readings that were answered and sent to the actor
	Failures    uint64 // readings that were not answered
}

// Stats reads the counters.
func (s *Sweep) Stats() Stats {
	_, staggered := s.stagger.size()
	s.queue.mu.Lock()
	defer s.queue.mu.Unlock()
	return Stats{
		Deciding: int64(s.queue.out), Late: int64(len(s.queue.order)), SubnetsDown: s.nets.down.Load(), Frozen: s.frozen.Load(),
		Polls: s.polls.Load(), Matches: s.matches.Load(), Samples: s.samples.Load(), Failures: s.failures.Load(), Staggered: int64(staggered),
	}
}

// Len returns how many nodes are tracked.
func (s *Sweep) Len() int {
	s.index.RLock()
	defer s.index.RUnlock()
	return len(s.all)
}

// entries iterates over all entries while it holds the wheel.
func (s *Sweep) entries(yield func(*entry) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range s.inOrder {
		if !yield(e) {
			return
		}
	}
}

// Ages reports how long ago the power of each node that takes part in the sync was confirmed. It returns how many it left out
// because they are not confirmed yet.
func (s *Sweep) Ages(now time.Time, fn func(time.Duration)) (unread int) {
	for e := range s.entries {
		switch at := e.seen.confirmed.Load(); {
		case e.mode() != modeSync:
		case at == 0:
			unread++
		default:
			fn(now.Sub(time.Unix(0, at)))
		}
	}
	return unread
}

// A first reading needs a login, and all nodes need theirs together after a start or a takeover. So it is due only after both of these.
const (
	firstReadingIntervals = 3
	firstReadingTime      = 2 * time.Minute
)

// Overdue reports how long each node has waited whose first reading is overdue, and counts them.
func (s *Sweep) Overdue(now time.Time, fn func(time.Duration)) (count int) {
	fair := max(firstReadingIntervals*s.settings.Load().Interval, firstReadingTime)
	for e := range s.entries {
		since, waits := e.seen.awaitedSince()
		if !waits || !e.synced() {
			continue
		}

		waited := now.Sub(since)
		if waited > fair && e.handle.usable() {
			fn(waited)
			count++
		}
	}
	return count
}

// Breakers counts the nodes of the power sync by the state of their BMC: "closed" answers, "failing" has retries left, and "open" has
// fault "power failure" and is tried less often.
func (s *Sweep) Breakers() map[string]int {
	out := map[string]int{"closed": 0, "failing": 0, "open": 0}
	for e := range s.entries {
		switch mode := e.mode(); {
		case mode == modeRecover:
			out["open"]++
		case mode == modeSync && e.pace.missed.Load() > 0:
			out["failing"]++
		case mode == modeSync:
			out["closed"]++
		}
	}
	return out
}

// Synced counts the nodes whose power is read and compared.
func (s *Sweep) Synced() (count int) {
	s.index.RLock()
	defer s.index.RUnlock()
	for _, e := range s.inOrder {
		if e.synced() {
			count++
		}
	}
	return count
}

// Demand counts the nodes that the sweep reads by IPMI in each interval. Without power sync there are none.
func (s *Sweep) Demand() bmc.Demand {
	d := bmc.Demand{Interval: s.settings.Load().Interval, Subnets: map[string]int{}}
	if d.Interval <= 0 {
		return d
	}

	s.index.RLock()
	defer s.index.RUnlock()
	for _, e := range s.inOrder {
		if !e.synced() || !e.want.ipmi.Load() {
			continue
		}
		d.Nodes++
		if u := e.net.subnet.Load(); u != nil {
			d.Subnets[u.name]++
		}
	}
	return d
}

// Revision returns the revision of the record that a node's readings are compared with, or 0 if the node is not tracked.
func (s *Sweep) Revision(uuid string) node.Rev {
	if e := s.find(uuid); e != nil {
		return node.Rev(e.want.rev.Load())
	}
	return 0
}

// ConfirmedAt returns when a node's BMC last confirmed its power state. It is zero if that has not happened since the node is tracked.
func (s *Sweep) ConfirmedAt(uuid string) time.Time {
	if e := s.find(uuid); e != nil && e.seen.confirmed.Load() != 0 {
		return time.Unix(0, e.seen.confirmed.Load())
	}
	return time.Time{}
}

// Health returns a node's latest sensor health. It is nil if its sensors have not been read since the node is tracked.
func (s *Sweep) Health(uuid string) *node.Health {
	if e := s.find(uuid); e != nil {
		return e.seen.sensors.Load()
	}
	return nil
}

// NoteSensors keeps the health that follows from a reading of a node's sensors.
func (s *Sweep) NoteSensors(uuid string, all node.Sensors) {
	if e := s.find(uuid); e != nil {
		e.seen.sensors.Store(all.Health(time.Now()))
	}
}

// Confirmed answers another conductor's question about nodes, and takes the hints that it forwards.
func (s *Sweep) Confirmed(uuid string, q node.GetConfirmed) node.Confirmed {
	if e := s.find(uuid); e != nil && q.Hint {
		e.hint()
	}
	for _, addr := range q.BMCs {
		s.Hint(addr)
	}
	if q.Silent {
		answers := func(id string) bool { return !s.Silent(id) }
		return node.Confirmed{Silent: slices.DeleteFunc(append([]string{uuid}, q.Nodes...), answers)}
	}
	answer := node.Confirmed{At: s.ConfirmedAt(uuid)}
	for _, other := range q.Nodes {
		if at := s.ConfirmedAt(other); !at.IsZero() {
			if answer.All == nil {
				answer.All = make(map[string]time.Time, len(q.Nodes))
			}
			answer.All[other] = at
		}
	}
	if q.Health {
		answer.Health = map[string]node.Health{}
		for _, id := range append([]string{uuid}, q.Nodes...) {
			if h := s.Health(id); h != nil {
				answer.Health[id] = *h
			}
		}
	}
	return answer
}

// Silent reports whether a node's BMC is known not to answer: its last reading failed, whatever its record says (which stays
// as it is while a subnet is frozen), or its subnet is down and it was not heard since. A node that the sweep does not read
// is not silent.
func (s *Sweep) Silent(uuid string) bool {
	e := s.find(uuid)
	return e != nil && e.silent()
}

func (e *entry) silent() bool {
	if e.mode() == modeSkip || e.want.virtual.Load() {
		return false
	}
	return e.pace.missed.Load() > 0 || e.net.failing.Load() || e.net.subnet.Load().wentDownAfter(e.lastAnswer())
}

// Net names the network that a node's BMC is in, because BMCs of one network fail together. It is "" if that is not known.
func (s *Sweep) Net(n *node.Node) string {
	if e := s.find(n.UUID); e != nil {
		if u := e.net.subnet.Load(); u != nil {
			return u.name
		}
	}
	name, _ := subnetOf(s.cfg.Skills.Endpoint(n))
	return name
}

// Subnet counts a network's nodes in power sync across all conductors, and those of them that fail.
func (s *Sweep) Subnet(name string) (nodes, failing int) { return s.nets.totals(name) }

// Outages counts the subnet outages in the log that this conductor reports now. Each is reported by exactly one conductor.
func (s *Sweep) Outages() (n int) {
	for _, o := range s.nets.storedOutages() {
		if o.outage != nil && o.outage.countedBy(s.cfg.Members()) == s.cfg.Self.Name {
			n++
		}
	}
	return n
}
