// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"time"

	"github.com/klauspost/compress/zstd"

	"ferrite/bench/internal/fill"
	"ferrite/persistence/datadir"
)

// WeightConfig says which fleets are weighed.
type WeightConfig struct {
	Sizes    []int // of the fleets, ascending and distinct
	DriveKB  int
	Rounds   int           // of restarts, PATCHes and deployments
	RealOnly bool          // no bare fleets, and so no ratios to them
	Parts    []string      // some of WeightParts
	Patches  int           // of a fleet in a round
	Rest     time.Duration // for which a data folder must not change to be at rest
	Mbit     int           // a second, of the link to a returning conductor
	Self     string        // the ferrite binary, for the workers
	Dir      string        // for their data
	Progress
}

// WeightParts are the measurements of Weight that can run alone.
func WeightParts() []string { return []string{"fleets", "drive", "catch-up"} }

// Figures of a fleet that have a goal.
const (
	figFilled    = "anon_mb_after_filling"
	figRestarted = "anon_mb_after_restart"
	figPerNode   = "bytes_per_node"
	figFillCPU   = "fill_cpu_ms_per_node"
	figFolder    = "folder_mb"
	figLive      = "backup_zstd_mb"
	figReady     = "ready_s"
	figReadyCPU  = "ready_cpu_s"
	figPatchLog  = "patch_log_bytes"
	figPatchCPU  = "patch_cpu_us"
	figListCPU   = "sorted_list_cpu_us"
)

