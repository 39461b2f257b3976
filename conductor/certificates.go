// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"ferrite/conductor/admin"
	"ferrite/persistence/raftstore"
)

// A certificate that ends cuts a conductor off although nothing else has happened, and those of a cluster were mostly made on one
// day. So their ends are told long before, and by more than one way: log, metric, list of members.

// peerTLS is what a new connection to another conductor is made with, or taken with. Only where there is TLS.
func (c *Conductor) peerTLS() *tls.Config { return (*c.secured.Load())() }

// security is peerTLS for a port that may speak in clear; nil = it does.
func (c *Conductor) security() func() *tls.Config {
	if !c.speaksTLS() {
		return nil
	}
	return c.peerTLS
}

// speaksTLS reports whether the ports between conductors do.
func (c *Conductor) speaksTLS() bool { return c.secured.Load() != nil }

// expiry is the end of a certificate, by the setting that names its file.
type expiry struct {
	setting string
	at      time.Time
}

// expiries are those of the certificates that this conductor shows now.
func (c *Conductor) expiries() (out []expiry) {
	if c.speaksTLS() {
		if e := raftstore.ExpiryOf(c.peerTLS()); e.Authority {
			out = append(out, expiry{"tls_ca", e.At})
		} else if !e.At.IsZero() {
			out = append(out, expiry{"tls_cert", e.At})
		}
	}
	if t := c.cfg.APITLS; t != nil {
		shown := &tls.Config{Certificates: t.Certificates, RootCAs: x509.NewCertPool()} //nolint:gosec // for no connection
		if t.GetCertificate != nil {
			if pair, err := t.GetCertificate(&tls.ClientHelloInfo{}); err == nil && pair != nil {
				shown.Certificates = []tls.Certificate{*pair}
			}
		}
		if e := raftstore.ExpiryOf(shown); !e.At.IsZero() {
			out = append(out, expiry{"api_tls_cert", e.At})
		}
	}
	return out
}

// watchCertificates warns of those that end soon: at the start, when it begins to be so, and every day.
func (c *Conductor) watchCertificates(ctx context.Context) error {
	told := reminders{}
	for ; ctx.Err() == nil; wait(ctx, 5*time.Second) {
		now := time.Now()
		for _, e := range c.expiries() {
			if !told.due(e, now) {
				continue
			}
			at := e.at.UTC().Format(time.DateTime)
			if e.at.Before(now) {
				c.log.Error("a certificate has ended, and whoever looks at it refuses this conductor: renew it, no restart is needed", "setting", e.setting, "ended", at, "see", admin.RenewPage)
			} else {
				c.log.Warn("a certificate ends soon: renew it, no restart is needed", "setting", e.setting, "ends", at, "in", admin.TimeLeft(e.at.Sub(now)), "see", admin.RenewPage)
			}
		}
	}
	return nil
}

// reminders are when the end of each certificate was told last.
type reminders map[expiry]time.Time

// due reports whether an end is to be told, and notes that it is.
func (r reminders) due(e expiry, now time.Time) bool {
	last, told := r[e]
	switch {
	case e.at.Sub(now) > admin.RenewSoon:
		return false
	case told && now.Sub(last) < 24*time.Hour && (now.Before(e.at) || last.After(e.at)):
		return false
	}
	r[e] = now
	return true
}

// renewRoutes has the NATS server inside show what the conductor shows.
func (c *Conductor) renewRoutes(ctx context.Context) error {
	for last := c.peerTLS(); ctx.Err() == nil; wait(ctx, time.Second) {
		now := c.peerTLS()
		if now == last {
			continue
		}
		if err := c.nats.SetTLS(now); err != nil {
			c.log.Warn("the NATS servers of the conductors go on with the certificate of before", "error", err)
		}
		last = now
	}
	return nil
}

// certificateCollector tells Prometheus how long the certificates last.
type certificateCollector struct {
	c    *Conductor
	days *prometheus.Desc
}

func newCertificateCollector(c *Conductor) *certificateCollector {
	return &certificateCollector{c, prometheus.NewDesc("conductor_certificate_days_left", "Days until a certificate of this conductor ends, below 0 once it has; by the setting that names its file.", []string{"setting"}, nil)}
}

// Describe lists the series.
func (m *certificateCollector) Describe(ch chan<- *prometheus.Desc) { ch <- m.days }

// Collect reads them.
func (m *certificateCollector) Collect(ch chan<- prometheus.Metric) {
	for _, e := range m.c.expiries() {
		ch <- prometheus.MustNewConstMetric(m.days, prometheus.GaugeValue, time.Until(e.at).Hours()/24, e.setting)
	}
}
