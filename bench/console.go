// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"io"
	"time"

	"golang.org/x/sync/errgroup"

	"ferrite/client"
	"ferrite/console/stream"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
)

// ConsoleConfig says how serial consoles are measured.
type ConsoleConfig struct {
	TakeoverConfig
	Viewers int           // of the one crowded line
	For     time.Duration // length of one measurement
}

const (
	solInterface = "ipmitool-socat"
	sshInterface = "redfish-ssh"

	figConsoleBytes = "bytes_per_console"
	figLineCPU      = "cpu_us_per_line"
	figLineP99      = "latency_p99_ms"
)

// Console measures the restoration of consoles after kill -9. Then one conductor carries a console on every node, beside
// ipmitool and ipmiconsole.
func Console(ctx context.Context, cfg ConsoleConfig) (*Report, error) {
	r, err := Takeover(ctx, cfg.TakeoverConfig)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// The BMCs and the viewers share this process, and so a clock.
	fleet, err := consoleFleet(cfg.Nodes + len(consoleTools)*toolConsoles)
	if err != nil {
		return nil, err
	}
	go func() { _ = fleet.Run(ctx) }()
	b := &consoleBench{ctx: ctx, cfg: cfg, report: r, fleet: fleet, crew: crew{ctx: ctx, self: cfg.Self, dir: cfg.Dir}}
	defer b.close()
	return r, b.run()
}

// consoleFleet looks for a free low port, because ipmiconsole rejects ports above 32767.
func consoleFleet(bmcs int) (f *sim.Fleet, err error) {
	cfg := sim.Defaults()
	cfg.BMCs, cfg.AddressBase = bmcs, syncBase
	for port := 9200; port < 9300 && f == nil; port++ {
		cfg.Listen = fmt.Sprintf("0.0.0.0:%d", port)
		f, err = sim.New(cfg)
	}
	return f, err
}

type consoleBench struct {
	ctx       context.Context
	cfg       ConsoleConfig
	report    *Report
	fleet     *sim.Fleet
	crew      crew
	conductor *helper
	api       *client.Client
	closers   []func()
}

func (b *consoleBench) close() {
	for _, end := range b.closers {
		end()
	}
	b.crew.goHome()
}

func (b *consoleBench) run() error {
	r, active := b.report, max(1, b.cfg.Nodes/100)
	ours := &audience{cpu: b.conductorCPU, row: r.row(us+", a console on every node", fmt.Sprintf("%d print, with one viewer each", active))}
	crowd := &audience{cpu: b.conductorCPU, row: r.row(us+", many viewers of one line", fmt.Sprintf("%d viewers", b.cfg.Viewers))}
	if err := b.start(); err != nil {
		return err
	}
	if err := b.enable(ours.row); err != nil {
		return err
	}
	for i := range active {
		if err := b.view(ours, i, 1); err != nil {
			return err
		}
	}
	if err := b.view(crowd, active, b.cfg.Viewers); err != nil {
		return err
	}
	p := peers{b.ctx, r, b.cfg.Progress}
	tools := b.startTools(p)
	working := tools
	idle := r.row(us+", idle consoles", "the CPU includes the power sync")
	for round := range b.cfg.Rounds {
		b.cfg.say("machines print, round %d of %d", round+1, b.cfg.Rounds)
		for _, a := range []*audience{ours, crowd} {
			if err := a.measure(b.ctx, b.cfg.For); err != nil {
				return fmt.Errorf("%s: %w", a.row.Name, err)
			}
		}
		working = b.measureTools(p, working)
		if err := b.idle(idle); err != nil {
			return err
		}
	}
	r.sum()
	for _, a := range tools {
		r.compare(ours.row, a.row, figConsoleBytes)
		r.compare(ours.row, a.row, figLineCPU)
	}
	r.Notes = append(r.Notes, fmt.Sprintf("A machine that prints sends a line of %d bytes every %s. In each round that counts, every viewer got every byte. "+
		"Latency runs from the machine to the viewer's WebSocket or terminal. %s is all CPU of the process divided by the lines that viewers got: "+
		"the conductor's includes recording, the idle consoles and the power sync. %s is anonymous resident memory.", lineSize, linePace, figLineCPU, figConsoleBytes))
	return nil
}

