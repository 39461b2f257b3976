// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"ferrite/internal/host/launch"
	"ferrite/internal/host/launch/launchtest"
	"ferrite/internal/testkit/testwait"
)

// ensemble is several conductors that are one cluster, each a process of its own.
type ensemble struct {
	t      *testing.T
	all    []*site
	key    string // file
	join   string // gossip addresses of all
	expect int
	args   []string
	http   *http.Client
}

// newEnsemble starts n conductors on the loopback and waits until all are ready.
func newEnsemble(t *testing.T, n int, args ...string) *ensemble {
	t.Helper()
	e := prepared(t, n, args...)
	e.startAll()
	return e
}

// prepared is an ensemble that is not started yet.
func prepared(t *testing.T, n int, args ...string) *ensemble {
	t.Helper()
	hosts := make([]string, n)
	for i := range hosts {
		hosts[i] = "127.0.0.1"
	}
	return preparedAt(t, hosts, args...)
}

func preparedAt(t *testing.T, hosts []string, args ...string) *ensemble {
	t.Helper()
	e := &ensemble{t: t, key: newKey(t), expect: len(hosts), args: args}
	e.http = &http.Client{Timeout: 15 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: 64, DialContext: (&net.Dialer{Timeout: 2 * time.Second}).DialContext}}
	t.Cleanup(e.http.CloseIdleConnections)
	all, err := launch.Cluster(e.key, hosts...)
	require.NoError(t, err)
	for _, c := range all {
		e.join, e.all = c.Join, append(e.all, e.siteOf(c))
	}
	return e
}

