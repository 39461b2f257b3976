// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/eventstream"
	"golang.org/x/sync/singleflight"
	"golang.org/x/time/rate"

	"ferrite/actors/internal/drivercheck"
	"ferrite/actors/internal/family"
	"ferrite/actors/internal/flow"
	"ferrite/actors/internal/latency"
	"ferrite/actors/internal/operation"
	"ferrite/actors/internal/permit"
	"ferrite/actors/internal/sweep"
	"ferrite/actors/internal/witness"
	"ferrite/internal/sched/fair"
	"ferrite/node"
	"ferrite/persistence"
)

// Fleet holds the actors of the nodes that this conductor owns.
type Fleet struct {
	// Family knows the children of each node.
	Family *family.Index

	cfg     Config
	skills  node.Drivers // of cfg.Drivers
	checks  drivercheck.Checks
	system  *actor.ActorSystem
	props   *actor.Props
	sweep   *sweep.Sweep
	witness *witness.Witness
	slots   *fair.Gate // a place for each running effect
	permits permit.Issuer
	runner  operation.Runner

	ctx     context.Context
	cancel  context.CancelFunc // ends all waiting: Drain has begun
	cut     context.CancelFunc // cancels in-flight BMC commands when Drain times out
	closed  chan struct{}      // no request is answered any more
	closing sync.Once

	running inflight // effects under way, until their outcomes are settled

	mu    sync.RWMutex     // guards seats
	seats map[string]*seat // by node UUID

	live     atomic.Pointer[Settings] // settings that may change at run time
	updating sync.Mutex               // one Update at a time

	givingWay sync.Map // operation id -> context.CancelFunc of a wait that a request may end
	switching sync.Map // operation id -> replaceable
	workers   dispatcher
	flows     *flow.Control
	reads     singleflight.Group // readings of machines, by node, revision and message
	readSlots chan struct{}      // one token for each of them
	lookSlots chan struct{}      // the same for looks at tasks, which power commands wait for (S29)
	restores  chan struct{}      // one token for each restoreTurn that runs
	waiting   waitingRequests
	stats     counters
	times     latency.Table

	losses         losses
	earlyQuestions *rate.Limiter // see askAgent

	unsummarized nodeSet // see restoreSummaries
}

// New makes a Fleet; nothing runs until Run.
func New(cfg Config) *Fleet {
	wanted := cfg.Wanted // For the sweep, nil means that there are no other conductors.
	cfg = cfg.Defaults()
	f := &Fleet{cfg: cfg, skills: node.Drivers{}, seats: map[string]*seat{}, slots: fair.NewGate(cfg.MaxOperations), closed: make(chan struct{})}
	for name, d := range cfg.Drivers {
		if d.Skills != nil {
			f.skills[name] = d.Skills
		}
	}
	f.live.Store(&cfg.Settings)
	f.checks = drivercheck.Checks{Drivers: cfg.Drivers, Skills: f.skills, Policy: func() *node.Policy { return &f.live.Load().Policy }, Records: f.records}
	f.ctx, f.cancel = context.WithCancel(context.Background())
	commands, cut := context.WithCancel(context.Background())
	f.cut = cut
	f.system = actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger {
		return slog.New(slog.DiscardHandler) // protoactor's own log lines add nothing to ours
	}))
	// A timer may fire while its actor stops. The default stream would log that, with a goroutine that outlives Close.
	f.system.EventStream = eventstream.NewEventStream()
	f.props = actor.PropsFromProducer(func() actor.Actor { return &nodeActor{f: f} }, actor.WithMailbox(actor.UnboundedLockfree()),
		actor.WithDispatcher(&f.workers))
	f.times.Skills, f.permits.Log, f.permits.Valid = f.skills, cfg.Store, cfg.Policy.Valid
	f.runner = operation.Runner{Waits: f.ctx, Commands: commands, Permits: &f.permits, Driver: f.driver, Latency: &f.times, Logger: cfg.Logger, FirstRead: cfg.FirstRead}
	f.runner.Prompt = operation.PromptAllowance()
	f.runner.HasPeers = func() bool { return len(cfg.Members()) > 1 }
	f.runner.Holders = cfg.Machines.Holders
	f.witness = witness.New(witness.Config{
		Context: f.ctx, Node: cfg.Store.Node, Driver: f.driver, Skills: f.skills, Logger: cfg.Logger, Report: f.reportMachine,
		NeedsMAC: f.needsMAC,
	})
	f.sweep = sweep.New(sweep.Config{
		Reporter: sampleReporter{f}, Store: cfg.Store, Drivers: cfg.Drivers, Skills: f.skills, Latency: &f.times, Logger: cfg.Logger, Clock: cfg.Clock,
		Self: node.Owner{Name: cfg.Self.Name, Incarnation: cfg.Self.Incarnation}, Members: cfg.Members, Wanted: wanted, Shared: cfg.Machines.Shared,
		Settle: cfg.SubnetSettle, Hints: cfg.Hints, Identify: f.witness.Ask, Owner: cfg.Owner, Excused: cfg.Excused,
		NeedsMAC: f.needsMAC,
	}, cfg.forSweep())
	f.runner.Skills, f.runner.Identify = f.skills, f.witness.Identify
	f.runner.GiveWay = f.giveWay
	f.runner.AwaitRepeat = f.sweep.AwaitRepeat
	f.Family = family.New(cfg.Store, cfg.Logger)
	if cfg.Do == nil {
		f.cfg.Do = f.Do
	}
	f.readSlots, f.lookSlots = make(chan struct{}, maxSensorReads), make(chan struct{}, maxSensorReads)
	f.restores = make(chan struct{}, restoreTurns)
	f.earlyQuestions = rate.NewLimiter(earlyQuestionRate, earlyQuestionRate)
	f.flows = flow.New(cfg.Store, f.skills)
	return f
}

