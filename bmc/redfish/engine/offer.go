// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"crypto/tls"
	"net/netip"
)

// offer is what a TLS handshake proposes to a BMC. No offer limits the version of TLS, or changes how certificates are verified.
type offer int32

const (
	offerFirst     offer = iota // all curves, to a BMC of which nothing is known
	offerP256                   // no X25519, which crypto/tls always puts first although its key takes several times as long to make
	offerAllCurves              // to a BMC that does not choose P-256
	offerOldSuites              // also RSA key exchange
)

// allCurves leaves out the post-quantum key share, which triples the size of the hello.
var allCurves = []tls.CurveID{tls.X25519, tls.CurveP256, tls.CurveP384, tls.CurveP521}

func (o offer) curves() []tls.CurveID {
	if o == offerP256 {
		return allCurves[1:]
	}
	return allCurves
}

// after returns the offer for the next connection, once this one has led to a curve.
func (o offer) after(chosen tls.CurveID) offer {
	fast := chosen == tls.X25519 || chosen == tls.CurveP256 // a resumed session of TLS 1.2 shows its first curve
	switch {
	case o == offerFirst && fast:
		return offerP256
	case o == offerP256 && !fast:
		return offerAllCurves
	default:
		return o
	}
}

// wider returns the offer to make when this one is refused.
func (o offer) wider() offer {
	if o == offerP256 {
		return offerAllCurves
	}
	return offerOldSuites
}

// negotiate connects with the offer that suits the BMC, and widens it as long as the BMC refuses.
func (c *Client) negotiate(ctx context.Context, a netip.Addr) (*conn, error) {
	if c.place.Plain || c.place.Ciphers != "" {
		return c.connect(ctx, a, offerAllCurves)
	}

	o := offer(c.offer.Load())
	k, err := c.connect(ctx, a, o)
	for o != offerOldSuites && handshakeRefused(err) {
		o = o.wider()
		k, err = c.connect(ctx, a, o)
	}
	if err != nil {
		c.offer.CompareAndSwap(int32(offerP256), int32(offerFirst))
		return nil, err
	}

	c.offer.Store(int32(o.after(k.curve)))
	return k, nil
}
