// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"sync"

	"ferrite/client"
	"ferrite/internal/netutil/netaddr"
	"ferrite/internal/sched/workers"
	"ferrite/node"
	"ferrite/node/inventory/pace"
)

// each runs work for the nodes at a pace. Before a node starts, stops gets it and all after it, and may end the starting.
func (m *Runner) each(ctx context.Context, p pace.Pace, names []string, stops func(rest []string) bool, work func(name string, turn *pace.Turn)) {
	var machines map[string]pace.Machine
	if p.Wide && len(names) > min(p.Window, pace.Usual) {
		machines = m.readMachines(ctx)
	}
	names, window := pace.Arrange(p, names, func(name string) pace.Machine { return machines[name] })

	queue, places := pace.NewQueue(p), make(chan struct{}, window)
	var pool workers.Pool
	defer pool.Close()
	var running sync.WaitGroup
	defer running.Wait()
	for i, name := range names {
		places <- struct{}{}
		if stops(names[i:]) {
			return
		}

		free := sync.OnceFunc(func() { <-places })
		turn := queue.Turn(machines[name].Subnet, free)
		running.Add(1)
		pool.Schedule(func() {
			defer running.Done()
			defer free()
			defer turn.End()
			work(name, turn)
		})
	}
}

// readMachines returns what the order of the nodes depends on, by name and by UUID. If it cannot be read, they keep their order.
func (m *Runner) readMachines(ctx context.Context) map[string]pace.Machine {
	api, err := m.API.Client()
	if err != nil {
		return nil
	}
	defer api.Close()
	fleet, err := api.Fleet(ctx, client.FleetQuery{Fields: []string{"name", "bmc", "fault", "power_interface"}})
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
		machine := pace.Machine{Subnet: pace.SubnetOf(text("power_interface"), netaddr.Host(text("bmc"))), Silent: text("fault") == node.FaultPower}
		machines[uuid], machines[text("name")] = machine, machine
	}
	return machines
}