func (b *consoleBench) start() (err error) {
	b.cfg.say("starting one conductor with %d nodes", b.cfg.Nodes)
	s := setup{Kind: "conductor", BMCs: b.cfg.Nodes, Port: int(b.fleet.Addr(0).Port()), Interval: 45 * time.Second, Consoles: true}
	if b.cfg.SSH {
		server, err := serveRedfish(b.ctx, simredfish.Config{Listen: ":0", Vendor: benchVendor}, b.fleet, true)
		if err != nil {
			return err
		}
		s.Redfish, s.Port = true, server.Port()
	}
	if b.conductor, err = b.crew.hire(s); err != nil {
		return err
	}
	url, err := b.conductor.ask(request{Do: "url"})
	b.api = client.New(url.Text)
	return err
}

// memory returns the conductor's memory use, with the sessions of the power sync open.
func (b *consoleBench) memory() (reply, error) {
	if _, err := b.conductor.ask(request{Do: "sessions", Window: 512}); err != nil {
		return reply{}, err
	}
	return b.conductor.ask(request{Do: "memory"})
}

// enable opens a console on every node and notes what that adds to the conductor's memory.
func (b *consoleBench) enable(row *Row) error {
	before, err := b.memory()
	if err != nil {
		return err
	}
	n := b.cfg.Nodes
	b.cfg.say("starting %d consoles", n)
	g, ctx := errgroup.WithContext(b.ctx)
	g.SetLimit(16)
	for i := range n {
		g.Go(func() error { return b.api.SetConsole(ctx, fmt.Sprintf("n%06d", i), true) })
	}
	if err := g.Wait(); err != nil {
		return err
	}
	// A screenful on each console fills the buffers that a used one has.
	for i := range n {
		if await(b.ctx, time.Minute, func() bool { return b.isOpen(i) }) != nil {
			return fmt.Errorf("the console of node %d was not opened within a minute", i)
		}
		b.fleet.BMC(i).Print(screenful)
		if i%100 == 99 || i == n-1 {
			if err := b.awaitOutput((i + 1) * len(screenful)); err != nil {
				return err
			}
		}
	}
	if err := pause(b.ctx, b.cfg.For); err != nil { // the recorder writes its buffers out
		return err
	}
	after, err := b.memory()
	row.set(figConsoleBytes, float64(after.RSS-before.RSS)/float64(n)).set("heap_bytes_per_console", float64(after.Heap-before.Heap)/float64(n))
	return err
}

func (b *consoleBench) isOpen(i int) bool {
	status, err := b.api.ConsoleStatus(b.ctx, fmt.Sprintf("n%06d", i))
	return err == nil && status.State == stream.Open
}

func (b *consoleBench) awaitOutput(bytes int) (err error) {
	var a reply
	if await(b.ctx, time.Minute, func() bool {
		a, err = b.conductor.ask(request{Do: "output"})
		return err != nil || a.Count >= bytes
	}) != nil {
		return fmt.Errorf("the conductor got %d of %d bytes within a minute", a.Count, bytes)
	}
	return err
}

// view connects viewers to the console of node i.
func (b *consoleBench) view(a *audience, i, viewers int) error {
	a.machines = append(a.machines, b.fleet.BMC(i))
	for range viewers {
		c, err := b.api.Console(b.ctx, fmt.Sprintf("n%06d", i), client.ConsoleOptions{Mode: stream.Read})
		if err != nil {
			return err
		}
		b.closers = append(b.closers, c.Close)
		go copyOutput(a.newScreen(), c)
	}
	return nil
}

func copyOutput(w io.Writer, c *client.Console) {
	for e, err := c.Next(); err == nil; e, err = c.Next() {
		_, _ = w.Write(e.Data)
	}
}

func (b *consoleBench) conductorCPU() (time.Duration, error) {
	a, err := b.conductor.ask(request{Do: "cpu"})
	return time.Duration(a.Sample.CPU) * time.Microsecond, err
}

// idle measures while no machine prints. The readings of the power sync do not count as packets.
func (b *consoleBench) idle(row *Row) error {
	before, err := b.conductor.ask(request{Do: "cpu"})
	if err != nil {
		return err
	}
	packets := b.fleet.Stats().PacketsIn
	if err := pause(b.ctx, b.cfg.For); err != nil {
		return err
	}
	packets = b.fleet.Stats().PacketsIn - packets
	after, err := b.conductor.ask(request{Do: "cpu"})
	minutes := b.cfg.For.Minutes() * float64(b.cfg.Nodes)
	if !b.cfg.SSH { // the simulator counts only those of IPMI
		row.add("packets_per_console_minute", max(0, float64(packets)-float64(after.Writes-before.Writes))/minutes)
	}
	row.add("cpu_us_per_console_minute", (after.Sample.CPU-before.Sample.CPU)/minutes)
	return err
}
