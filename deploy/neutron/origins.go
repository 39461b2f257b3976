// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"ferrite/bmc"
)

// Origin is what the name of a network has led to; zero = it has never been found.
type Origin struct {
	Network string `json:"network"`
	Project string `json:"project"`
}

// Memory keeps the origins of names.
type Memory interface {
	Recall(name string) Origin
	Remember(ctx context.Context, name string, o Origin)
}

// OriginMetric has a series for each remembered name of the settings, with the labels name, network and project.
const OriginMetric = "conductor_neutron_network_info"

// These bound the record's bytes. A name from driver_info leaves room for those of the settings.
const (
	maxOriginBytes      = 32 << 10
	maxNodesOriginBytes = 24 << 10
)

// rememberTime is how long a look-up waits for the log. The next one tries again.
const rememberTime = 5 * time.Second

// origins is the Memory of all conductors, which outlives them.
type origins struct {
	names  []string // of the settings
	record atomic.Pointer[bmc.Record]
	log    *slog.Logger
}

// start connects the memory to the log, and looks up the settings' names, so that they are known before a tenant can copy them.
func (m *origins) start(h bmc.Host, c *client) {
	if h.Networks == nil {
		return
	}
	m.log, c.memory = h.Logger, m
	m.record.Store(&h.Networks)
	h.Go("names of networks", func(ctx context.Context) error {
		for _, name := range m.names {
			if _, err := c.network(ctx, name); err != nil && ctx.Err() == nil {
				m.log.Warn("a network of the settings cannot be found", "name", name, "error", err)
			}
		}
		return nil
	})
}

func decodeOrigins(stored []byte) map[string]Origin {
	all := map[string]Origin{}
	_ = json.Unmarshal(stored, &all) // the store has verified the bytes; at first there are none
	return all
}

// Recall implements Memory.
func (m *origins) Recall(name string) Origin {
	record := m.record.Load()
	if record == nil {
		return Origin{}
	}
	return decodeOrigins((*record).Read())[name]
}

// Remember implements Memory.
func (m *origins) Remember(ctx context.Context, name string, o Origin) {
	room := maxNodesOriginBytes
	if slices.Contains(m.names, name) {
		room = maxOriginBytes
	}
	ctx, cancel := context.WithTimeout(ctx, rememberTime)
	defer cancel()
	err := (*m.record.Load()).Update(ctx, func(stored []byte) []byte {
		all := decodeOrigins(stored)
		was := all[name]
		all[name] = o
		next, _ := json.Marshal(all) // it holds only texts
		if was == o || len(next) > max(room, len(stored)) {
			return nil
		}
		return next
	})
	if err != nil {
		m.log.Warn("the network that a name stands for could not be recorded", "name", name, "network", o.Network, "error", err)
	}
}

func (m *origins) metrics() (all []bmc.Metric) {
	for _, name := range m.names {
		if o := m.Recall(name); o != (Origin{}) {
			all = append(all, bmc.Metric{
				Name: OriginMetric, Help: "The Neutron network that a name in the settings has last led to.", Value: 1,
				Labels: map[string]string{"name": name, "network": o.Network, "project": o.Project},
			})
		}
	}
	return all
}
