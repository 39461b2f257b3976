// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// Changes is how many machines are switched off behind the service's back.
const Changes = 20

// Arrival has the times in which a service has taken on a fleet.
type Arrival struct{ Enroll, Verify, SwitchOn time.Duration }

// SyncFigures describe three intervals of the power sync. The third is the steady state.
type SyncFigures struct {
	Cost     Cost            // of the third interval
	Readings int             // in the third interval
	Oldest   time.Duration   // the longest time without a reading of some BMC
	Noticed  []time.Duration // for each change
}

// Arrive enrolls, verifies and switches on the fleet.
func (f *Fleet) Arrive(ctx context.Context) (out Arrival, err error) {
	out.Enroll, err = f.enroll(ctx)
	if err != nil {
		return out, err
	}
	out.Verify, err = f.provision(ctx, "manage", node.Verifying, node.Manageable)
	if err != nil {
		return out, err
	}
	out.SwitchOn, err = f.switchOn(ctx)
	return out, err
}

// Watch observes the power sync of a fleet that has arrived.
func (f *Fleet) Watch(ctx context.Context) (out SyncFigures, _ error) {
	early, length := 2*f.Interval, 3*f.Interval
	f.Say("watching the power sync for %s", length)
	group, ctx := errgroup.WithContext(ctx)

	group.Go(func() (err error) {
		ctxtime.Sleep(ctx, early)
		out.Cost, err = f.cost(ctx, f.Interval)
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
	err := group.Wait()
	return out, err
}

// change switches a machine off, and returns the time until the service has corrected its record or the machine.
func (f *Fleet) change(ctx context.Context, i int) (time.Duration, error) {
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