// Weight measures what real nodes cost beside bare ones, in memory, log, disk, time to start and catch-up, and judges it by the goals.
func Weight(ctx context.Context, cfg WeightConfig) (*Report, error) {
	r := newReport("weight", slices.Max(cfg.Sizes), cfg.Rounds)
	r.Notes = append(r.Notes, fmt.Sprintf("A real node has %s. A bare node has the ports alone. Nodes, ports, inventories and BIOS settings "+
		"are committed to the store directly. Every node is then deployed through the API, with the fake deploy interface.", realParts(cfg.DriveKB)))
	for i, part := range []func(context.Context, WeightConfig, *Report) error{weighFleets, weighDrive, weighCatchUp} {
		if name := WeightParts()[i]; slices.Contains(cfg.Parts, name) {
			if err := part(ctx, cfg, r); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	r.sum()
	return r, nil
}

// fleet is a lone conductor with its nodes.
type fleet struct {
	WeightConfig
	name  string // like "500 real nodes"
	real  bool
	setup setup
	at    *helper

	memory, disk, work *Row
}

func weighFleets(ctx context.Context, cfg WeightConfig, r *Report) error {
	w := &crew{ctx: ctx, self: cfg.Self, dir: cfg.Dir}
	defer w.goHome()
	port, err := freePort()
	if err != nil {
		return err
	}
	if _, err := w.hire(setup{Kind: "sim", BMCs: slices.Max(cfg.Sizes), Port: port, Sessions: slots}); err != nil {
		return err
	}
	fleets := newFleets(cfg, r, port)
	for _, f := range fleets {
		if err := f.fill(w); err != nil {
			return fmt.Errorf("%s: %w", f.name, err)
		}
	}
	if err := awaitRest(ctx, cfg, fleets); err != nil {
		return err
	}
	if err := measureLists(ctx, cfg, fleets); err != nil {
		return err
	}
	for _, f := range fleets {
		if err := f.measureDisk(ctx); err != nil {
			return fmt.Errorf("%s: %w", f.name, err)
		}
		f.at.fire()
	}
	for round := range cfg.Rounds {
		cfg.say("round %d of %d: restart and PATCH", round+1, cfg.Rounds)
		for i, f := range fleets {
			if err := f.turn(w, r, round); err != nil {
				return fmt.Errorf("%s: %w", f.name, err)
			}
			cfg.step(i+1, len(fleets))
		}
	}
	judgeFleets(r, fleets)
	r.Notes = append(r.Notes, fmt.Sprintf("Memory is the anonymous memory of a lone conductor that has logged in at every simulated BMC. After filling, "+
		"garbage is collected first, because the nodes were made up in that process; after a restart it is not. %s is what stays after a collection, above the "+
		"process before its start. Ready means that the API answers and every node is in the power sweep; the files are in the page cache. A folder is at rest "+
		"when it has not changed for %s. The log's bytes are those of its entries. PATCHes are measured between two pauses in which the conductor is calm; "+
		"background_cpu_s is its own work that this had to wait for.", figPerNode, cfg.Rest))
	return nil
}

// newFleets lists the fleets in the order of their turns.
func newFleets(cfg WeightConfig, r *Report, port int) (all []*fleet) {
	for _, size := range cfg.Sizes {
		for _, kind := range []string{"bare", "real"} {
			if kind == "bare" && cfg.RealOnly {
				continue
			}
			f := &fleet{WeightConfig: cfg, name: fmt.Sprintf("%d %s nodes", size, kind), real: kind == "real"}
			f.setup = setup{Kind: "conductor", BMCs: size, Port: port, Dir: filepath.Join(cfg.Dir, fmt.Sprintf("%s-%d", kind, size))}
			row := func(subject string) *Row {
				x := r.row(fmt.Sprintf("%s, %s, %s", us, f.name, subject), "")
				x.Nodes = size
				return x
			}
			f.memory, f.disk, f.work = row("memory"), row("disk"), row("start and PATCH")
			all = append(all, f)
		}
	}
	return all
}

func (f *fleet) size() float64 { return float64(f.setup.BMCs) }

func (f *fleet) fill(w *crew) (err error) {
	f.say("filling %s", f.name)
	began, order := time.Now(), fill.Order{Deploy: true}
	if f.real {
		order.Drive = f.DriveKB * 1000
	}
	if f.at, err = w.hire(f.setup); err != nil {
		return err
	}
	used, err := f.at.during(func() error { return fillAll(order, f.setup.BMCs, ident, f.Progress, f.at.fill) })
	if err != nil {
		return err
	}
	f.disk.set("fill_s", time.Since(began).Seconds()).set(figFillCPU, used.CPU*1e3/f.size()).set("fill_log_kb_per_node", used.Log/1e3/f.size())
	if err := f.logIn(); err != nil {
		return err
	}
	if _, err := f.at.ask(request{Do: "checked"}); err != nil {
		return err
	}
	m, err := f.at.ask(request{Do: "memory"})
	f.memory.set(figFilled, float64(m.RSS)/1e6)
	f.say("%s take %d MB after filling", f.name, m.RSS/1e6) // a failure in a later part must not lose the figure of so long a wait
	return err
}

// logIn reads the power of every node.
func (f *fleet) logIn() error {
	_, err := f.at.ask(request{Do: "settle", Window: 512})
	return err
}

// awaitRest returns when no data folder has changed by a megabyte for cfg.Rest.
func awaitRest(ctx context.Context, cfg WeightConfig, fleets []*fleet) error {
	cfg.say("waiting until the data folders have not changed for %s", cfg.Rest)
	sizes, changed := make([]float64, len(fleets)), time.Now()
	for end := time.Now().Add(10*cfg.Rest + 10*time.Minute); time.Since(changed) < cfg.Rest; {
		for i, f := range fleets {
			if size := float64(datadir.Allocated(f.setup.Dir)); math.Abs(size-sizes[i]) > 1e6 {
				if sizes[i], changed = size, time.Now(); changed.After(end) {
					return fmt.Errorf("the data folder of %s does not come to rest", f.name)
				}
			}
		}
		cfg.step(int(time.Since(changed).Milliseconds()), int(cfg.Rest.Milliseconds()))
		if err := pause(ctx, min(time.Second, cfg.Rest)); err != nil {
			return err
		}
	}
	return nil
}

// byteCounter discards what it counts.
type byteCounter float64

func (c *byteCounter) Write(p []byte) (int, error) {
	*c += byteCounter(len(p))
	return len(p), nil
}

// measureDisk notes the sizes of the data folder and of the live data.
func (f *fleet) measureDisk(ctx context.Context) error {
	f.say("compressing a backup of %s", f.name)
	log, snapshots, state := datadir.Folder(f.setup.Dir).Usage()
	f.disk.set(figFolder, float64(datadir.Allocated(f.setup.Dir))/1e6)
	f.disk.set("log_mb", float64(log)/1e6).set("snapshots_mb", float64(snapshots)/1e6).set("state_mb", float64(state)/1e6)
	var compressed byteCounter
	z, err := zstd.NewWriter(&compressed, zstd.WithAllLitEntropyCompression(true)) // base64 shrinks too, as with the zstd program
	if err != nil {
		return err
	}
	size, err := f.at.backup(ctx, z)
	err = errors.Join(err, z.Close())
	f.disk.set("backup_mb", size/1e6).set(figLive, float64(compressed)/1e6)
	return err
}

// turn starts the conductor, measures it, and stops it.
func (f *fleet) turn(w *crew, r *Report, round int) (err error) {
	began := time.Now()
	if f.at, err = w.hire(f.setup); err != nil {
		return err
	}
	defer f.at.fire()
	f.work.add(figReady, time.Since(began).Seconds())
	ready, err := f.at.usage()
	if err != nil {
		return err
	}
	f.work.add(figReadyCPU, ready.CPU)
	if err := f.logIn(); err != nil {
		return err
	}
	found, err := f.at.usage()
	if err != nil {
		return err
	}
	grown, err := f.at.ask(request{Do: "grown"})
	if err != nil {
		return err
	}
	f.memory.set(figRestarted, found.Anon/1e6).set(figPerNode, float64(grown.RSS)/f.size()).set("live_heap_mb", float64(grown.Heap)/1e6)
	return f.measurePatches(w.ctx, r, round)
}

// measurePatches keeps the conductor's own work out of the figures of a PATCH, and gives it a figure of its own.
func (f *fleet) measurePatches(ctx context.Context, r *Report, round int) error {
	c := calm{window: min(time.Second, f.Rest), patience: 10 * f.Rest, used: func() (time.Duration, error) {
		u, err := f.at.usage()
		return time.Duration(u.CPU * float64(time.Second)), err
	}}
	var used usage
	undisturbed, err := c.run(ctx, func(try int) (err error) {
		used, err = f.at.patch(ctx, f.setup.BMCs, (round*calmTries+try)*f.Patches, f.Patches)
		return err
	})
	if !undisturbed {
		r.Notes = append(r.Notes, fmt.Sprintf("In round %d the conductor of %s stayed busy, so its PATCHes include other work.", round+1, f.name))
	}
	count := float64(f.Patches)
	f.work.set(figPatchLog, used.Log/count).set(figPatchCPU, used.CPU*1e6/count).set("background_cpu_s", c.waitedFor.Seconds())
	return err
}

// judgeFleets compares each real fleet with the bare one of its size, and the largest with the smallest.
func judgeFleets(r *Report, fleets []*fleet) {
	var reals []*fleet
	for i, f := range fleets {
		if !f.real {
			continue
		}
		if reals = append(reals, f); !f.RealOnly {
			bare, of := fleets[i-1], fmt.Sprintf(", real : bare, %d nodes", f.setup.BMCs)
			r.goal("anonymous memory after filling"+of, ratioOf(f.memory, bare.memory, figFilled), 1.5)
			r.goal("anonymous memory after a restart"+of, ratioOf(f.memory, bare.memory, figRestarted), 1.5)
			r.goal("bytes in the log for a small PATCH"+of, ratioOf(f.work, bare.work, figPatchLog), 1.2)
			r.goal("time from start to ready"+of, ratioOf(f.work, bare.work, figReady), 2)
			r.goal("CPU from start to ready"+of, ratioOf(f.work, bare.work, figReadyCPU), 2)
			r.goal("CPU for a sorted list"+of, ratioOf(f.work, bare.work, figListCPU), realGoal)
			r.compare(f.memory, bare.memory, figPerNode)
			r.compare(f.work, bare.work, figPatchCPU)
		}
		if f.size() >= 50_000 {
			r.goal("MB of anonymous memory after filling, "+f.name, f.memory.spread(figFilled), 1000*f.size()/50_000)
			r.goal("MB of anonymous memory after a restart, "+f.name, f.memory.spread(figRestarted), 1000*f.size()/50_000)
		}
		r.goal("MB of the data folder at rest (4 times the compressed backup, plus 400), "+f.name, f.disk.spread(figFolder), 4*f.disk.spread(figLive).Median+400)
	}
	if len(reals) < 2 {
		return
	}
	small, large := reals[0], reals[len(reals)-1]
	of, share := fmt.Sprintf(", %d : %d real nodes", large.setup.BMCs, small.setup.BMCs), small.size()/large.size()
	r.goal("memory for each node"+of, ratioOf(large.memory, small.memory, figPerNode), 1.2)
	r.goal("data folder for each node"+of, ratioOf(large.disk, small.disk, figFolder).times(share), 1.2)
	r.goal("CPU to fill each node"+of, ratioOf(large.disk, small.disk, figFillCPU), 1.2)
	r.goal("CPU from start to ready for each node"+of, ratioOf(large.work, small.work, figReadyCPU).times(share), 1.2)
	r.goal("CPU for a small PATCH"+of, ratioOf(large.work, small.work, figPatchCPU), 1.2)
}
