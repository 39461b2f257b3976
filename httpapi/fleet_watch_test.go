// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"net"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	sdk "ferrite/client"
	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/persistence"
)

func (w *world) sdk(opts ...sdk.Option) *sdk.Client {
	return sdk.New("http://h:6385", append(opts, sdk.WithHTTPClient(w.http))...)
}

// watch opens a watch and reads its greeting. The client reads only while next runs.
func (w *world) watch(q sdk.WatchQuery, opts ...sdk.Option) (next func() sdk.WatchMessage) {
	ctx, cancel := context.WithTimeout(w.t.Context(), 2*time.Minute)
	pull, stop := iter.Pull2(w.sdk(opts...).Watch(ctx, q))
	w.t.Cleanup(func() { cancel(); stop() })
	next = func() sdk.WatchMessage {
		w.t.Helper()
		m, err, _ := pull()
		if err != nil {
			w.t.Fatal(err)
		}
		return m
	}
	next()
	return next
}

func takeChanges(next func() sdk.WatchMessage, count int) (changes []sdk.Change) {
	for len(changes) < count {
		changes = append(changes, next().Changes...)
	}
	return changes
}

// mirror is the fleet as a dashboard keeps it.
type mirror map[string]map[string]any

func (w *world) mirror(q sdk.FleetQuery, opts ...sdk.Option) (mirror, uint64) {
	w.t.Helper()
	f, err := w.sdk(opts...).Fleet(w.t.Context(), q)
	if err != nil {
		w.t.Fatal(err)
	}
	m := mirror{}
	for i, id := range f.UUIDs {
		m[id] = f.Row(i)
	}
	return m, f.Revision
}

// catchUp writes one more node, follows the watch up to it and compares the result with the fleet.
func (w *world) catchUp(m mirror, q sdk.FleetQuery, next func() sdk.WatchMessage) (changes int, coalesced bool) {
	w.t.Helper()
	last := w.create(`{"driver":"fake-hardware","shard":"s"}`)
	for m[last] == nil {
		msg := next()
		changes, coalesced = changes+len(msg.Changes), coalesced || msg.Coalesced
		for _, c := range msg.Changes {
			if m[c.UUID] = c.Fields; c.Removed {
				delete(m, c.UUID)
			}
		}
	}
	if want, _ := w.mirror(q); !reflect.DeepEqual(m, want) {
		w.t.Errorf("the watch gives\n%.2000s\nthe fleet is\n%.2000s", show(m), show(want))
	}
	return changes, coalesced
}

func TestWatchContinuesTheFleet(t *testing.T) {
	w, rng := newWorld(t), rand.New(rand.NewPCG(5, 6))
	w.shuffle(rng, 300)
	for _, q := range []sdk.FleetQuery{{}, {Fields: []string{"shard", "last_error"}, Filters: map[string]string{"shard": "s"}}} {
		done := make(chan struct{})
		go func() { w.shuffle(rng, 300); close(done) }()
		m, rev := w.mirror(q)
		next := w.watch(sdk.WatchQuery{FleetQuery: q, From: rev})
		<-done
		w.catchUp(m, q, next)
	}
}

func TestWatchShowsEveryChangeAndNoSecret(t *testing.T) {
	var owner movingOwner
	w := newWorld(t, owner.use)
	q := sdk.WatchQuery{Kinds: []string{"nodes", "ports"}, FleetQuery: sdk.FleetQuery{Fields: []string{"extra.i", "driver_info", "driver_info.ipmi_password"}}}
	first, second := w.watch(q), w.watch(q)
	id := w.create(`{"driver":"fake-hardware","driver_info":{"ipmi_password":"geheim"}}`)
	w.want(200, "PATCH", "/v1/nodes/"+id, setExtra(1))
	w.want(201, "POST", "/v1/portgroups", `{"node_uuid":"`+id+`"}`)
	w.want(201, "POST", "/v1/ports", `{"node_uuid":"`+id+`","address":"52:54:00:00:00:01"}`)
	w.want(200, "PATCH", "/v1/nodes/"+id, setExtra(2))
	w.want(204, "DELETE", "/v1/nodes/"+id, "")
	for _, next := range []func() sdk.WatchMessage{first, second} {
		c := takeChanges(next, 5)
		if c[0].Fields["driver_info.ipmi_password"] != node.Masked || c[1].Fields["extra.i"] != 1.0 || c[2].Kind != "ports" || c[2].Fields["node_uuid"] != id ||
			c[3].Fields["extra.i"] != 2.0 || !c[4].Removed || strings.Contains(show(c), "geheim") {
			t.Error(show(c))
		}
	}
	owner.placement.Store(0xab)
	for first().Placement != "ab" {
		t.Log("a heartbeat came first")
	}
}

