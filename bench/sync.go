// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"ferrite/bmc/ipmi"
	"ferrite/internal/sched/ctxtime"
)

// SyncConfig says what the power sync bench compares.
type SyncConfig struct {
	BMCs     int
	Rounds   int
	Redfish  bool          // instead of IPMI
	Mixed    bool          // both protocols in one conductor, against each alone
	Window   int64         // readings under way at a time
	Against  []string      // some of Contenders
	Dead     []float64     // shares of dead BMCs to measure freshness with; none = freshness is not measured
	Interval time.Duration // of the power sync while freshness is measured
	Paced    bool          // with ipmi.rate, ipmi.subnet_rate and ipmi.handshake_rate as they are by default
	Sizes    []int         // fleets of Growth
	Dir      string        // for the workers' data
	Self     string        // the ferrite binary, for the workers

	Parts         []string      // some of SyncParts; not for Mixed
	PacedInterval time.Duration // of the paced sweep
	PacedFor      time.Duration // how long that is measured
	RateFactor    int           // multiplies its IPMI rate limits; 0 = 1
	Fleets        []string      // some of RedfishFleets, whose paced sweeps replace the parts
	Beside        string        // the binary of another release; "" = none

	Heft
	Progress
}

const partPaced, partRounds = "paced", "rounds"

// SyncParts are the measurements of Sync that can run alone. The paced sweep brings the rounds of one conductor to compare with.
func SyncParts() []string { return []string{partPaced, partRounds} }

func (c SyncConfig) runs(part string) bool { return slices.Contains(c.Parts, part) }

// Bench returns the name of the report. A run without the rounds, or with raised rate limits, is saved and compared apart from the others.
func (c SyncConfig) Bench() string { return c.Name(c.bareBench()) }

func (c SyncConfig) bareBench() string {
	name := "sync"
	switch {
	case c.Mixed:
		return name + "-mixed"
	case len(c.Fleets) == 1:
		return name + "-redfish-" + c.Fleets[0]
	case len(c.Fleets) > 1:
		return name + "-redfish-fleets"
	case c.Redfish:
		name += "-redfish"
	}
	if !c.runs(partRounds) {
		name += "-" + partPaced
	}
	if c.RateFactor > 1 {
		name += "-raised"
	}
	return name
}

// crew returns a new group of workers.
func (c SyncConfig) crew(ctx context.Context) *crew {
	return &crew{ctx: ctx, self: c.Self, dir: c.Dir, heft: c.Heft, progress: c.Progress}
}

// Contenders are what Sync can be compared with: the raw limit, our own engine on the socket of systems without batches, and
// existing tools.
func Contenders() []string { return []string{"echo", "portable", "ipmipower", "ipmitool"} }

// Names of the contenders.
const (
	portEngine = "ferrite, engine alone, kept sessions, portable socket"

	keptWhole  = "ferrite, whole conductor, kept sessions"
	keptEngine = "ferrite, engine alone, kept sessions"
	eachWhole  = "ferrite, whole conductor, a session per poll"
	eachEngine = "ferrite, engine alone, a session per poll"
	firstRound = "ferrite, first round: handshakes"
	echoName   = "raw UDP echo, same crypto and batching"
	powerName  = "ipmipower --stat"
	toolName   = "ipmitool power status"
)

// slots of a simulated BMC: two contenders keep a session each, and two open one a round, which lives a minute if its close request is lost.
const slots = 32

