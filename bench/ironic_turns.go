// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"ferrite/bench/internal/outside"
)

// entrant is a product in one part of the comparison.
type entrant struct {
	product
	purpose outside.Purpose
	turn    outside.Turn
	row     *Row
}

// entrants adds a row for each product that takes part.
func (c comparison) entrants(part string) (all []entrant) {
	for _, p := range c.products {
		if p.slow && isRate(part) {
			continue
		}

		e := entrant{product: p, row: c.report.row(turnName(p.name, part), "")}
		say := func(format string, args ...any) { c.say(e.row.Name+": "+format, args...) }
		e.turn = outside.Turn{Protocol: outside.Protocol(strings.TrimSuffix(part, rateSuffix)), Machines: c.BMCs, Interval: c.Interval, Say: say}
		switch {
		case part == takeoverPart:
			e.purpose, e.turn.Protocol, e.turn.Machines = outside.ForTakeover, outside.IPMI, takeoverNodes
		case isRate(part):
			e.purpose, e.turn.Quick = outside.ForRate, true
			e.turn.Machines = c.atFullSpeed(p, e.turn.Protocol)
		}

		e.row.Nodes = e.turn.Machines
		all = append(all, e)
	}
	return all
}

// atFullSpeed returns how many machines keep a product busy.
func (c comparison) atFullSpeed(p product, protocol outside.Protocol) int {
	switch {
	case p.name == us && protocol == outside.IPMI:
		return c.Large
	case p.name == us:
		return max(1, c.Large/4) // a reading costs that much more
	case protocol == outside.IPMI:
		return 2 * c.BMCs // Ironic pauses for a second between two commands to one BMC
	default:
		return c.BMCs
	}
}

// open starts a product in a new folder, and its machines.
func (c comparison) open(ctx context.Context, e entrant) (*outside.Fleet, error) {
	e.turn.Say("starting")
	dir, err := os.MkdirTemp(c.Dir, plain(e.name))
	if err == nil {
		dir, err = filepath.Abs(dir)
	}
	if err != nil {
		return nil, err
	}

	service, err := e.start(ctx, outside.Setup{Dir: dir, Purpose: e.purpose, Interval: c.Interval})
	if err != nil {
		return nil, err
	}
	fleet, err := e.turn.Open(ctx, service)
	if err != nil {
		service.Stop()
	}
	return fleet, err
}

// blame names the product in an error, which may be nil.
func (e entrant) blame(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", e.name, err)
}

// arriveAndWatch lets the fleets arrive in turns, and then watches them side by side, which is mostly waiting.
// The cheapest product begins, because its power sync runs beside the later arrivals.
func (c comparison) arriveAndWatch(ctx context.Context, entrants []entrant) (failure error) {
	fleets := make([]*outside.Fleet, len(entrants))
	for i, e := range slices.Backward(entrants) {
		fleet, err := c.open(ctx, e)
		if err != nil {
			return e.blame(err)
		}
		defer func() { failure = errors.Join(failure, fleet.Close(ctx)) }()
		fleets[i] = fleet

		times, err := fleet.Arrive(ctx)
		if err != nil {
			return e.blame(err)
		}
		e.row.setArrival(times)
		if err := c.save(); err != nil {
			return err
		}
	}

	var group errgroup.Group
	for i, e := range entrants {
		group.Go(func() error {
			figures, err := fleets[i].Watch(ctx)
			if err == nil {
				e.row.setSync(e.turn, figures)
			}
			return e.blame(err)
		})
	}
	return group.Wait()
}

// inRounds measures the products in turns, each time from a new start.
func (c comparison) inRounds(ctx context.Context, entrants []entrant, measure func(context.Context, *outside.Fleet, *Row) error) error {
	for round := range c.Rounds {
		for _, e := range entrants {
			if e.slow && round > 0 {
				continue
			}

			fleet, err := c.open(ctx, e)
			if err != nil {
				return e.blame(err)
			}
			err = measure(ctx, fleet, e.row)
			if err := errors.Join(err, fleet.Close(ctx), c.save()); err != nil {
				return e.blame(err)
			}
		}
	}
	return nil
}
