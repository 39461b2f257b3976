// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"net/netip"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi"
	"ferrite/bmc/redfish"
	"ferrite/cluster/conductor"
	"ferrite/internal/sim"
	"ferrite/node"
	"ferrite/persistence"
)

// syncBase is the address of BMC 0.
var syncBase = netip.AddrFrom4([4]byte{127, 1, 0, 1})

func bmcAddress(i int) netip.Addr {
	b := syncBase.As4()
	n := uint32(b[0])<<24 | uint32(b[1])<<16 | uint32(b[2])<<8 | uint32(b[3])
	n += uint32(i)
	return netip.AddrFrom4([4]byte{byte(n >> 24), byte(n >> 16), byte(n >> 8), byte(n)})
}

func driverInfo(i, port int) map[string]any {
	return map[string]any{
		"ipmi_address": bmcAddress(i).String(), "ipmi_port": float64(port), "ipmi_username": "admin", "ipmi_password": "password",
	}
}

// simWorker is the BMCs.
type simWorker struct{ f *sim.Fleet }

func newSimWorker(ctx context.Context, s setup) (role, error) {
	cfg := sim.Defaults()
	cfg.BMCs, cfg.Listen, cfg.AddressBase, cfg.Sessions, cfg.Dead = s.BMCs, fmt.Sprintf("0.0.0.0:%d", s.Port), syncBase, s.Sessions, s.Dead
	if s.Redfish {
		return newRedfishSim(ctx, s, cfg)
	}
	f, err := sim.New(cfg)
	if err != nil {
		return nil, err
	}
	for i := range s.BMCs {
		f.BMC(i).Break("") // the standard sensors show a broken fan and power supply
	}
	go func() { _ = f.Run(ctx) }()
	return simWorker{f}, nil
}

func (w simWorker) do(context.Context, request) (reply, error) {
	return reply{Count: w.f.Sessions()}, nil
}
func (w simWorker) close() { w.f.Close() }

// conductorWorker is a lone conductor that owns all BMCs.
type conductorWorker struct {
	c    *conductor.Conductor
	n    int
	base int64 // anonymous memory before setup
	span span
}

func newConductorWorker(ctx context.Context, s setup) (role, error) {
	w := &conductorWorker{n: s.BMCs, base: memory().RSS}
	var err error
	cc := conductor.Defaults()
	cc.Name, cc.DataDir, cc.APIListen, cc.NATSListen, cc.Logger = "bench", s.Dir, "127.0.0.1:0", "", quiet()
	if cc.ServeOn = 0; s.Paced && s.Interval > 0 { // as in production
		cc.NATSListen = "127.0.0.1:0"
	}
	pace(&cc.IPMI, s)
	cc.Redfish = s.redfishConfig()
	installs(&cc, s)
	if s.Consoles {
		s.defaultConsole(&cc)
	}
	if cc.SyncInterval = s.Interval; s.Interval == 0 {
		cc.SyncInterval = time.Hour // rounds are run by hand
	}
	if s.PerPoll {
		cc.IPMI.SessionIdle = time.Nanosecond
	}
	if w.c, err = conductor.Start(ctx, cc); err != nil {
		return nil, err
	}
	if w.c.Store().Len(persistence.KindNode) == 0 { // a restarted conductor has its nodes
		err = w.c.Seed(ctx, s.hardwareType(), s.BMCs, func(i int) (string, map[string]any) { return ident(i), s.driverInfo(i) }, s.identity)
	}
	if err == nil {
		err = await(ctx, 3*time.Minute, func() bool { return w.c.Activated() >= w.n })
	}
	if err != nil {
		w.close()
		return nil, err
	}
	return w, nil
}

// pace removes or raises the rate limits that protect real BMCs, as the setup asks.
func pace(cfg *ipmi.Config, s setup) {
	factor := 0.0 // no limits
	if s.Paced {
		factor = float64(max(1, s.RateFactor))
	}
	cfg.Handshakes *= factor
	cfg.Rate *= factor
	cfg.SubnetRate *= factor
}

// ipmiConfig returns the defaults with the setup's rate limits.
func (s setup) ipmiConfig() ipmi.Config {
	cfg := ipmi.Defaults()
	pace(&cfg, s)
	return cfg
}

// await polls a condition.
func await(ctx context.Context, most time.Duration, ok func() bool) error {
	for end := time.Now().Add(most); !ok(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) || ctx.Err() != nil {
			return fmt.Errorf("it did not come about within %s", most)
		}
	}
	return nil
}

func (w *conductorWorker) close() {
	down, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	_ = w.c.Shutdown(down)
}

func (w *conductorWorker) do(ctx context.Context, q request) (reply, error) {
	switch q.Do {
	case "settle": // until every BMC answers: the first round opens the sessions
		return w.settle(ctx, q)
	case "round": // q.N of them
		return w.round(ctx, q)
	case "grown": // memory growth since before setup
		m := memory()
		m.RSS -= w.base
		return m, nil
	case "ages": // of the confirmed power states
		var a reply
		w.c.Fleet().Sweep().Ages(time.Now(), func(d time.Duration) { a.Values = append(a.Values, d.Seconds()) })
		return a, nil
	case "sessions": // opens those of the power sync
		w.c.Round(ctx, q.Window)
		return reply{}, nil
	case "output": // bytes from all consoles
		return reply{Count: int(w.c.ConsoleStats().Output)}, nil
	case "add redfish": // as many Redfish nodes again, at port N
		more := setup{Redfish: true, Port: q.N}
		info := func(i int) (string, map[string]any) { return ident(w.n + i), more.driverInfo(w.n + i) }
		return reply{}, w.c.Seed(ctx, more.hardwareType(), w.n, info, func(i int) node.Identity { return more.identity(w.n + i) })
	case "ages of": // hardware type To
		return w.agesOf(q.To), nil
	case "cpu":
		f := w.c.SweepFigures()
		return reply{Sample: sample{CPU: float64(cpuTime().Microseconds())}, Lost: f.Failures, Writes: f.Polls}, nil
	case "collect":
		return reply{}, w.span.collect()
	case "begin":
		w.span.began = w.tally()
		return reply{}, nil
	case "end":
		return w.span.figures(w.tally())
	case "commits":
		return reply{Writes: w.c.SweepFigures().Transactions}, nil
	}
	return weigh(ctx, w.c, q)
}

