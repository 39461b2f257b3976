// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"time"

	"ferrite/client"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// RateWindow is how long the readings of a service at full speed are counted.
const RateWindow = 10 * time.Second

// RateFigures describe a service that reads as fast as it can.
type RateFigures struct {
	Readings float64 // a second
	Cores    float64 // that it has kept busy
}

// Rate counts at the BMCs how many readings the service makes, once it has recorded the power state of each node.
// The service must be one that this package has started.
func (f *Fleet) Rate(ctx context.Context) (RateFigures, error) {
	// In this version a new node is available, and so is read without being verified. That saves Ironic a minute.
	api := f.service.client(patient, client.WithVersion("1.10"))
	defer api.Close()
	if _, err := f.create(ctx, api); err != nil {
		return RateFigures{}, err
	}

	isRead := func(n *client.Node) bool { return n.PowerState == node.PowerOff && n.LastError == "" }
	allRead := func() error { return f.confirm(ctx, "read", isRead) }
	if err := f.service.speedUp(ctx, allRead); err != nil {
		return RateFigures{}, err
	}

	f.Say("counting the readings for %s", RateWindow)
	ctxtime.Sleep(ctx, RateWindow/5) // the work of the first readings ends
	figures, err := f.count(ctx)
	if err != nil {
		return RateFigures{}, err
	}
	return figures, allRead() // a BMC also counts the queries whose answers the service has lost
}

func (f *Fleet) count(ctx context.Context) (RateFigures, error) {
	before, err := usageOf(f.service.pids)
	if err != nil {
		return RateFigures{}, err
	}
	earlier, start := f.readingsSoFar(), time.Now()

	if !ctxtime.Sleep(ctx, RateWindow) {
		return RateFigures{}, ctx.Err()
	}

	readings, seconds := f.readingsSoFar()-earlier, time.Since(start).Seconds()
	after, err := usageOf(f.service.pids)
	return RateFigures{Readings: readings / seconds, Cores: (after.cpu - before.cpu).Seconds() / seconds}, err
}

func (f *Fleet) readingsSoFar() float64 {
	var queries uint64
	for i := range f.nodes {
		queries += f.queries(i)
	}
	if f.Protocol == Redfish {
		return float64(queries) / float64(1+f.service.refetches)
	}
	return float64(queries)
}