func newKey(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "key")
	out, err := exec.Command(binary, "cluster", "key").Output()
	if err == nil {
		err = os.WriteFile(file, out, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// member is one conductor, not started; the folder lives as long as the test.
func (e *ensemble) member(name, host, gossip string) *site {
	e.t.Helper()
	placed, err := launch.Cluster(e.key, host)
	require.NoError(e.t, err)
	c := placed[0]
	c.Name, c.Gossip, c.Join, c.Expect = name, cmp.Or(gossip, c.Gossip), e.join, e.expect
	return e.siteOf(c)
}

// quickPower shortens the waits for a command that a killed conductor may have sent (S27). Simulated machines switch at once.
var quickPower = []string{"--power-state-change-timeout", "8s"}

func (e *ensemble) siteOf(c launch.Conductor) *site {
	s := &site{t: e.t, dir: e.t.TempDir(), api: "http://" + c.API, nats: c.NATS}
	c.API, c.NATS = "", "" // a site adds these itself
	s.args = slices.Concat(c.Flags(), []string{"--gossip-profile", "mid", "--ipmi-min-command-interval", "0"}, quickPower, e.args)
	return s
}

func (s *site) name() string { return s.args[slices.Index(s.args, "--name")+1] }

// startAll starts those that do not run and waits until all are ready and see one another.
func (e *ensemble) startAll() {
	e.t.Helper()
	for _, s := range e.all {
		if !s.runs() {
			s.launch()
		}
	}
	e.whole()
}

// whole waits until every conductor is ready and knows all of them as living members with a vote in the log.
func (e *ensemble) whole() {
	e.t.Helper()
	for _, s := range e.all {
		s.p.await(func() error {
			if last := ""; !e.sees(s, &last) {
				return fmt.Errorf("%s does not see all members alive: %s", s.name(), last)
			}
			return nil
		})
	}
}

func (e *ensemble) sees(s *site, last *string) bool {
	if err := launchtest.Whole(e.http, s.api, len(e.all)); err != nil {
		*last = err.Error()
		return false
	}
	code, doc, _, err := e.do(s, "GET", "/v1/x/cluster/owners", nil, nil) // by the View that places nodes
	*last = fmt.Sprint(code, doc, err)
	rows, _ := doc["conductors"].([]any)
	return len(rows) == len(e.all) && !strings.Contains(fmt.Sprint(rows), "alive:false")
}

// runs reports whether the process is there.
func (s *site) runs() bool { return s.p != nil && s.p.Runs() }

// do is one request to one conductor, decoded; an error means that there was no response.
func (e *ensemble) do(s *site, method, path string, body any, header map[string]string) (int, map[string]any, http.Header, error) {
	var in io.Reader
	if body != nil {
		b, err := json.Marshal(body)
		if err != nil {
			return 0, nil, nil, err
		}
		in = bytes.NewReader(b)
	}
	q, err := http.NewRequest(method, s.api+path, in)
	if err != nil {
		return 0, nil, nil, err
	}
	q.Header.Set("X-OpenStack-Ironic-API-Version", "1.89")
	q.Header.Set("Content-Type", "application/json")
	for k, v := range header {
		q.Header.Set(k, v)
	}
	r, err := e.http.Do(q)
	if err != nil {
		return 0, nil, nil, err
	}
	defer r.Body.Close()
	doc := map[string]any{}
	b, err := io.ReadAll(r.Body)
	if len(b) > 0 && err == nil {
		_ = json.Unmarshal(b, &doc)
	}
	return r.StatusCode, doc, r.Header, err
}

// ask is what a good client does: it goes to another conductor when one refuses the connection, and with a read also when
// the answer did not come or is 503. An error means: not known whether it was done.
func (e *ensemble) ask(method, path string, body any) (code int, doc map[string]any, err error) {
	for try, i := range rand.Perm(len(e.all)) {
		var header http.Header
		code, doc, header, err = e.do(e.all[i], method, path, body, nil)
		if err == nil && header.Get("Ferrite-Stale") != "" { // R4: a client that needs fresh data asks again
			err = errors.New("the answer may be old")
		}
		again := unsent(err) || method == http.MethodGet && (err != nil || code == http.StatusServiceUnavailable)
		if !again || try == len(e.all)-1 {
			break
		}
	}
	return code, doc, err
}

// unsent reports whether an error means that the request was never sent: no server accepted the connection.
func unsent(err error) bool {
	var e *net.OpError
	return errors.As(err, &e) && e.Op == "dial"
}

// must is ask with a required status. It retries after a 503 or when no conductor is reachable.
func (e *ensemble) must(want int, method, path string, body any) map[string]any {
	e.t.Helper()
	var code int
	var doc map[string]any
	var err error
	again := false
	testwait.Until(e.t, fmt.Sprintf("%s %s to answer %d", method, path, want), func() bool {
		code, doc, err = e.ask(method, path, body)
		if named, ok := body.(map[string]any); ok && again && method == http.MethodPost && code == http.StatusConflict { // the first try was made after all
			if code, doc, err = e.ask(http.MethodGet, fmt.Sprintf("%s/%v", path, named["name"]), nil); err == nil && code == http.StatusOK {
				code = want
			}
		}
		again = true
		if err == nil && code != want && code != http.StatusServiceUnavailable {
			e.t.Fatalf("%s %s: %d %v, wanted %d", method, path, code, doc, want)
		}
		return err == nil && code == want
	})
	return doc
}

// await polls a node at any conductor until its fields have these values.
func (e *ensemble) await(ident string, want map[string]any) map[string]any {
	e.t.Helper()
	var last map[string]any
	if !testwait.Poll(patience, func() bool {
		code, doc, err := e.ask("GET", "/v1/nodes/"+ident, nil)
		if err != nil || code != http.StatusOK {
			return false
		}
		last = doc
		return has(doc, want)
	}) {
		seen := map[string]any{"last_error": last["last_error"], "conductor": last["conductor"]}
		for k := range want {
			seen[k] = last[k]
		}
		e.t.Fatalf("node %s never had %v; in the end %v", ident, want, seen)
	}
	return last
}

func has(doc, want map[string]any) bool {
	for k, v := range want {
		if doc[k] != v {
			return false
		}
	}
	return true
}

// ends sends SIGTERM and waits for the exit. A process that hangs dumps its stacks and is killed.
func (s *site) ends() {
	s.t.Helper()
	s.p.signal(syscall.SIGTERM)
	select {
	case <-s.p.done:
		if code := s.p.exit(); code != 0 && s.p.out.String() != "" { // one that had not begun yet dies as any process does
			s.t.Errorf("%s ended with %d:\n%s", s.name(), code, s.p.out)
		}
	case <-time.After(2 * patience):
		s.p.signal(syscall.SIGQUIT)
		select {
		case <-s.p.done:
		case <-time.After(patience):
		}
		s.t.Errorf("%s did not end at SIGTERM; its goroutines are in its log", s.name())
		s.p.kill()
	}
}

// leader is the conductor that leads the log.
func (e *ensemble) leader() *site {
	e.t.Helper()
	var found *site
	testwait.Until(e.t, "a leader of the log", func() bool {
		_, doc, err := e.ask("GET", "/v1/x/cluster", nil)
		for _, s := range e.all {
			if err == nil && s.runs() && s.name() == doc["leader"] {
				found = s
				return true
			}
		}
		return false
	})
	return found
}

// others are all conductors but one.
func (e *ensemble) others(not *site) (out []*site) {
	for _, s := range e.all {
		if s != not {
			out = append(out, s)
		}
	}
	return out
}

// tidings are the notifications that the subscribers at all conductors received.
type tidings struct {
	mu   sync.Mutex // guards byID
	byID map[string]*nats.Msg
}

// listen subscribes at every conductor, and tolerates restarts.
func (e *ensemble) listen() *tidings {
	e.t.Helper()
	h := &tidings{byID: map[string]*nats.Msg{}}
	for _, s := range e.all {
		nc, err := nats.Connect("nats://"+s.nats, nats.MaxReconnects(-1), nats.ReconnectWait(50*time.Millisecond), nats.ReconnectJitter(0, 0),
			nats.IgnoreDiscoveredServers())
		if err != nil {
			e.t.Fatal(err)
		}
		e.t.Cleanup(nc.Close)
		sub, err := nc.Subscribe("ironic_versioned_notifications.>", func(m *nats.Msg) {
			h.mu.Lock()
			defer h.mu.Unlock()
			if id := m.Header.Get(nats.MsgIdHdr); h.byID[id] == nil {
				h.byID[id] = m
			}
		})
		if err == nil {
			err = sub.SetPendingLimits(-1, -1)
		}
		if err == nil {
			err = nc.Flush()
		}
		if err != nil {
			e.t.Fatal(err)
		}
	}
	return h
}

// events are the events of a node without "baremetal.", in the order of their commits, each once.
func (h *tidings) events(uuid string) []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	type row struct {
		rev, index uint64
		event      string
	}
	var rows []row
	for _, m := range h.byID {
		if m.Header.Get("Ironic-Node") != uuid {
			continue
		}
		var r row
		_, _ = fmt.Sscanf(m.Header.Get("Ferrite-Rev"), "%d.%d", &r.rev, &r.index)
		_, r.event, _ = strings.Cut(m.Subject, "baremetal.")
		rows = append(rows, r)
	}
	slices.SortFunc(rows, func(a, b row) int {
		if a.rev != b.rev {
			return int(a.rev) - int(b.rev)
		}
		return int(a.index) - int(b.index)
	})
	var out []string
	for _, r := range rows {
		out = append(out, r.event)
	}
	return out
}