func TestWatchGivesASlowClientTheChangedSet(t *testing.T) {
	w, rng := newWorld(t), rand.New(rand.NewPCG(7, 8))
	w.shuffle(rng, 100)
	q := sdk.FleetQuery{}
	m, rev := w.mirror(q)
	next := w.watch(sdk.WatchQuery{From: rev})
	large := func(i int) {
		w.write(persistence.KindNode, fleetID(i), &node.Node{UUID: fleetID(i), LastError: strings.Repeat("x", 32<<10)})
	}
	written := 0
	for blocked := 0; blocked < 10; written++ { // until the connection takes no more
		large(100)
		if time.Sleep(20 * time.Millisecond); w.api.Stats().HeldBytes == 0 {
			blocked = -1
		}
		if blocked++; written > 2000 {
			t.Fatal("the watch never blocked")
		}
	}
	w.shuffle(rng, 1000)
	for i := range 40 { // more than one message
		large(100 + i)
	}
	w.forgetChanges()
	if changes, coalesced := w.catchUp(m, q, next); !coalesced || changes > written+500 {
		t.Errorf("got %d changes of %d, coalesced: %v", changes, written+1040, coalesced)
	}
	w.want(410, "GET", fmt.Sprint("/v1/x/watch?shard=s&from=", rev), "")
}

func TestWatchAndFleetRefusals(t *testing.T) {
	w := newWorld(t, func(c *httpapi.Config) { c.Limits.Connections = 4 })
	for query, text := range map[string]string{
		"watch?from=-1": "wanted the revision", "watch?from=": "wanted the revision", "watch?kinds=pots": "ports", "watch?limit=1": "limit",
		"watch?conductor=a": "without a commit", "watch?fields=power_confirmed_at": "without a commit",
		"fleet?fields=links": "extra.rack", "fleet?fields=name.x": "name.x", "fleet?fields=": "wanted fields", "fleet?maintenance=perhaps": "perhaps",
	} {
		if a := w.want(400, "GET", "/v1/x/"+query, ""); !strings.Contains(a.text, text) {
			t.Errorf("%s: %s", query, a.text)
		}
	}
	w.want(410, "GET", "/v1/x/watch?from=0", "", "Last-Event-ID: 99")
	w.want(400, "GET", "/v1/x/watch", "", "Upgrade: websocket")
	w.want(403, "GET", "/v1/x/watch", "", "Upgrade: websocket", "Origin: http://elsewhere.example")
	for range w.sdk().Watch(t.Context(), sdk.WatchQuery{}) {
		break
	}
	w.awaitWatchers(0)
	for range 3 {
		w.watch(sdk.WatchQuery{})
	}
	w.want(503, "GET", "/v1/x/watch", "")
	w.want(200, "GET", "/v1/x/fleet", "")
}

func (w *world) webSocket(query string) io.ReadWriter {
	dialer := ws.Dialer{
		NetDial: func(context.Context, string, string) (net.Conn, error) { return w.ln.Dial() },
		Header:  ws.HandshakeHeaderString("Origin: http://h:6385\r\n"),
	}
	conn, buffered, _, err := dialer.Dial(w.t.Context(), "ws://h:6385/v1/x/watch"+query)
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(2 * time.Minute))
	if buffered == nil {
		return conn
	}
	return struct {
		io.Reader
		io.Writer
	}{buffered, conn}
}

func TestWatchOverWebSocket(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		w := newWorld(t)
		await := func(conn io.Reader, op ws.OpCode, text string) {
			t.Helper()
			for {
				f, err := ws.ReadFrame(conn) //nolint:staticcheck // deprecated for untrusted peers; this one is our server
				if err != nil || f.Header.OpCode == ws.OpText && !json.Valid(f.Payload) {
					t.Fatalf("waiting for %q: %v, %q", text, err, f.Payload)
				}
				if f.Header.OpCode == op && strings.Contains(string(f.Payload), text) {
					return
				}
			}
		}
		conn, leaving, late := w.webSocket(""), w.webSocket(""), w.webSocket("?from=99")
		await(conn, ws.OpText, w.create(`{"driver":"fake-hardware"}`))
		if err := errors.Join(wsutil.WriteClientMessage(conn, ws.OpPing, []byte("there?")), wsutil.WriteClientMessage(leaving, ws.OpClose, nil)); err != nil {
			t.Fatal(err)
		}
		await(conn, ws.OpPong, "there?")
		await(late, ws.OpText, `"code":410`)
		await(late, ws.OpClose, string(ws.NewCloseFrameBody(4410, "")))
		w.awaitWatchers(1)
		w.store.SetQuorum(false)
		await(conn, ws.OpText, `"code":503`)
		w.awaitWatchers(0)
	})
}

func TestFleetOf50000IsUnder3MB(t *testing.T) {
	s := newSliceStore(0)
	for i := range 50_000 {
		n := &node.Node{
			UUID: fleetID(i), Name: fmt.Sprintf("ams-1-r%03d-n%02d", i/50, i%50), Maintenance: i%97 == 0, Fault: []string{node.FaultPower, ""}[min(1, i%97)],
			PowerState: []node.PowerState{node.PowerOn, node.PowerOff}[i%2], ProvisionState: []node.State{node.Active, node.Available, node.Enroll}[i%3],
		}
		if i%100 == 0 {
			n.TargetPowerState, n.TargetProvisionState, n.LastError = node.PowerOn, node.Active, "During sync_power_state, max retries exceeded for node "+n.UUID
		}
		s.nodes = append(s.nodes, n)
	}
	w := newWorld(t, func(c *httpapi.Config) { c.Store = s })
	a := w.want(200, "GET", "/v1/x/fleet", "", "Accept-Encoding: identity")
	if len(a.text) > 3e6 || a.get("count") != 50_000.0 {
		t.Errorf("%v nodes in %d bytes", a.get("count"), len(a.text))
	}
	w.want(304, "GET", "/v1/x/fleet", "", "If-None-Match: "+a.Header.Get("ETag"))
}
