// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"crypto/tls"
	"time"

	"ferrite/cluster/certs"
	"ferrite/internal/netutil/ciphers"
	"ferrite/internal/sched/ctxtime"

	"github.com/prometheus/client_golang/prometheus"
)

// peerTLS returns the configuration for new connections to and from other conductors. Call it only when TLS is on.
func (c *core) peerTLS() *tls.Config { return (*c.secured.Load())() }

// security is peerTLS for a port that may use plaintext; nil = plaintext.
func (c *core) security() func() *tls.Config {
	if !c.speaksTLS() {
		return nil
	}
	return c.peerTLS
}

// speaksTLS reports whether the ports between conductors use TLS.
func (c *core) speaksTLS() bool { return c.secured.Load() != nil }

func (c *core) expiries() []certs.Expiry {
	if c.speaksTLS() {
		return append(certs.Expiries(c.peerTLS(), c.cfg.APITLS), c.bootExpiries()...)
	}
	return append(certs.Expiries(nil, c.cfg.APITLS), c.bootExpiries()...)
}

// renewRoutes makes the embedded NATS server present the conductor's current certificate.
func (c *Conductor) renewRoutes(ctx context.Context) error {
	for last := c.peerTLS(); ctx.Err() == nil; ctxtime.Sleep(ctx, ctxtime.ToBeat(time.Second)) {
		now := c.peerTLS()
		if now == last {
			continue
		}
		if err := c.nats.SetTLS(now); err != nil {
			c.log.Warn("the NATS servers of the conductors keep using the previous certificate", "error", err)
		}
		last = now
	}
	return nil
}

// certificateMetrics exports certificate expiry.
func (c *core) certificateMetrics(s scrape) {
	for _, e := range c.expiries() {
		s.add("conductor_certificate_days_left", "Days until a certificate of this conductor expires, below 0 once it has; by the setting that names its file.",
			time.Until(e.At).Hours()/24, prometheus.Labels{"setting": e.Setting})
	}
}

// APITLSLimits restrict the API's port. The listeners for BMCs and firmware show the same certificate, but must serve older clients.
type APITLSLimits struct {
	MinVersion string `setting:"api.tls_minimum_version"`
	Ciphers    string `setting:"api.tls_ciphers"`
}

// limitedAPITLS returns nil for plain HTTP.
func (c Config) limitedAPITLS() *tls.Config {
	if c.APITLS == nil {
		return nil
	}
	return ciphers.Limits(c.APITLSLimits).Apply(c.APITLS)
}