// Sweep reads the power of a fleet's nodes.
type Sweep = sweep.Sweep

// Sweep returns the power sweep of this fleet.
func (f *Fleet) Sweep() *Sweep { return f.sweep }

// sampleReporter hands the sweep's samples to the actors.
type sampleReporter struct{ f *Fleet }

// Report implements sweep.Reporter.
func (r sampleReporter) Report(uuid string, sample node.Msg, done func()) bool {
	return r.f.post(uuid, nil, &outcome{msg: sample, sample: true, leave: done})
}

// Run activates all wanted nodes, keeps them in sync with the store, and sweeps their power until ctx ends (S3).
func (f *Fleet) Run(ctx context.Context) error {
	if _, err := f.cfg.Store.ReadIndex(ctx); err != nil {
		return err
	}
	var wg sync.WaitGroup
	wg.Go(func() { f.sweep.Run(ctx) })
	wg.Go(func() { f.trimHistories(ctx) })
	wg.Go(func() { f.restoreSummaries(ctx) })
	wg.Go(func() { f.renewBootOptions(ctx) })
	defer wg.Wait()
	rev, moved := f.cfg.Store.Applied(), f.cfg.Store.Moved()
	f.catchUp() // there may be actors already, made by requests
	wg.Go(func() { f.releaseOrphans(ctx) })
	for {
		f.Reconcile()
		seen, err := f.follow(ctx, rev)
		rev = seen
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, persistence.ErrClosed):
			return err
		case err != nil && !errors.Is(err, persistence.ErrCompacted):
			f.cfg.Logger.Warn("watching the store failed, reading everything again", "error", err)
			select {
			case <-time.After(time.Second):
			case <-ctx.Done():
			}
		}
		if err != nil { // the watch has gaps now (R5)
			rev = f.cfg.Store.Applied()
			f.catchUp()
		} else if now := f.cfg.Store.Moved(); now != moved { // actors would keep the large parts in memory until their nodes change
			moved = now
			f.catchUp()
		}
	}
}

