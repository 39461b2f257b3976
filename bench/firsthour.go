// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"ferrite/bench/internal/firsthour"
	"ferrite/node"
)

// FirstHourConfig says how the commands for a new fleet are measured.
type FirstHourConfig struct {
	Machines int
	Rounds   int
	Calm     time.Duration // for so long a conductor must be at rest
	Beside   string        // the binary of another release; "" = none
	Dir      string        // for the conductors' data
	KeepData bool          // otherwise each turn removes its own
	Self     string
	Progress
}

const (
	wholeSequence = "all steps"
	bareCommits   = "bare commits"
	figPeak       = "peak_mb"
)

// firstHour is a run of that bench.
type firstHour struct {
	FirstHourConfig
	report *Report
}

// FirstHour enrolls, verifies and switches on a fleet with the product's own commands, and waits until the conductor is at rest.
func FirstHour(ctx context.Context, cfg FirstHourConfig) (*Report, error) {
	if err := cfg.check(ctx); err != nil {
		return nil, err
	}

	h := firstHour{cfg, newReport("first-hour", cfg.Machines, cfg.Rounds)}
	err := h.takeTurns(func(name string, site firsthour.Config) error { return h.measureSteps(ctx, name, site) })
	if err != nil {
		return nil, err
	}

	r := h.report
	r.sum()
	for _, step := range []string{firsthour.Enroll, firsthour.Verify, firsthour.SwitchOn, firsthour.Rest, wholeSequence} {
		ours, theirs := r.find(us+", "+step), r.find(h.besideName()+", "+step)
		r.compare(ours, r.find(bareCommits+", "+step), figCPU)
		r.compare(ours, theirs, figCPU)
		r.compare(ours, theirs, figPeak)
	}
	r.Notes = append(r.Notes, fmt.Sprintf("A lone conductor with the default settings and notifications at info, and IPMI BMCs that answer at once. "+
		"Each step counts all that the conductor does meanwhile. It is at rest from the beginning of %s in which it uses under %.0f %% of a core; "+
		"their cost is included. peak_mb is anonymous memory. Bare commits are computed: the step's number of commits times the CPU of an entry "+
		"of their mean size, which %d writers commit to a log without a conductor.", cfg.Calm, 100*firsthour.RestShare, bareWriters))
	return r, nil
}

// check refuses a run that would fail only after minutes.
func (c FirstHourConfig) check(ctx context.Context) error {
	need := float64(c.Machines) * (growthNode + growthBMC)
	if has := thisHost().memory; has > 0 && need > has {
		return fmt.Errorf("%d machines need about %.1f GB of memory, and this host has %.1f GB: lower --bmcs", c.Machines, need/1e9, has/1e9)
	}
	if c.Beside == "" {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	cmd := exec.CommandContext(ctx, c.Beside, "version")
	cmd.WaitDelay = time.Second
	answer, _ := cmd.Output() // a failure shows as a wrong answer
	if !strings.HasPrefix(string(answer), "ferrite ") {
		return fmt.Errorf("%s is not a binary of Ferrite that runs here: try \"%[1]s version\", and give --beside another release", c.Beside)
	}
	return nil
}

func (c FirstHourConfig) besideName() string { return "beside: " + filepath.Base(c.Beside) }

// takeTurns measures each release in each round, on a site of its own.
func (h firstHour) takeTurns(measure func(name string, site firsthour.Config) error) error {
	type release struct{ name, binary string }
	order := []release{{us, h.Self}}
	if h.Beside != "" {
		order = append(order, release{h.besideName(), h.Beside})
	}

	for round := range h.Rounds {
		for _, x := range order {
			dir, err := os.MkdirTemp(h.Dir, "site")
			if err != nil {
				return err
			}
			err = measure(x.name, firsthour.Config{
				Binary: x.binary, Dir: dir, Machines: h.Machines, Calm: h.Calm,
				Say: func(step string) { h.say("round %d of %d, %s: %s", round+1, h.Rounds, x.name, step) },
			})
			if !h.KeepData {
				_ = os.RemoveAll(dir) // the caller removes what is left
			}
			if err != nil {
				return fmt.Errorf("%s: %w", x.name, err)
			}
		}
		slices.Reverse(order) // nobody always follows the other's writes to the disk
	}
	return nil
}

// measureSteps takes one release through all steps.
func (h firstHour) measureSteps(ctx context.Context, name string, site firsthour.Config) error {
	result, err := firsthour.Run(ctx, site)
	if err != nil {
		return err
	}

	for _, step := range result.Steps {
		h.addCost(h.row(name, step.Name), step.Cost)
	}
	whole := h.row(name, wholeSequence)
	h.addCost(whole, result.Whole)
	whole.add(figPeak, float64(result.PeakMemory)/1e6)
	if !result.Rested {
		h.row(name, firsthour.Rest).Note = fmt.Sprint("not at rest after ", firsthour.RestWait)
	}

	if name != us {
		return nil
	}
	return h.measureBareCommits(ctx, site.Dir, result.Steps)
}

// row returns the row of a contender's step, and adds it in the first round.
func (h firstHour) row(contender, step string) *Row {
	name := contender + ", " + step
	if row := h.report.find(name); row != nil {
		return row
	}
	return h.report.row(name, "")
}

func (h firstHour) addCost(row *Row, c firsthour.Cost) {
	nodes := float64(h.Machines)
	row.add("wall_s", c.Seconds)
	row.add(figCPU, c.CPUSeconds*1e6/nodes)
	row.add("commits_per_node", c.Commits/nodes)
	row.add("log_bytes_per_node", c.LogBytes/nodes)
	row.add(figAllocs, c.Allocs/nodes)
	row.add("allocated_kb_per_node", c.AllocBytes/1e3/nodes)
}

const (
	bareWriters  = 64   // the default of the commands' --fanout
	newNodeBytes = 1200 // of an entry with newNode and an empty event, roughly
)

// newNode is a node without an instance.
func newNode(i int) *node.Node {
	n := bigNode(i)
	n.InstanceInfo = nil
	n.Extra = nil
	return n
}

// measureBareCommits adds the limit of each command: what its entries alone cost.
func (h firstHour) measureBareCommits(ctx context.Context, dir string, steps []firsthour.Step) error {
	log := &quorum{rev: map[int]node.Rev{}}
	defer log.close()
	if err := log.begin(ctx, dir, 1); err != nil {
		return err
	}

	for _, step := range steps {
		if step.Name == firsthour.Rest {
			continue
		}
		entry := change{newNode, max(0, int(step.LogBytes/step.Commits)-newNodeBytes)}
		var one Row
		if err := log.write(ctx, log.leader(), entry, bareWriters, min(h.Calm, time.Second), &one); err != nil {
			return err
		}
		h.row(bareCommits, step.Name).add(figCPU, one.spread("cpu_us_per_commit").Median*step.Commits/float64(h.Machines))
	}
	return nil
}
