// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"ferrite/deploy/agent"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/memnet"
	"ferrite/internal/testkit/testwait"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// api is a conductor as far as agents see one (test/ironic/agent.md sections 2 and 3), and a boot server.
type api struct {
	*httptest.Server
	t testing.TB

	mu      sync.Mutex // guards below
	tokens  map[string]string
	cycles  map[string]string // by MAC: the end of its token, which grows with each power cycle
	beats   map[string][]beat
	asked   map[string]int
	answers map[string]int // status of the next answer by path, once
	script  string         // "" = 404
	ramdisk []byte
	beaten  chan beat
}

type beat struct {
	UUID    string
	URL     string `json:"callback_url"`
	Token   string `json:"agent_token"`
	Version string `json:"agent_version"`
	CA      string `json:"agent_verify_ca"`
}

const someToken = "0123456789012345678901234567890123456789-"

func newAPI(t testing.TB, mem *memnet.Network) *api {
	a := &api{t: t, tokens: map[string]string{}, cycles: map[string]string{}, beats: map[string][]beat{}, asked: map[string]int{}, answers: map[string]int{}, beaten: make(chan beat, 10000)}
	a.Server = httptest.NewUnstartedServer(http.HandlerFunc(a.serve))
	if mem != nil {
		_ = a.Listener.Close()
		ln, err := mem.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		a.Listener = ln
	}
	a.Start()
	t.Cleanup(a.Close)
	a.script = "#!ipxe\n:go\nimgfree\nkernel " + a.URL + "/kernel ipa-api-url=" + a.URL + " BOOTIF=${mac} initrd=ramdisk || goto again\n" +
		"initrd --name ramdisk ../../ramdisk || goto again\nboot\n:again\nsleep 5\ngoto go\n"
	return a
}

// nodeOf is the node that has a port with an address: its UUID ends like it.
func nodeOf(mac string) string {
	return "11111111-2222-4333-8444-" + strings.ReplaceAll(mac, ":", "")
}

