// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"ferrite/internal/ctxtime"
	"ferrite/node"
)

// Changes is how many machines are switched off behind the service's back.
const Changes = 20

// SyncFigures describe the arrival of a fleet, and the three intervals after it.
type SyncFigures struct {
	Enroll, Verify, SwitchOn time.Duration

	Early, Last Cost            // of the first two intervals, and of the third
	Readings    int             // in the third interval
	Oldest      time.Duration   // the longest time without a reading of some BMC
	Sweep       time.Duration   // the fastest; 0 = none was completed
	Noticed     []time.Duration // for each change
}

// Cost is what a service has taken. It is zero if its processes are unknown.
type Cost struct {
	CPU    time.Duration
	Memory uint64 // bytes, the median of the samples
}

// Sync enrolls, verifies and switches on a fleet, and then watches the power sync.
func (t Turn) Sync(ctx context.Context, s *Service) (SyncFigures, error) {
	var out SyncFigures
	err := t.withFleet(ctx, s, func(f *fleet) (err error) {
		out.Enroll, err = f.enroll(ctx)
		if err != nil {
			return err
		}
		out.Verify, err = f.provision(ctx, "manage", node.Verifying, node.Manageable)
		if err != nil {
			return err
		}
		out.SwitchOn, err = f.switchOn(ctx)
		if err != nil {
			return err
		}
		return f.watch(ctx, &out)
	})
	return out, err
}

func (f *fleet) watch(ctx context.Context, out *SyncFigures) error {
	early, length := 2*f.Interval, 3*f.Interval
	f.Say("watching the power sync for %s", length)
	group, ctx := errgroup.WithContext(ctx)

	group.Go(func() (err error) {
		out.Early, err = f.cost(ctx, early)
		if err != nil {
			return err
		}
		out.Last, err = f.cost(ctx, f.Interval)
		return err
	})

	// The changes are spread over an interval, so that it does not matter when a sweep begins.
	out.Noticed = make([]time.Duration, min(Changes, f.Machines))
	for i := range out.Noticed {
		group.Go(func() (err error) {
			ctxtime.Sleep(ctx, f.Interval*time.Duration(i)/Changes)
			out.Noticed[i], err = f.change(ctx, i)
			return err
		})
	}

	log := f.logQueries(ctx, length)
	readings := log.readings(f.Interval)
	earlier, _ := slices.BinarySearch(readings, early)
	out.Readings = len(readings) - earlier
	out.Oldest = log.oldest(length)
	out.Sweep = fastestSweep(readings, f.Machines)
	return group.Wait()
}

// cost measures the service's processes for some time.
func (f *fleet) cost(ctx context.Context, length time.Duration) (Cost, error) {
	const pauses = 10

	var cpu []time.Duration
	var memory []uint64
	next := time.Now()
	for range pauses + 1 {
		if !ctxtime.Sleep(ctx, time.Until(next)) {
			return Cost{}, ctx.Err()
		}
		next = next.Add(length / pauses)

		now, err := usageOf(f.service.pids)
		if err != nil {
			return Cost{}, err
		}
		cpu = append(cpu, now.cpu)
		memory = append(memory, now.memory)
	}

	slices.Sort(memory)
	return Cost{CPU: cpu[pauses] - cpu[0], Memory: memory[pauses/2]}, nil
}

// change switches a machine off, and returns the time until the service has corrected its record or the machine.
func (f *fleet) change(ctx context.Context, i int) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute+5*f.Interval)
	defer cancel()

	queries := f.queries(i)
	f.BMC(i).SetPower(false)
	start := time.Now()

	// Requests cost the service CPU, so they begin after it has asked the BMC, and become rarer.
	pause := pollPause
	for ctxtime.Sleep(ctx, pause) {
		if f.queries(i) == queries {
			continue
		}
		pause = min(2*pause, time.Second)

		n, err := f.api.GetNode(ctx, f.nodes[i].UUID)
		if err != nil {
			return 0, err
		}
		if n.PowerState == node.PowerOff || f.BMC(i).Power() {
			return time.Since(start), nil
		}
	}
	return 0, fmt.Errorf("a change of %s was not noticed: %w; check that the power sync runs every %s", f.nodes[i].Name, ctx.Err(), f.Interval)
}
