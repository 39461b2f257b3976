// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/sched/ctxtime"
)

const (
	enrollers    = 200              // nodes enrolled at the same time; most of them wait for their machine to boot
	enrollWait   = 10 * time.Minute // for one node to be ready, also through elections on a busy host
	enrollTries  = 180              // of one request; a 503 asks for a pause of a second, so they last three minutes
	inspected    = 400              // a larger demo inspects only so many machines at its start, since each has to boot
	rackSize     = 20
	onEvery      = 4  // one machine in so many is switched on
	demoConsoles = 60 // among the first so many machines, those that are on have their consoles enabled
)

// demoName is the name of the node on BMC i: rack and place, counted from 1.
func demoName(i int) string { return fmt.Sprintf("r%02dn%02d", i/rackSize+1, i%rackSize+1) }

// demoOn reports whether the demo switches machine i on.
func demoOn(i int) bool { return i%onEvery == 0 }

// enroll prepares all machines through the API, as any client would. It stops at the first failure.
func (d *demo) enroll(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	try := func(err error) bool {
		if err != nil {
			cancel(err)
		}
		return err == nil
	}
	var steps batch.Steps
	api := d.client(enrollers, client.WithPoll(250*time.Millisecond))
	defer api.Close()
	watched := d.client(rackSize, client.WithPoll(50*time.Millisecond), client.WithLook(steps.Observe))
	defer watched.Close()
	if err := d.addImage(ctx, api); err != nil {
		return fmt.Errorf("adding the image: %w", err)
	}
	if err := d.addBaselines(ctx, api); err != nil {
		return fmt.Errorf("adding the baselines: %w", err)
	}

	count, finish := d.progress(int64(d.o.bmcs))
	var installs sync.WaitGroup
	var machines errgroup.Group
	machines.SetLimit(enrollers)
	for i := 0; i < d.o.bmcs && ctx.Err() == nil; i++ {
		machines.Go(func() error {
			if !try(d.enrollOne(ctx, api, i)) {
				return nil
			}
			count()
			if d.o.byAgent(i) {
				installs.Go(func() { try(d.install(ctx, watched, i)) })
			}
			return nil
		})
	}
	_ = machines.Wait() // try keeps the first error as the cause of ctx
	finish()
	from, written, to := d.o.agents()
	switch {
	case d.cluster == nil:
		steps.Begin(d.screen) // only now, so that its lines do not interrupt the count
	case from < to: // the machines of a cluster reach each step at different times, which would fill the screen
		d.say("  cleaning %s, and installing %s", nodesOf(from, to), nodesOf(from, written))
	}
	installs.Wait()
	steps.End()

	err := context.Cause(ctx)
	if err == nil {
		err = d.settle(ctx, api)
	}
	if err != nil {
		return fmt.Errorf("enrolling the machines: %w", err)
	}
	return nil
}

// client returns an API client with the given number of connections.
func (d *demo) client(connections int, more ...client.Option) *client.Client {
	var url string
	if d.cluster != nil {
		url = "http://" + d.cluster.members[0].api // the balancer keeps too few connections open for so many requests
	} else {
		url = d.apiURL()
	}
	opts := []client.Option{client.WithConnections(connections), client.WithRetry(enrollTries, 100*time.Millisecond), client.WithUserAgent("ferrite-demo")}
	return client.New(url, append(opts, more...)...)
}

// settle waits until no power change is under way any more.
func (d *demo) settle(ctx context.Context, api *client.Client) error {
	ctx, cancel := context.WithTimeout(ctx, enrollWait)
	defer cancel()
	for {
		nodes, err := api.ListNodes(ctx, client.Query{Fields: []string{"name", "power_state", "target_power_state", "last_error"}})
		if err != nil {
			return err
		}
		busy := 0
		for _, n := range nodes {
			switch {
			case n.TargetPowerState != "":
				busy++
			case n.LastError != "":
				return fmt.Errorf("node %s: wanted power on, found %q: %s", n.Name, n.PowerState, n.LastError)
			}
		}
		if busy == 0 {
			return nil
		}
		if !ctxtime.Sleep(ctx, 50*time.Millisecond) {
			return fmt.Errorf("%d machines are still being switched on: %w", busy, ctx.Err())
		}
	}
}

// progress shows a bar on a terminal, and a line every quarter elsewhere.
func (d *demo) progress(total int64) (step, finish func()) {
	if !d.screen.Live() {
		var done atomic.Int64
		return func() {
			if k := done.Add(1); k == total || k%max(total/4, 1) == 0 {
				d.say("  enrolled %d of %d", k, total)
			}
		}, func() {}
	}
	p := ui.NewBars(d.screen.w, 40, 80*time.Millisecond)
	bar := ui.AddCounter(p, "  enrolling", int(total))
	d.screen.Through(p)
	return bar.Increment, func() {
		if !bar.Completed() {
			bar.Abort(false)
		}
		p.Wait()
		d.screen.Through(nil)
	}
}
