// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"ferrite/client"
	"ferrite/internal/sim"
	"ferrite/internal/sim/redfish"
)

// Protocol is how the BMCs are reached. Its value is the name of the driver.
type Protocol string

// The protocols.
const (
	IPMI    Protocol = "ipmi"
	Redfish Protocol = "redfish"
)

// QuickDelay is how long a quick BMC takes for an IPMI packet or a Redfish request.
const QuickDelay = 10 * time.Millisecond

// Typical has the medians of the profile "realistic". With its spread, each step would measure only the slowest machine.
func Typical() sim.Profile {
	p, _ := sim.ProfileNamed("realistic") // it exists
	for _, s := range []*sim.Span{&p.IPMI, &p.Redfish, &p.PowerShows} {
		s.Least, s.Most = s.Median, s.Median
	}
	return p
}

const namePrefix = "ferrite-bench-"

// machines are simulated in this process. Each BMC has its own address, because Ironic spaces its commands by address.
type machines struct {
	*sim.Fleet
	nodes []client.NewNode
	gets  []atomic.Uint64 // of each machine's Redfish system
}

// startMachines simulates machines that are off, until ctx ends.
func (t Turn) startMachines(ctx context.Context) (*machines, error) {
	cfg := sim.Defaults()
	cfg.BMCs = t.Machines
	cfg.Listen = "0.0.0.0:0"
	if t.Quick {
		cfg.Latency = QuickDelay
	} else {
		cfg.Profile = Typical()
	}

	fleet, err := sim.New(cfg)
	if err != nil {
		return nil, err
	}
	go func() { _ = fleet.Run(ctx) }() // a failure shows as silent BMCs

	m := &machines{Fleet: fleet, gets: make([]atomic.Uint64, t.Machines)}
	for i, n := range fleet.Nodes() {
		m.nodes = append(m.nodes, client.NewNode{
			UUID: uuid.NewString(), Name: fmt.Sprint(namePrefix, i), Driver: string(t.Protocol), DriverInfo: n.DriverInfo,
			Fields: map[string]any{},
		})
	}

	if t.Protocol == Redfish {
		return m, m.serveRedfish(ctx)
	}
	return m, nil
}

func (m *machines) serveRedfish(ctx context.Context) error {
	server, err := redfish.New(redfish.Config{Listen: ":0", Vendor: "hpe"}, m.Fleet)
	if err != nil {
		return err
	}
	go func() { _ = server.Run(ctx) }() // a failure shows as silent BMCs

	for i := range m.nodes {
		system := server.BMC(i).SystemPath()
		m.nodes[i].DriverInfo = server.DriverInfo(i)
		m.nodes[i].DriverInfo["redfish_system_id"] = system // saves Ironic a search for each reading

		server.BMC(i).SetMishaps(func(method, path string) redfish.Mishap {
			if method == http.MethodGet && strings.TrimSuffix(path, "/") == system {
				m.gets[i].Add(1)
			}
			return ""
		})
	}
	return nil
}

// queries counts how often a BMC was asked for its power state.
func (m *machines) queries(i int) uint64 { return m.BMC(i).Polls() + m.gets[i].Load() }

func (m *machines) allOn() error {
	for i, n := range m.nodes {
		if !m.BMC(i).Power() {
			return fmt.Errorf("the machine of %s is still off", n.Name)
		}
	}
	return nil
}
