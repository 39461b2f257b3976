// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const (
	systemPath   = "/redfish/v1/Systems/1"
	sessionsPath = "/redfish/v1/Sessions"
	goodPassword = "good"
)

// fakeBMC is a Redfish service with one system. It counts logins and the requests for that system.
type fakeBMC struct {
	endpoint Endpoint
	system   http.HandlerFunc // answers for the system after the login is checked; nil = it is on

	mu       sync.Mutex
	sessions map[string]bool // by path, which is also the token
	counts   counts
}

type counts struct{ logins, refusals, requests int }

func newBMC(t *testing.T, system http.HandlerFunc) *fakeBMC {
	b := &fakeBMC{system: system, sessions: map[string]bool{}}
	server := httptest.NewServer(b)
	t.Cleanup(server.Close)
	at := netip.MustParseAddrPort(server.Listener.Addr().String())
	b.endpoint = Endpoint{at.Addr().String(), at.Port()}
	return b
}

func (b *fakeBMC) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case !b.reachesSystem(w, r):
	case b.system != nil:
		b.system(w, r)
	default:
		fmt.Fprint(w, `{"PowerState":"On"}`)
	}
}

// reachesSystem answers all other requests itself.
func (b *fakeBMC) reachesSystem(w http.ResponseWriter, r *http.Request) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	_, password, basic := r.BasicAuth()
	if r.URL.Path == sessionsPath {
		var login struct{ Password string }
		json.NewDecoder(r.Body).Decode(&login)
		password = login.Password
	}
	switch {
	case r.URL.Path == "/redfish/v1/":
		fmt.Fprintf(w, `{"Systems":{"@odata.id":"/redfish/v1/Systems"},"Links":{"Sessions":{"@odata.id":%q}}}`, sessionsPath)
	case password != goodPassword && !b.sessions[r.Header.Get("X-Auth-Token")]:
		if basic || password != "" {
			b.counts.refusals++
		}
		w.WriteHeader(http.StatusUnauthorized)
	case r.URL.Path == sessionsPath:
		b.counts.logins++
		path := fmt.Sprint(sessionsPath, "/", b.counts.logins)
		b.sessions[path] = true
		w.Header().Set("X-Auth-Token", path)
		w.Header().Set("Location", path)
		w.WriteHeader(http.StatusCreated)
	case strings.HasPrefix(r.URL.Path, sessionsPath) && r.Method == http.MethodDelete:
		delete(b.sessions, r.URL.Path)
	case strings.HasPrefix(r.URL.Path, sessionsPath):
		fmt.Fprint(w, `{"UserName":"admin"}`)
	case r.URL.Path == systemPath:
		b.counts.requests++
		return true
	default:
		fmt.Fprintf(w, `{"Members":[{"@odata.id":%q}]}`, systemPath)
	}
	return false
}

func (b *fakeBMC) seen() counts {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.counts
}

func (b *fakeBMC) openSessions() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.sessions)
}

func (b *fakeBMC) forgetSessions() {
	b.mu.Lock()
	defer b.mu.Unlock()
	clear(b.sessions)
}

func (b *fakeBMC) place(password string) Place {
	return Place{Endpoint: b.endpoint, Plain: true, Root: "/redfish/v1/", User: "admin", Password: password, Auth: AuthSession}
}

// start returns an engine in which nothing ends by itself during a test.
func start(t *testing.T, changes ...func(*Config)) *Engine {
	cfg := Defaults()
	cfg.Linger, cfg.ConnectRate, cfg.SubnetConnectRate, cfg.ConnectTimeout, cfg.ReadTimeout = time.Hour, 0, 0, time.Minute, time.Minute
	for _, change := range changes {
		change(&cfg)
	}
	e := New(cfg)
	t.Cleanup(func() { require.NoError(t, e.Close(context.Background())) })
	return e
}

func get(t *testing.T, c *Client, by Caller) error {
	_, err := c.Get(t.Context(), by, systemPath)
	return err
}

// age moves a client's last refusal into the past, in place of a fake clock: the engine needs real sockets.
func age(c *Client, d time.Duration) {
	r := *c.refusal.Load()
	record := *r.Refusal
	record.At, r.Refusal = record.At.Add(-d), &record
	c.refusal.Store(&r)
}
