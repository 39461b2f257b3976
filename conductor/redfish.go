// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/net/netutil"

	"ferrite/bmc/redfish"
)

func (c *Conductor) startRedfish() *redfish.Client {
	cfg := c.cfg.Redfish
	cfg.Logger, cfg.SessionsFile = c.log, filepath.Join(c.cfg.DataDir, "redfish-sessions")
	cfg.KVM.Conductor = c.cfg.Name
	client := redfish.New(cfg)
	c.redfish.Store(client)
	c.began("Redfish", client.Close)
	return client
}

// maxEventConnections bounds the senders of Redfish events that are served at once.
const maxEventConnections = 256

func (c *Conductor) listenRedfishEvents(hint func(netip.Addr)) error {
	address := c.cfg.Redfish.EventListen
	if address == "" {
		return nil
	}
	ln, err := net.Listen("tcp", address)
	if err != nil {
		return fmt.Errorf("redfish.event_listen %s: %w", address, err)
	}
	if ln = netutil.LimitListener(ln, maxEventConnections); c.cfg.APITLS != nil {
		ln = tls.NewListener(ln, c.cfg.APITLS)
	}
	s := &http.Server{
		Handler: redfish.EventHandler(hint), ReadTimeout: 10 * time.Second, MaxHeaderBytes: 16 << 10, ErrorLog: slog.NewLogLogger(c.log.Handler(), slog.LevelDebug),
	}
	s.SetKeepAlivesEnabled(false)
	c.serveHTTP("Redfish events", s, ln)
	return nil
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