// follow handles node changes until the periodic reconciliation is due or the watch ends. It returns the revision to resume from: a
// missed change would leave its actor stale until the next change.
func (f *Fleet) follow(ctx context.Context, from node.Rev) (node.Rev, error) {
	ctx, cancel := context.WithTimeout(ctx, reconcileEvery)
	defer cancel()
	w := f.cfg.Store.Watch(ctx, from)
	defer w.Close()
	for {
		changes, err := w.Next()
		if err != nil {
			if errors.Is(err, context.DeadlineExceeded) {
				return from, nil
			}
			return from, err
		}
		for _, c := range changes {
			from = c.Rev
			if c.Key.Kind == persistence.KindNode {
				n, _ := c.Value.(*node.Node)
				f.Family.Observe(c.Key.ID, n)
				f.follows(c.Key.ID, &changed{n, c.Rev})
			} else if c.Key == persistence.DoubtKey { // L6: the nodes record that doubt was raised or lifted
				f.Reconcile()
			}
		}
	}
}

// reconcileEvery is how often activation is checked in full (S3).
const reconcileEvery = 30 * time.Second

// catchUp sends every actor its stored record. It wakes only those whose record has changed.
func (f *Fleet) catchUp() {
	applied, known := f.cfg.Store.Applied(), map[string]bool{}
	f.Family.Load()
	f.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		known[n.UUID] = true
		f.follows(n.UUID, &changed{n, n.Rev})
		return true
	})
	f.mu.RLock()
	defer f.mu.RUnlock()
	for uuid, s := range f.seats {
		if !known[uuid] {
			f.send(uuid, s, &changed{nil, applied})
		}
	}
}

// follows forwards a change to a node's actor, or activates the node if it is wanted.
func (f *Fleet) follows(uuid string, m *changed) {
	if !f.post(uuid, nil, m) && m.n != nil && f.cfg.Wanted(m.n) {
		f.ensure(uuid)
	}
}

// Do sends a request to a node's actor and waits for its reply. Errors are *node.Error. When ctx ends first the outcome
// is not known: Kind Unavailable.
func (f *Fleet) Do(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error) {
	if f.running.draining.Load() {
		return nil, errDraining(m, uuid)
	}
	m, machine := nodeAndMachine(m)
	_, create := m.(node.CreateNode)
	if !create && f.seatOf(uuid) == nil {
		if _, ok := f.cfg.Store.Node(uuid); !ok {
			return nil, errNotFound(m, uuid)
		}
	}
	if q, ok := m.(node.GetConfirmed); ok {
		if q.Seen && f.cfg.ProblemsSeen != nil {
			return node.Confirmed{Seen: f.cfg.ProblemsSeen(append([]string{uuid}, q.Nodes...))}, nil
		}
		return f.sweep.Confirmed(uuid, q), nil
	}
	if n, ok := f.cfg.Store.Node(uuid); ok && readsSensors(m) {
		return f.readSensors(ctx, n, meta, m)
	}
	if q, ok := m.(node.RefreshHardware); ok {
		return f.refreshHardware(ctx, uuid, meta, q)
	}
	line := requestLine(meta, m)
	own, all := f.waiting.add(line.Caller)
	defer f.waiting.remove(line.Caller)
	if err := f.crowded(uuid, meta.Rank, m, own, all); err != nil {
		return nil, err
	}
	leave := f.flows.QueueRequest(ctx, line, uuid, m)
	defer leave()
	c := &call{meta: meta, msg: m, machine: machine, reply: make(chan reply, 1), ctx: ctx}
	f.deliver(uuid, c)
	select {
	case r := <-c.reply:
		if u, _ := m.(node.UpdateNode); u.SwitchesDriver && !meta.DryRun {
			f.rereadHardware(ctx, r)
		}
		return r.value, r.err
	case <-f.closed:
		select {
		case r := <-c.reply:
			return r.value, r.err
		default:
		}
		return nil, &node.Error{Op: m.MsgName(), Node: uuid, Kind: node.Unavailable, Outcome: node.NotKnown, Text: "this conductor has shut down before the answer: the outcome of the request is not known, read the node before trying again"}
	case <-ctx.Done():
		return nil, &node.Error{Op: m.MsgName(), Node: uuid, Kind: node.Unavailable, Outcome: node.NotKnown, Text: "no answer in time: the outcome of the request is not known, read the node before trying again"}
	}
}
