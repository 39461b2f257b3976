// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"net/url"
	"sync"

	"golang.org/x/time/rate"

	"ferrite/client"
	"ferrite/internal/errcode"
	"ferrite/internal/shared/pace"
	"ferrite/internal/workers"
	"ferrite/node"
)

// request sends one node its request, and returns the label of the outcome.
type request = func(ctx context.Context, name string) (string, error)

// directly sends the request of each node from this process.
func (m *Runner) directly(ctx context.Context, names []string, results *outcomes, meter *Meter, do request) {
	p := m.pace(m.Window)
	var machines map[string]pace.Machine
	if p.BySubnet && len(names) > p.Window {
		machines = readMachines(ctx, m.job.api)
		names, p.Window = pace.Arrange(p, names, func(name string) pace.Machine { return machines[name] })
	}
	m.awaitsRoom = m.Wait && meter.counts.total > 1
	m.flights.polls = rate.NewLimiter(pollsPerSecond, pollsPerSecond)

	queue, places := pace.NewQueue(p), make(chan struct{}, p.Window)
	var pool workers.Pool
	defer pool.Close()
	var running sync.WaitGroup
	defer running.Wait()
	for i, name := range names {
		select {
		case places <- struct{}{}:
		case <-ctx.Done():
		}
		if reason := m.stopReason(ctx, results); reason != "" {
			results.skip(reason, names[i:]...)
			return
		}

		free := sync.OnceFunc(func() { <-places })
		turn := queue.Turn(machines[name].Subnet, free)
		running.Add(1)
		pool.Schedule(func() {
			defer running.Done()
			defer free()
			defer turn.End()
			m.inTurn(ctx, name, turn, results, meter, do)
		})
	}
}

// inTurn sends a node's request, repeats it while a limit on concurrent work refuses it, and records the outcome.
func (m *Runner) inTurn(ctx context.Context, name string, turn *pace.Turn, results *outcomes, meter *Meter, do request) {
	if !turn.Begin(ctx) {
		results.skip(neverAsked, name)
		return
	}
	defer m.flights.add(name, turn)()
	meter.begin()

	unasked := ""
	end, err := m.one(ctx, name, func(limited context.Context, name string) (string, error) {
		for {
			end, err := do(limited, name)
			if !m.waitsForRoom(err) {
				return end, err
			}
			meter.sayFull(err)
			hasRoom := turn.AwaitRoom(limited)
			if unasked = m.stopReason(ctx, results); unasked != "" || !hasRoom {
				return end, err
			}
		}
	})
	meter.end(err)

	if unasked != "" {
		results.skip(unasked, name)
		return
	}
	m.states.tell(name, results.add(name, end, err))
	if m.Steps != nil {
		m.Steps.over(name)
	}
}

// waitsForRoom reports whether an error is a refusal that the end of another node will lift.
func (o *outage) waitsForRoom(err error) bool {
	return o.awaitsRoom && err != nil && client.CodeOf(err) == errcode.ConcurrencyLimit
}

// readMachines returns what the order of the nodes depends on, by name and by UUID. If it cannot be read, they keep their order.
func readMachines(ctx context.Context, api *client.Client) map[string]pace.Machine {
	fleet, err := api.Fleet(ctx, client.FleetQuery{Fields: []string{"name", "bmc", "fault"}})
	if err != nil {
		return nil
	}
	machines := map[string]pace.Machine{}
	for i, uuid := range fleet.UUIDs {
		text := func(field string) string {
			if column := fleet.Columns[field]; i < len(column) {
				return node.Text(column[i])
			}
			return ""
		}
		machine := pace.Machine{Subnet: subnetOf(text("bmc")), Silent: text("fault") == node.FaultPower}
		machines[uuid], machines[text("name")] = machine, machine
	}
	return machines
}

// subnetOf takes the address of a BMC, which may be a URL or have a port.
func subnetOf(address string) string {
	for _, form := range []string{address, "//" + address} {
		if u, err := url.Parse(form); err == nil && pace.SubnetOf(u.Hostname()) != "" {
			return pace.SubnetOf(u.Hostname())
		}
	}
	return pace.SubnetOf(address)
}
