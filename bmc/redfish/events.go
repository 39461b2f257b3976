// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"time"

	"golang.org/x/net/netutil"

	"ferrite/bmc"
)

const (
	maxEvent            = 64 << 10
	maxEventConnections = 256 // senders that are served at once
)

// listenEvents serves EventHandler at an address, with the API's certificate if there is one.
func listenEvents(address string, h bmc.Host) (string, error) {
	ln, err := net.Listen("tcp", address)
	if err != nil {
		return "", fmt.Errorf("redfish.event_listen %s: %w", address, err)
	}
	if ln = netutil.LimitListener(ln, maxEventConnections); h.TLS != nil {
		ln = tls.NewListener(ln, h.TLS)
	}
	s := &http.Server{
		Handler: EventHandler(func(from netip.Addr) { h.Hint(from) }), ReadTimeout: 10 * time.Second, MaxHeaderBytes: 16 << 10,
		ErrorLog: slog.NewLogLogger(h.Logger.Handler(), slog.LevelDebug),
	}
	s.SetKeepAlivesEnabled(false)
	h.Serve("Redfish events", s, ln)
	return ln.Addr().String(), nil
}

// EventHandler receives the events that BMCs push. An event is only a hint to read its sender soon, so its content is neither
// trusted nor parsed. The answer is always 204, because BMCs drop subscriptions whose deliveries fail.
func EventHandler(hint func(from netip.Addr)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.CopyN(io.Discard, r.Body, maxEvent)
		if from, err := netip.ParseAddrPort(r.RemoteAddr); err == nil && r.Method == http.MethodPost {
			hint(from.Addr().Unmap())
		}
		w.WriteHeader(http.StatusNoContent)
	})
}