func (a *api) serve(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.asked[r.Method+" "+r.URL.Path]++
	if status := a.answers[r.URL.Path]; status != 0 {
		delete(a.answers, r.URL.Path)
		w.WriteHeader(status)
		return
	}
	version := r.Header.Get("X-OpenStack-Ironic-API-Version")
	switch {
	case r.URL.Path == "/":
		fmt.Fprint(w, `{"default_version":{"version":"1.115"}}`)
	case r.URL.Path == "/kernel":
	case r.URL.Path == "/ramdisk":
		a.mu.Unlock() // a slow download holds up no other request
		defer a.mu.Lock()
		_, _ = w.Write(a.ramdisk)
	case strings.HasPrefix(r.URL.Path, "/boot/mac/") && a.script != "":
		fmt.Fprint(w, a.script)
	case r.URL.Path == "/v1/lookup" && version == "1.62":
		mac := r.URL.Query().Get("addresses")
		token := a.tokens[mac]
		if token == "" {
			token = someToken + mac + a.cycles[mac]
			a.tokens[mac] = token
		} else {
			token = masked
		}
		_ = json.NewEncoder(w).Encode(map[string]any{
			"node": map[string]string{"uuid": nodeOf(mac)}, "config": map[string]any{"heartbeat_timeout": 300, "agent_token": token, "agent_token_required": true},
		})
	case strings.HasPrefix(r.URL.Path, "/v1/heartbeat/") && version == "1.68" && r.Method == http.MethodPost:
		b := beat{UUID: strings.TrimPrefix(r.URL.Path, "/v1/heartbeat/")}
		if json.NewDecoder(r.Body).Decode(&b) != nil || !strings.HasPrefix(b.Token, someToken) || b.Version == "" || b.CA == "" {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		a.beats[b.UUID] = append(a.beats[b.UUID], b)
		w.WriteHeader(http.StatusAccepted)
		a.beaten <- b
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

// powerCycled forgets a machine's token, as a conductor does that restarts it.
func (a *api) powerCycled(mac string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.tokens, mac)
	a.cycles[mac] += "-again"
}

func (a *api) set(change func()) { a.mu.Lock(); defer a.mu.Unlock(); change() }

func (a *api) count(request string) int { a.mu.Lock(); defer a.mu.Unlock(); return a.asked[request] }

// next is the next heartbeat of a machine since its last power cycle; earlier ones may still be queued.
func (a *api) next(mac string) beat {
	a.t.Helper()
	timeout := time.After(20 * time.Second)
	var cycle string
	a.set(func() { cycle = a.cycles[mac] })
	for {
		select {
		case b := <-a.beaten:
			if b.UUID == nodeOf(mac) && strings.HasSuffix(b.Token, cycle) {
				return b
			}
		case <-timeout:
			a.t.Fatalf("no heartbeat of %s; asked was %v", mac, a.asked)
		}
	}
}

// rig is a fleet with machines that run.
type rig struct {
	*Farm
	fleet *sim.Fleet
	api   *api
	t     testing.TB
	dial  func(ctx context.Context, network, address string) (net.Conn, error) // nil = TCP
}

// newRig runs on loopback.
func newRig(t testing.TB, machines int, change func(*Config)) *rig {
	t.Helper()
	return newRigOn(t, nil, machines, change)
}

// newMemoryRig is newRig for a test in a synctest bubble. Its BMCs answer no packets.
func newMemoryRig(t testing.TB, machines int, change func(*Config)) *rig {
	t.Helper()
	return newRigOn(t, memnet.Use(t), machines, change)
}

func newRigOn(t testing.TB, mem *memnet.Network, machines int, change func(*Config)) *rig {
	t.Helper()
	a := newAPI(t, mem)
	sc := sim.Defaults()
	sc.BMCs, sc.Listen, sc.Control = machines, "0.0.0.0:0", "127.0.0.1:0"
	fleet, err := sim.New(sc)
	if err != nil {
		t.Fatal(err)
	}
	cfg := Defaults()
	cfg.BootURL, cfg.Speed = a.URL, 100
	if mem != nil {
		cfg.Network = mem
	}
	if change != nil {
		change(&cfg)
	}
	farm, err := New(cfg, fleet)
	if err != nil {
		t.Fatal(err)
	}
	r, runs := &rig{Farm: farm, fleet: fleet, api: a, t: t}, []func(context.Context) error{farm.Run, fleet.Run}
	if mem != nil {
		r.dial, runs = mem.DialContext, runs[:1]
		t.Cleanup(fleet.Close)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	for _, run := range runs {
		wg.Go(func() {
			if err := run(ctx); err != nil {
				t.Error(err)
			}
		})
	}
	t.Cleanup(func() {
		cancel()
		wg.Wait()
		http.DefaultClient.CloseIdleConnections()
	})
	return r
}

// on switches machine i on, and returns its agent as the first heartbeat describes it.
func (r *rig) on(i int) *agent.Agent {
	r.t.Helper()
	r.fleet.BMC(i).SetPower(true)
	return r.client(r.api.next(r.fleet.MAC(i)))
}

func (r *rig) client(b beat) *agent.Agent {
	r.t.Helper()
	cfg := agent.Defaults()
	cfg.Dial = r.dial
	agents := agent.New(cfg)
	r.t.Cleanup(agents.Close)
	a, err := agents.At(agent.Address{URL: b.URL, Certificate: b.CA, Token: b.Token, Version: b.Version})
	if err != nil {
		r.t.Fatal(err)
	}
	return a
}

// until waits for a machine's state.
func (r *rig) until(i int, what string, is func(Ledger) bool) Ledger {
	r.t.Helper()
	var l Ledger
	if !testwait.Poll(testwait.Timeout, func() bool { l = r.Look(i); return is(l) }) {
		r.t.Fatalf("machine %d: wanted %s, found %+v", i, what, l)
	}
	return l
}

func (r *rig) state(i int, s State) Ledger {
	r.t.Helper()
	return r.until(i, "state "+string(s), func(l Ledger) bool { return l.State == s })
}

func mustParse(t testing.TB, text string) *url.URL {
	t.Helper()
	u, err := url.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return u
}
