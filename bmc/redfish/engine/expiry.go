// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"crypto/x509"
	"slices"
	"time"

	"ferrite/node/inventory/health"
)

// renewalTime is how long before its end a certificate is announced. A short-lived one gets a quarter of its life,
// because automatic renewals usually come when a third is left.
const renewalTime = 30 * 24 * time.Hour

// validity says when a certificate should be renewed, and when it ends.
type validity struct{ due, ends time.Time }

// noteValidity takes the chains of a verified certificate. Each lasts until its first link ends, and one is enough.
func (c *Client) noteValidity(chains [][]*x509.Certificate) {
	if len(chains) == 0 {
		return
	}

	var v validity
	for _, chain := range chains {
		first := slices.MinFunc(chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
		if first.NotAfter.After(v.ends) {
			v.ends = first.NotAfter
			v.due = v.ends.Add(-min(renewalTime, v.ends.Sub(first.NotBefore)/4))
		}
	}
	c.validity.Store(&v)
}

// expiry goes by the clock, because a kept connection outlives its certificate.
func (c *Client) expiry() health.Expiry {
	v := c.validity.Load()
	if v == nil || time.Now().Before(v.due) {
		return 0
	}
	return health.Expiry(v.ends.Unix())
}
