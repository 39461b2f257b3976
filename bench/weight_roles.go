// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"io"

	"ferrite/bench/internal/fill"
	"ferrite/client"
	"ferrite/cluster/conductor"
	"ferrite/persistence/raftstore"
)

// usage is what a conductor's process has used so far.
type usage struct {
	CPU     float64 `json:"cpu"`     // seconds
	Anon    float64 `json:"anon"`    // bytes of anonymous memory now, garbage included
	Log     float64 `json:"log"`     // bytes of applied entries
	Applied uint64  `json:"applied"` // its position in the log
	Sent    float64 `json:"sent"`    // bytes over its slow link
}

// weigh serves the requests about real nodes, which lone conductors and members have in common.
func weigh(ctx context.Context, c *conductor.Conductor, q request) (reply, error) {
	switch q.Do {
	case "url":
		return reply{Text: c.APIURL()}, nil
	case "fill":
		return reply{}, fill.Nodes(ctx, c, *q.Fill)
	case "checked":
		return reply{}, c.SeedHealth(ctx)
	case "usage":
		u := usage{CPU: cpuTime().Seconds(), Anon: float64(rssAnon()), Applied: uint64(c.Store().Stats().Applied)}
		if s, ok := c.Store().(*raftstore.Store); ok {
			u.Log = float64(s.LogFigures().Bytes)
		}
		return reply{Usage: u}, nil
	}
	return reply{}, fmt.Errorf("a conductor cannot %q", q.Do)
}

func (h *helper) usage() (usage, error) {
	a, err := h.ask(request{Do: "usage"})
	return a.Usage, err
}

// during returns what a conductor uses while work runs.
func (h *helper) during(work func() error) (usage, error) {
	before, err := h.usage()
	if err != nil {
		return usage{}, err
	}
	if err := work(); err != nil {
		return usage{}, err
	}
	after, err := h.usage()
	return usage{CPU: after.CPU - before.CPU, Log: after.Log - before.Log}, err
}

// api returns a client of the running conductor.
func (h *helper) api() (*client.Client, error) {
	a, err := h.ask(request{Do: "url"})
	return client.New(a.Text, client.WithVersion("1.89")), err
}

// backup downloads a backup and returns its size.
func (h *helper) backup(ctx context.Context, w io.Writer) (float64, error) {
	api, err := h.api()
	if err != nil {
		return 0, err
	}
	defer api.Close()
	size, err := api.Backup(ctx, w)
	return float64(size), err
}

func (h *helper) compact(ctx context.Context) error {
	api, err := h.api()
	if err != nil {
		return err
	}
	defer api.Close()
	_, err = api.Compact(ctx, func(string, uint64, uint64) {})
	return err
}

// patch sets one key of extra to count numbers from first on, in nodes all over the fleet, one request at a time.
func (h *helper) patch(ctx context.Context, nodes, first, count int) (usage, error) {
	api, err := h.api()
	if err != nil {
		return usage{}, err
	}
	defer api.Close()
	return h.during(func() error {
		for i := range count {
			if _, err := api.Patch(ctx, ident(i*nodes/count), client.Op{Op: "add", Path: "/extra/n", Value: first + i}); err != nil {
				return err
			}
		}
		return nil
	})
}

// fill has a conductor carry out an order.
func (h *helper) fill(o fill.Order) error {
	_, err := h.ask(request{Do: "fill", Fill: &o})
	return err
}

// fillStep is the number of nodes between two reports of progress.
const fillStep = 250

// fillAll carries out an order for count nodes from o.First on, in steps.
func fillAll(o fill.Order, count int, name func(int) string, p Progress, do func(fill.Order) error) error {
	first := o.First
	for done := 0; done < count; done += len(o.Names) {
		o.First, o.Names = first+done, nil
		for i := range min(fillStep, count-done) {
			o.Names = append(o.Names, name(o.First+i))
		}
		if err := do(o); err != nil {
			return err
		}
		p.step(done+len(o.Names), count)
	}
	return nil
}

// Heft says how heavy the nodes of a bench are.
type Heft struct {
	Real    bool // with ports, inventory, BIOS settings and a config drive
	DriveKB int  // of a real node
}

// Name returns the name of a bench's report, so that results of real nodes are saved and compared apart from the others.
func (h Heft) Name(bench string) string {
	if h.Real {
		return bench + "-real"
	}
	return bench
}

// kind is a contender with nodes of some weight.
type kind struct {
	name string
	Heft
}

// ofBare ends the name of a contender with bare nodes in a run with real ones.
const ofBare = ", bare nodes"

// kinds returns a contender and, if its nodes are real, the same with bare ones.
func (h Heft) kinds(name string) []kind {
	if h.Real {
		return []kind{{name, h}, {name + ofBare, Heft{}}}
	}
	return []kind{{name, h}}
}

// compareWithBare judges the CPU of a contender's readings against that with bare nodes, if the run has both.
func (r *Report) compareWithBare(x *Row, what string) {
	if bare := r.find(x.Name + ofBare); bare != nil {
		r.compare(x, bare, figCPU)
		r.goal(what+", real : bare nodes", ratioOf(x, bare, figCPU), realGoal)
	}
}

// describe names real nodes in a report.
func (h Heft) describe(r *Report) {
	if r.Bench = h.Name(r.Bench); h.Real {
		r.Notes = append(r.Notes, fmt.Sprintf("Each node has %s. It stays available: the drive is set by PATCH.", realParts(h.DriveKB)))
	}
}

func realParts(driveKB int) string {
	return fmt.Sprintf("four ports, an inventory of 100 KB, 400 BIOS settings, 100 firmware components and a config drive of %d KB of base64 with random content", driveKB)
}

// equip makes seeded nodes real, if that is wanted.
func (h Heft) equip(count int, name func(int) string, p Progress, do func(fill.Order) error) error {
	if !h.Real {
		return nil
	}
	p.say("filling %d real nodes", count)
	return fillAll(fill.Order{Drive: h.DriveKB * 1000}, count, name, p, do)
}
