// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"io"
	"net/http"
	"net/netip"
)

const maxEvent = 64 << 10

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
