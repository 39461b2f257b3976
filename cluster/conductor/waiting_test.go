// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"

	"ferrite/cluster/clustertest"
	"ferrite/internal/testkit/slow"
)

// TestEveryRequestIsAnsweredWhileAConductorStarts asks for everything all the time, from before there is a log until all runs: what is
// not there yet is refused, and nothing is touched too early.
func TestEveryRequestIsAnsweredWhileAConductorStarts(t *testing.T) { // R4
	slow.Test(t, "it waits for real conductors")
	network := clustertest.NewNetwork()
	var cfgs []Config
	var join []string
	var cs []*Conductor
	for _, name := range []string{"c1", "c2", "c3"} {
		cfgs = append(cfgs, oneOf(t, network, name, join...))
		cs = append(cs, start(t, cfgs[len(cfgs)-1]))
		join = []string{cs[0].membership.Addr()}
	}
	agree(t, cs...)
	if code, text := ask(t, cs[0], "POST", "/v1/nodes", `{"driver":"fake-hardware","name":"n1"}`); code != http.StatusCreated {
		t.Fatalf("%d %s", code, text)
	}
	for _, c := range cs {
		stop(t, c)
	}

	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	type waiter struct {
		c       *core
		missing string
	}
	waits := make(chan waiter, 1)
	first := cfgs[0]
	first.APIListener = ln
	first.Waiting = func(c Liveness, missing string) {
		select {
		case waits <- waiter{c.(*core), missing}:
		default:
		}
	}
	ctx, served := context.WithCancel(t.Context())
	defer served()
	var asking sync.WaitGroup
	for _, what := range []string{
		"GET /healthz", "GET /readyz", "GET /metrics", "GET /v1/x/cluster", "GET /v1/nodes", "GET /v1/nodes/detail", "GET /v1/nodes/n1", "GET /v1/nodes/n1/validate",
		"GET /v1/nodes/n1/states", "GET /v1/nodes/n1/management/boot_device/supported", "GET /v1/nodes?conductor=c1", "GET /v1/drivers", "GET /v1/drivers/ipmi/properties", "GET /v1/conductors",
		"GET /v1/chassis", "GET /v1/x/cluster/owners", "GET /v1/x/cluster/owners/n1", "GET /v1/x/notifications", "GET /v1/x/summary", "GET /v1/x/secrets",
		"GET /v1/x/nodes/n1/sensors", "GET /v1/x/nodes/n1/events", "GET /v1/x/backup", "GET /v1/x/nodes/n1/obstacles", "GET /v1/x/uncleanable",
		`PUT /v1/nodes/n1/maintenance {"reason":"x"}`, `POST /v1/chassis {}`, `PATCH /v1/nodes/n1 [{"op":"add","path":"/extra/a","value":1}]`, `PUT /v1/x/cluster/self {"state":"active"}`,
	} {
		asking.Go(func() {
			for ctx.Err() == nil {
				if code, text := early(ctx, t, "http://"+ln.Addr().String(), what); code == http.StatusInternalServerError {
					t.Errorf("%s: %d %s", what, code, text)
					return
				}
			}
		})
	}
	up := make(chan *Conductor, 1)
	go func() {
		defer close(up)
		if c, err := Start(t.Context(), first); err != nil {
			t.Error(err)
		} else {
			up <- c
		}
	}()
	w := <-waits
	for w.missing == ownFolder { // on a busy computer
		w = <-waits
	}
	if !strings.HasPrefix(w.missing, "c2 and c3: 1 of 3 voters are here") {
		t.Errorf("it waits for %q, wanted c2 and c3", w.missing)
	}
	for i := range cfgs[1:] {
		cfgs[i+1].Cluster.Join = []string{w.c.membership.Addr()}
	}
	start(t, cfgs[1])
	c1 := <-up
	served()
	asking.Wait()
	if c1 == nil {
		return
	}
	defer stop(t, c1)
	if code, text := ask(t, c1, "GET", "/v1/nodes/n1", ""); code != http.StatusOK {
		t.Errorf("%d %s", code, text)
	}
}

// early makes a request, "METHOD PATH BODY", that accepts a stale response; 0 = there was none.
func early(ctx context.Context, t *testing.T, api, what string) (int, string) {
	t.Helper()
	method, rest, _ := strings.Cut(what, " ")
	path, body, _ := strings.Cut(rest, " ")
	q, err := http.NewRequestWithContext(ctx, method, api+path, strings.NewReader(body))
	if err != nil {
		t.Error(err)
		return 0, ""
	}
	q.Header.Set("X-OpenStack-Ironic-API-Version", "1.89")
	q.Header.Set("Content-Type", "application/json")
	q.Header.Set("Ferrite-Stale", "1")
	r, err := http.DefaultClient.Do(q)
	if err != nil {
		return 0, "" // the test is over, or the conductor closed the connection
	}
	defer func() { _ = r.Body.Close() }()
	text, _ := io.ReadAll(r.Body)
	return r.StatusCode, string(text)
}
