// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
)

// After two leases have moved, a BMC of another make answers at the address.
func TestASystemIsFoundAtOnceAtAnotherPath(t *testing.T) {
	b := newBMC(t, nil)
	var moved atomic.Bool
	const formerPath = "/redfish/v1/Systems/former"
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case !moved.Load() && strings.HasPrefix(r.URL.Path, "/redfish/v1/Systems"):
			w.Write([]byte(`{"Members":[{"@odata.id":"` + formerPath + `"}]}`))
		case r.URL.Path == formerPath:
			w.WriteHeader(http.StatusNotFound)
		default:
			b.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	at := netip.MustParseAddrPort(server.Listener.Addr().String())
	b.endpoint = Endpoint{at.Addr().String(), at.Port()}
	c := start(t).Open(b.place(goodPassword))

	for _, want := range []string{formerPath, systemPath} {
		system, err := c.System(t.Context(), Caller{}, "")
		require.NoError(t, err)
		require.Equal(t, want, system.Link())
		moved.Store(true)
	}
}