// settlePauses come before the rounds of settle. The sweep learns of a node's change a moment after the store shows it, and the
// rounds of a small fleet can all fit into that moment. The first two are measured without a pause.
var settlePauses = []time.Duration{0, 0, 10 * time.Millisecond, 100 * time.Millisecond, time.Second, 5 * time.Second}

func (w *conductorWorker) settle(ctx context.Context, q request) (reply, error) {
	s, err := measure(w.n, func() error {
		var matches, failures uint64
		for _, pause := range settlePauses {
			time.Sleep(pause)
			before := w.c.SweepFigures()
			w.c.Round(ctx, q.Window)
			after := w.c.SweepFigures()
			matches, failures = after.Matches-before.Matches, after.Failures-before.Failures
			polls := max(uint64(w.n), after.Polls-before.Polls) // the conductor may read some machines once more by itself
			if failures == 0 && matches >= polls {
				return nil
			}
		}
		return fmt.Errorf("the fleet never settled: in the last round of %d BMCs, %d agreed with their records and %d failed", w.n, matches, failures)
	})
	return reply{Sample: s}, err
}

func (w *conductorWorker) round(ctx context.Context, q request) (reply, error) {
	before := w.c.SweepFigures()
	s, err := measure(w.n*q.N, func() error {
		for range q.N {
			// The conductor's own sweep (once an hour here) may be asking a few at this moment.
			if asked := w.c.Round(ctx, q.Window); asked < w.n-w.n/100 {
				return fmt.Errorf("a round asked %d BMCs, wanted %d", asked, w.n)
			}
		}
		return ctx.Err()
	})
	after := w.c.SweepFigures()
	a := reply{Sample: s, Lost: after.Failures - before.Failures, Writes: after.Transactions - before.Transactions}
	if err == nil && a.Lost > 0 {
		err = fmt.Errorf("%d readings were not answered: the figures would be wrong", a.Lost)
	}
	return a, err
}

// engineWorker is the engine of a protocol alone.
type engineWorker struct {
	end    func(context.Context) error
	all    []bmc.Handle
	base   int64
	flying atomic.Int64
	failed atomic.Uint64
	wake   chan struct{}
	least  atomic.Int64
}

func newEngineWorker(_ context.Context, s setup) (role, error) {
	w := &engineWorker{wake: make(chan struct{}, 1), base: memory().RSS}
	d, err := w.start(s)
	if err != nil {
		return nil, err
	}
	for i := range s.BMCs {
		h, err := d.Poller.Prepare(&node.Node{UUID: fmt.Sprintf("00000000-0000-4000-8000-%012d", i), DriverInfo: s.driverInfo(i)})
		if err != nil {
			return nil, err
		}
		w.all = append(w.all, h)
	}
	return w, nil
}

func (w *engineWorker) start(s setup) (*bmc.Driver, error) {
	if s.Redfish {
		c := redfish.New(s.redfishConfig())
		w.end = c.Close
		return c.Drivers()["redfish"], nil
	}
	cfg := s.ipmiConfig()
	cfg.Logger, cfg.Portable = quiet(), s.Portable
	if s.PerPoll {
		cfg.SessionIdle = time.Nanosecond
	}
	c, err := ipmi.New(cfg)
	if err != nil {
		return nil, err
	}
	w.end = c.Close
	return c.Driver(), nil
}

// PowerPolled implements bmc.Sink.
func (w *engineWorker) PowerPolled(_ node.PowerState, err error) {
	if err != nil {
		w.failed.Add(1)
	}
	if w.flying.Add(-1) == w.least.Load() {
		select {
		case w.wake <- struct{}{}:
		default:
		}
	}
}

// landing waits until at most so many readings are under way.
func (w *engineWorker) landing(most int64) {
	w.least.Store(most)
	for w.flying.Load() > most {
		<-w.wake
	}
	w.least.Store(-1)
}

func (w *engineWorker) do(_ context.Context, q request) (reply, error) {
	if q.Do == "grown" {
		m := memory()
		m.RSS -= w.base
		return m, nil
	}
	failed := w.failed.Load()
	s, err := measure(len(w.all)*q.N, func() error {
		for range q.N {
			for _, h := range w.all {
				if w.flying.Add(1) > q.Window {
					w.landing(q.Window / 2)
				}
				h.Poll(w)
			}
			w.landing(0)
		}
		return nil
	})
	if lost := w.failed.Load() - failed; lost > 0 {
		err = fmt.Errorf("%d readings were not answered: the figures would be wrong", lost)
	}
	return reply{Sample: s}, err
}

func (w *engineWorker) close() {
	down, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	_ = w.end(down)
}
