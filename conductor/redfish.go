// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"

	"ferrite/bmc/redfish"
)

func (c *Conductor) startRedfish() *redfish.Client {
	cfg := c.cfg.Redfish
	cfg.Logger, cfg.SessionsFile = c.log, filepath.Join(c.cfg.DataDir, "redfish-sessions")
	client := redfish.New(cfg)
	c.redfish.Store(client)
	c.began("Redfish", client.Close)
	return client
}

func (c *Conductor) redfishMetrics() []prometheus.Collector {
	stats := func() (s redfish.Stats) {
		if client := c.redfish.Load(); client != nil {
			s = client.Stats()
		}
		return s
	}
	counter := func(name, help string, value func() uint64) prometheus.Collector {
		return prometheus.NewCounterFunc(prometheus.CounterOpts{Name: name, Help: help}, func() float64 { return float64(value()) })
	}
	return []prometheus.Collector{
		counter("conductor_redfish_requests_total", "Requests sent to Redfish BMCs.", func() uint64 { return stats().Requests }),
		counter("conductor_redfish_connects_total", "Connections to Redfish BMCs attempted.", func() uint64 { return stats().Connections }),
		counter("conductor_redfish_logins_total", "Redfish sessions asked for.", func() uint64 { return stats().Logins }),
		counter("conductor_redfish_certificate_changes_total", "Unverified BMC certificates that differed from the previous one.", func() uint64 { return stats().CertificateChanges }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "conductor_redfish_kept_connections", Help: "Connections to Redfish BMCs that are kept open."},
			func() float64 { return float64(stats().Kept) }),
	}
}
