// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sensors

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/actors/monitor/visits"
	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/inventory/health"
	"ferrite/notify"
)

// Config holds the settings and dependencies of the rounds.
type Config struct {
	Settings
	Host     string                  // this conductor's name
	Format   string                  // of the messages: "bare" or "oslo"
	Out      *notify.Casual          // nil = there is no NATS
	Copy     func([]notify.Packet)   // also gets each message, and must not wait; may be nil
	Store    Store                   // has the nodes of all conductors
	Wanted   func(n *node.Node) bool // whether this conductor owns a node
	Fleet    Fleet                   // reads a machine's sensors
	Sweep    Sweep                   // knows which BMCs respond
	Drivers  map[string]*bmc.Driver  // by interface name
	Policy   *node.Policy            // which interfaces are enabled
	Requests func() map[string]Timer // to BMCs since the start, by the op of conductor_bmc_request_seconds
	Logger   *slog.Logger

	Visits *visits.Scheduler
	Place  func(*node.Node) visits.Visit // says where a node's BMC is
}

// Store lists nodes; persistence.Store implements it.
type Store interface {
	Nodes(after *node.Node, fn func(n *node.Node) bool)
}

// Fleet sends a request to a node's actor.
type Fleet interface {
	Do(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error)
}

// Sweep is the power sweep: it knows which BMCs respond.
type Sweep interface {
	Silent(uuid string) bool
}

// Collector reads the sensors of this conductor's machines in rounds, publishes to NATS and keeps the newest values for Prometheus.
// Each BMC is asked by one reader at a time, one command at a time, and every command gives way to the power sweep's.
type Collector struct {
	cfg     Config
	log     *slog.Logger
	encoder *notify.SensorEncoder

	rounds, read, failed, sent, unsent, late atomic.Uint64
	spent                                    atomic.Int64 // nanoseconds of all rounds

	mu     sync.Mutex // guards below
	newest map[string]*samples
	begun  map[string]time.Time // when each node was read last
}

// Stats are the figures of the rounds.
type Stats struct {
	Rounds uint64 // that have ended
	Read   uint64 // machines
	Failed uint64 // machines that could not be read, or have no sensor that is wanted
	Late   uint64 // machines that a round did not reach or finish
	Sent   uint64 // messages that NATS accepted
	Unsent uint64 // messages that it did not accept
}

// New makes the collector; Run makes the rounds.
func New(cfg Config) *Collector {
	return &Collector{
		cfg: cfg, log: cfg.Logger, newest: map[string]*samples{}, begun: map[string]time.Time{},
		encoder: &notify.SensorEncoder{Host: cfg.Host, Format: cfg.Format, Topics: cfg.Topics, Types: cfg.Types},
	}
}

// Stats returns the counters; a nil Collector returns zeros.
func (s *Collector) Stats() Stats {
	if s == nil {
		return Stats{}
	}
	return Stats{Rounds: s.rounds.Load(), Read: s.read.Load(), Failed: s.failed.Load(), Late: s.late.Load(), Sent: s.sent.Load(), Unsent: s.unsent.Load()}
}

// Run makes a round each interval until ctx ends.
func (s *Collector) Run(ctx context.Context) error {
	if s.cfg.Out != nil {
		context.AfterFunc(ctx, s.cfg.Out.Close) // at once, even during a send
		defer s.cfg.Out.Close()
	}
	tick := time.NewTicker(s.cfg.Interval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			if s.cfg.Conductor {
				s.TellFigures()
			}
			if s.cfg.Nodes {
				s.Round(ctx)
			}
		}
	}
}

// Round reads all machines that are due, those whose last reading is the oldest first within each network.
func (s *Collector) Round(ctx context.Context) {
	began := time.Now()
	defer func() { s.spent.Add(int64(time.Since(began))) }()
	due := s.due()
	limit, cancel := ctx, context.CancelFunc(func() {})
	if s.cfg.Wait > 0 {
		limit, cancel = context.WithTimeout(ctx, s.cfg.Wait)
	}
	defer cancel()
	all := make([]visits.Visit, len(due))
	for i, n := range due {
		all[i] = s.cfg.Place(n)
		all[i].Run = func(ctx context.Context, t *visits.Turn) { s.one(ctx, t, n, began) }
	}
	round := s.cfg.Visits.Begin(limit, visits.Limits{Most: s.cfg.Workers})
	round.Go(all...)
	missed := round.Wait()
	s.rounds.Add(1)
	if missed > 0 && ctx.Err() == nil {
		s.late.Add(uint64(missed))
		s.log.Warn("a round of sensor readings took too long; who was not reached comes first in the next", "nodes", len(due), "missed", missed, "limit", s.cfg.Wait)
	}
}

