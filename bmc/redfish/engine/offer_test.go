// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"crypto/tls"
	"io"
	"log"
	"net/http/httptest"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
)

// tlsBMC serves a fakeBMC over TLS.
func tlsBMC(t *testing.T, cfg *tls.Config) (*httptest.Server, Place) {
	b := &fakeBMC{sessions: map[string]bool{}}
	server := httptest.NewUnstartedServer(b)
	server.TLS = cfg
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)

	at := netip.MustParseAddrPort(server.Listener.Addr().String())
	b.endpoint = Endpoint{at.Addr().String(), at.Port()}
	p := b.place(goodPassword)
	p.Plain = false
	p.Insecure = true
	return server, p
}

func TestASessionThatBeganWithX25519IsResumedWithTheCheaperOffer(t *testing.T) {
	_, place := tlsBMC(t, &tls.Config{MaxVersion: tls.VersionTLS12})
	c := start(t, func(c *Config) { c.KeptConnections = 0 }).Open(place)
	require.NoError(t, get(t, c, Caller{}))
	require.Equal(t, offerP256, offer(c.offer.Load()))
}

func TestLaterConnectionsUseP256WhereTheBMCHasIt(t *testing.T) {
	const x25519, p256, p384 = tls.X25519, tls.CurveP256, tls.CurveP384
	for _, x := range []struct {
		has, chosen []tls.CurveID
		refusals    int
	}{
		{has: []tls.CurveID{x25519, p256}, chosen: []tls.CurveID{x25519, p256, p256}},
		{has: []tls.CurveID{x25519}, chosen: []tls.CurveID{x25519, x25519, x25519, x25519}, refusals: 1},
		{has: []tls.CurveID{x25519, p384}, chosen: []tls.CurveID{x25519, p384, x25519, x25519}},
	} {
		for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
			_, place := tlsBMC(t, &tls.Config{CurvePreferences: x.has, MaxVersion: version, SessionTicketsDisabled: true})
			e := start(t)
			c := e.Open(place)
			for _, want := range x.chosen {
				k, err := c.connection(t.Context(), urgent, false)
				require.NoError(t, err)
				require.Equal(t, want, k.curve, x.has)
				e.drop(k)
			}
			require.EqualValues(t, len(x.chosen)+x.refusals, e.Stats().Connections, x.has)
		}
	}
}