// Sync measures the sweep of a conductor at its own pace. It also reads the power of a whole simulated fleet round by round: through a whole
// conductor and through the engine alone, with sessions that are kept and with one for each reading, alternately with raw limits and
// existing tools.
func Sync(ctx context.Context, cfg SyncConfig) (*Report, error) {
	if cfg.Mixed {
		return syncMixed(ctx, cfg)
	}
	if len(cfg.Fleets) > 0 {
		return syncFleets(ctx, cfg)
	}
	if !cfg.runs(partRounds) {
		cfg.Against = nil
	}
	r := newReport(cfg.bareBench(), cfg.BMCs, cfg.Rounds, tools(cfg.Against)...)
	cfg.describe(r)
	paced, err := startPaced(ctx, cfg, r)
	defer paced.crew.goHome()
	if err != nil {
		return nil, err
	}
	rounds, compare, whole := ipmiRounds, ratios, keptWhole
	if cfg.Redfish {
		rounds, compare, whole = redfishRounds, redfishRatios, redfishWhole
	}
	w := cfg.crew(ctx)
	defer w.goHome()
	if err := rounds(w, cfg, r); err != nil {
		return nil, err
	}
	if err := noteMemory(w, cfg.BMCs); err != nil {
		return nil, err
	}
	w.goHome()
	if err := paced.measure(ctx, r, r.find(whole)); err != nil {
		return nil, err
	}
	r.compareWithBare(r.find(whole), "CPU of a reading in a round")
	r.compare(r.find(whole), r.find(cfg.besideName(whole)), figCPU)
	if len(cfg.Dead) > 0 {
		if err := freshness(ctx, cfg, r); err != nil {
			return nil, err
		}
	}
	r.sum()
	compare(r)
	return r, nil
}

// ipmiRounds starts the contenders for IPMI, and lets them take turns.
func ipmiRounds(w *crew, cfg SyncConfig, r *Report) error {
	r.Notes = append(r.Notes, cfg.pacing()+" The simulator and the echo server share the cores, in processes of their own; CPU and memory are those of the contender's process alone.")
	port, err := freePort()
	if err != nil {
		return err
	}
	cfg.say("starting %d BMCs", cfg.BMCs)
	if _, err := w.hire(setup{Kind: "sim", BMCs: cfg.BMCs, Port: port, Sessions: slots}); err != nil {
		return err
	}
	all, err := ours(w, cfg, r, port)
	if err != nil {
		return err
	}
	more, err := rivals(w, cfg, r, port)
	if err != nil {
		return err
	}
	cfg.say("%d rounds of %d contenders", cfg.Rounds, len(all)+len(more))
	return turns(append(all, more...), cfg.Rounds, cfg.Progress)
}

// noteMemory adds the memory of the contenders to their rows. bmcs is for rows without a number of their own.
func noteMemory(w *crew, bmcs int) error {
	for _, h := range w.all {
		if h.row == nil {
			continue
		}
		switch m, err := h.ask(request{Do: "grown"}); {
		case err == nil:
			h.row.RSS = &m.RSS
			h.row.set("bytes_per_node", float64(m.RSS)/float64(cmp.Or(h.row.Nodes, bmcs)))
		case strings.HasPrefix(h.row.Name, us): // a peer's worker may have ended
			return err
		}
	}
	return nil
}

// pacing says in the result whether rounds were rate-limited.
func (c SyncConfig) pacing() string {
	if c.Paced {
		d := ipmi.Defaults()
		return fmt.Sprintf("Pacing on: %g readings/s in all, %g in a /24, %g logins/s. Rates are those, not what Ferrite can do; CPU is what it takes.", d.Rate, d.SubnetRate, d.Handshakes)
	}
	return fmt.Sprintf("Pacing off (no ipmi.rate, ipmi.subnet_rate or ipmi.handshake_rate): rounds go as fast as %d readings under way allow.", c.Window)
}

// least is how many readings a contender makes in its turn; a contender that is paced makes one round.
func (c SyncConfig) least() int {
	if c.Paced {
		return 1
	}
	return 20_000
}