// due returns this conductor's machines whose sensors are to be read, and forgets the others.
func (s *Collector) due() []*node.Node {
	var out []*node.Node
	wanted := map[string]bool{}
	s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		if s.wants(n) {
			wanted[n.UUID] = true
			out = append(out, n)
		}
		return true
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.newest, func(uuid string, _ *samples) bool { return !wanted[uuid] })
	maps.DeleteFunc(s.begun, func(uuid string, _ time.Time) bool { return !wanted[uuid] })
	slices.SortStableFunc(out, func(a, b *node.Node) int { return s.begun[a.UUID].Compare(s.begun[b.UUID]) })
	return out
}

// wants reports whether a node's sensors are to be read here: Ironic's filters apply, and a BMC that does not answer the power sweep
// is skipped.
func (s *Collector) wants(n *node.Node) bool {
	d := s.cfg.Drivers[n.Interfaces["management"]]
	switch {
	case d == nil || d.Sensors == nil, s.cfg.Policy.Off(n, "management") != "", n.Maintenance, n.Fault != "", n.Quarantined != "":
		return false
	case n.ProvisionState != node.Active && !s.cfg.Undeployed, health.ReadingsOff(n):
		return false
	case n.SyncFails > 0 || s.cfg.Sweep.Silent(n.UUID): // nothing is recorded of a subnet that fails as a whole
		return false
	case n.Refused != nil: // one more wrong login could lock the account
		return false
	default:
		return s.cfg.Wanted(n)
	}
}

// one reads one machine, unless it has fallen silent since the round began.
func (s *Collector) one(ctx context.Context, t *visits.Turn, n *node.Node, round time.Time) {
	if s.cfg.Sweep.Silent(n.UUID) {
		s.keep(n.UUID, nil)
		return
	}
	at := time.Now()
	s.mu.Lock()
	s.begun[n.UUID] = at
	s.mu.Unlock()
	var reply any
	err := t.Read(visits.Source{Name: "sensor data", Interval: s.cfg.Interval}, func() (err error) {
		reply, err = s.cfg.Fleet.Do(ctx, n.UUID, node.Meta{}, node.GetSensors{})
		return err
	})
	all, _ := reply.(node.Sensors)
	sorted := s.encoder.Sorted(all.All)
	switch {
	case errors.Is(err, visits.ErrBackingOff):
		return
	case err != nil && ctx.Err() != nil: // the round is over: in the next, this machine comes before those that were read
		s.late.Add(1)
		s.mu.Lock()
		s.begun[n.UUID] = round.Add(-1)
		s.mu.Unlock()
		return
	case err != nil:
		s.failed.Add(1)
		s.keep(n.UUID, nil)
		s.log.Warn("the sensors of a node cannot be read", "node", n.UUID, "error", err)
		return
	case len(sorted) == 0 && !s.cfg.Drivers[n.Interfaces["management"]].Skills.Pretends:
		s.failed.Add(1)
		s.keep(n.UUID, nil)
		s.log.Warn("a node has no sensor that is wanted", "node", n.UUID, "found", len(all.All), "data_types", s.cfg.Types)
		return
	case len(sorted) == 0:
		return
	}
	s.read.Add(1)
	now := newSamples(n, at, sorted, all)
	now.missing = all.Missing
	if last := s.keep(n.UUID, now); len(now.missing) > 0 && (last == nil || !slices.Equal(last.missing, now.missing)) {
		s.log.Warn("a part of a node's sensors cannot be read", "node", n.UUID, "missing", now.missing)
	}
	s.send(s.encoder.Encode(n, time.Now(), s.encoder.Payload(sorted, all)))
}

// send hands a message to NATS and to Copy, where those exist.
func (s *Collector) send(packets []notify.Packet, err error) {
	if err == nil && s.cfg.Copy != nil {
		s.cfg.Copy(packets)
	}

	switch {
	case err != nil:
		s.log.Error("sensor data cannot be encoded", "error", err)
	case s.cfg.Out == nil:
	case s.cfg.Out.Send(packets):
		s.sent.Add(1)
	default:
		s.unsent.Add(1)
	}
}

// keep replaces the newest values of a node; nil = there are none. It returns the previous values.
func (s *Collector) keep(uuid string, x *samples) (last *samples) {
	s.mu.Lock()
	defer s.mu.Unlock()
	last = s.newest[uuid]
	if x == nil {
		delete(s.newest, uuid)
		return last
	}
	s.newest[uuid] = x
	return last
}
