// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package failover

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOnlySafeRequestsMoveOn(t *testing.T) {
	for _, row := range []struct {
		first, method string
		moves         bool
	}{
		{"refuses", "POST", true},
		{"hangs", "POST", true},
		{"breaks", "GET", true},
		{"breaks", "POST", false},
		{"busy", "GET", true},
		{"busy", "POST", false},
	} {
		t.Run(row.first+" "+row.method, func(t *testing.T) {
			t.Parallel()
			var served, tried atomic.Int32
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				assert.Equal(t, "body", string(body))
				switch {
				case r.Host == "second":
					served.Add(1)
				case row.first == "busy":
					w.WriteHeader(http.StatusServiceUnavailable)
				default:
					panic(http.ErrAbortHandler)
				}
			}))
			defer server.Close()
			next := &http.Transport{DisableKeepAlives: true, DialContext: func(_ context.Context, _, address string) (net.Conn, error) {
				if address == "first:80" {
					tried.Add(1)
					switch row.first {
					case "hangs":
						<-t.Context().Done()
						return nil, syscall.ETIMEDOUT
					case "refuses":
						return nil, syscall.ECONNREFUSED
					}
				}
				return net.Dial("tcp", server.Listener.Addr().String())
			}}
			spread := New(next, []string{"first", "second"}).(*transport)
			spread.timeout = time.Minute
			for _, s := range spread.servers {
				s.heard.Store(new(time.Now().Add(time.Hour))) // so that no probe is counted
			}
			if row.first == "hangs" {
				spread.timeout = 50 * time.Millisecond
			}
			send := func() bool {
				q, err := http.NewRequestWithContext(t.Context(), row.method, "http://first/", strings.NewReader("body"))
				require.NoError(t, err)
				r, err := spread.RoundTrip(q)
				if err != nil {
					return false
				}
				defer r.Body.Close()
				return r.StatusCode == http.StatusOK
			}
			assert.Equal(t, row.moves, send())
			assert.Equal(t, row.moves, served.Load() == 1)
			if spread.timeout = time.Minute; row.moves {
				assert.True(t, send())
				assert.LessOrEqual(t, tried.Load(), int32(1), "the second request starts where the first succeeded")
			}
		})
	}
}