// ours starts Ferrite's contenders.
func ours(w *crew, cfg SyncConfig, r *Report, port int) (all []contender, _ error) {
	type own struct {
		kind
		whole, perPoll bool
		binary         string
	}
	var wanted []own
	for _, k := range cfg.kinds(keptWhole) {
		wanted = append(wanted, own{kind: k, whole: true})
	}
	if cfg.Beside != "" {
		wanted = append(wanted, own{kind: kind{cfg.besideName(keptWhole), cfg.Heft}, whole: true, binary: cfg.Beside})
	}
	if cfg.runs(partRounds) {
		wanted = append(wanted,
			own{kind: kind{name: keptEngine}},
			own{kind: kind{eachWhole, cfg.Heft}, whole: true, perPoll: true},
			own{kind: kind{name: eachEngine}, perPoll: true})
	}
	var hired []*helper
	for _, x := range wanted {
		cfg.say("starting %s", x.name)
		h, err := w.hireOurs(setup{BMCs: cfg.BMCs, Port: port, PerPoll: x.perPoll, Paced: cfg.Paced, Binary: x.binary}, x.whole, x.Heft)
		if err != nil {
			return nil, err
		}
		hired = append(hired, h)
	}
	for i, h := range hired { // only now, because sessions would expire while real nodes are filled
		x, do := wanted[i], "round"
		if h.row = r.row(x.name, ""); x.whole {
			do = "settle"
		}
		first, err := h.ask(request{Do: do, N: 1, Window: cfg.Window})
		if err != nil {
			return nil, err
		}
		if x.name == keptWhole {
			r.row(firstRound, "once").set(figRate, first.Sample.Rate).set(figCPU, first.Sample.CPU)
		}
		all = append(all, byWorker(h.row, h, cfg.BMCs, cfg.Window, cfg.least()))
	}
	return all, nil
}

// hireOurs starts a whole conductor or the engine alone.
func (c *crew) hireOurs(s setup, whole bool, heft Heft) (*helper, error) {
	if whole {
		return c.hireSettled(s, heft)
	}
	s.Kind = "engine"
	return c.hire(s)
}

// tools are the contenders that are programs with a version.
func tools(against []string) []string {
	return slices.DeleteFunc(slices.Clone(against), func(name string) bool { return !strings.HasPrefix(name, "ipmi") })
}

// rivals starts what ferrite is compared with.
func rivals(w *crew, cfg SyncConfig, r *Report, port int) (all []contender, _ error) {
	p := peers{w.ctx, r, cfg.Progress}
	if slices.Contains(cfg.Against, "echo") {
		all = p.echoing(w, r.row(echoName, ""), cfg.BMCs, cfg.Window)
	}
	if slices.Contains(cfg.Against, "portable") {
		cfg.say("starting %s", portEngine)
		h, err := w.hire(setup{Kind: "engine", BMCs: cfg.BMCs, Port: port, Portable: true, Paced: cfg.Paced})
		if err != nil {
			return nil, err
		}
		h.row = r.row(portEngine, "a system call for each datagram")
		if _, err := h.ask(request{Do: "round", N: 1, Window: cfg.Window}); err != nil {
			return nil, err
		}
		all = append(all, byWorker(h.row, h, cfg.BMCs, cfg.Window, cfg.least()))
	}
	return append(all, p.ipmiTools(cfg.Against, cfg.BMCs, port)...), nil
}

// ratios compares Ferrite with the raw limit, and the tools with Ferrite.
func ratios(r *Report) {
	for _, a := range []string{keptEngine, keptWhole, eachEngine, eachWhole, portEngine} {
		r.compare(r.find(a), r.find(echoName), figCPU)
	}
	for _, tool := range []string{powerName, toolName} {
		for _, b := range []string{keptWhole, eachWhole} {
			r.compare(r.find(tool), r.find(b), figCPU)
			r.compare(r.find(b), r.find(tool), figRate)
		}
	}
	r.compare(r.find(portEngine), r.find(keptEngine), figCPU)
	r.compare(r.find(eachWhole), r.find(keptWhole), figCPU)
}

// percentile of sorted figures.
func percentile(sorted []float64, p float64) float64 {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[max(0, min(len(sorted), int(math.Ceil(p/100*float64(len(sorted)))))-1)]
}

func pause(ctx context.Context, d time.Duration) error {
	ctxtime.Sleep(ctx, d)
	return ctx.Err()
}
