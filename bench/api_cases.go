// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"time"
)

const (
	benchClass  = "bench"
	detailPath  = "/v1/nodes/detail?limit=1000"
	patchName   = "ferrite, PATCH one node"
	oneListName = "one client's list of 1000 with detail"

	// listClients keeps long answers below what one address may hold (api.max_held_mb).
	listClients = 8
)

type apiRun = func(ctx context.Context, s *apiSite, row *Row) error

// apiCases leave the fleet as large as they found it.
var apiCases = []apiCase{
	{name: healthName, run: withNetHTTP(getHealth)},
	{name: "ferrite, GET one node", goal: "goal: 0.7 of /healthz", against: healthName, scales: true, run: withNetHTTP(getNodes)},
	{name: minimalHealthName, run: getHealth},
	{name: "ferrite, GET one node, minimal client", against: minimalHealthName, run: getNodes},
	{name: "ferrite, list of 1000 with detail", goal: "goal: 2 ms of CPU", against: minimalHealthName, scales: true, run: lists(detailPath, listClients)},
	{name: "ferrite, list of 1000, short", against: minimalHealthName, scales: true, run: lists("/v1/nodes?limit=1000", listClients)},
	{name: "ferrite, list of 1000, sorted by name", scales: true, run: lists("/v1/nodes?limit=1000&sort_key=name&sort_dir=desc", listClients)},
	{name: "ferrite, list by a state that no node has", scales: true, run: lists("/v1/nodes?provision_state=error", listClients)},
	{name: "ferrite, unchanged list of 1000 by ETag", goal: "goal: 0.1 ms of CPU", scales: true, run: unchangedList},
	{name: "ferrite, all nodes by three fields, in pages", goal: "goal: 300 ms", run: allPages},
	{name: "ferrite, all nodes as columns", goal: "goal: 3 MB", run: allColumns},
	{name: patchName, goal: "goal: 4000/s", against: minimalHealthName, scales: true, run: requests((*apiSite).patch)},
	{name: "ferrite, PATCH beside 20 lists of 1000 a second", against: patchName, run: patchBesideLists},
	{name: oneListName, run: lists(detailPath, 1)},
	{name: "ferrite, one client's list beside 500 PATCH a second", against: oneListName, run: listBesidePatches},
	{name: "ferrite, POST new nodes", goal: "goal: 3000/s", run: createNodes},
	{name: "ferrite, PUT power on fake", goal: "goal: 1500/s", run: switchPower},
	{name: "ferrite, 1000 allocations until all are active", goal: "goal: 1000 ms", run: allocate},
	{name: "ferrite, watchers at 1000 changes a second", goal: "goal: 1000/s, and none falls behind", run: watchers("")},
	{name: "ferrite, watchers of one field at 1000 changes a second", run: watchers("&fields=extra.k")},
}

// chosen returns the cases whose names contain one of the comma-separated texts.
func chosen[T any](all []T, name func(T) string, only string) ([]T, error) {
	words := strings.Split(only, ",")
	var cases []T
	var names []string
	for _, x := range all {
		names = append(names, name(x))
		if slices.ContainsFunc(words, func(w string) bool { return strings.Contains(name(x), w) }) {
			cases = append(cases, x)
		}
	}
	if len(cases) == 0 {
		return nil, fmt.Errorf("--only: found %q, wanted a part of one of these names:\n  %s", only, strings.Join(names, "\n  "))
	}
	return cases, nil
}

func requests(request func(s *apiSite, i int) apiRequest) apiRun {
	return func(ctx context.Context, s *apiSite, row *Row) error {
		_, err := s.load(ctx, apiLoad{clients: s.Clients, request: func(i int) apiRequest { return request(s, i) }}, row)
		return err
	}
}

var getHealth = requests(func(*apiSite, int) apiRequest { return get("/healthz") })

// getNodes reads each node in turn, after one pass that is not measured: pollers read unchanged nodes.
func getNodes(ctx context.Context, s *apiSite, row *Row) error {
	if _, err := s.pages(ctx, detailPath); err != nil {
		return err
	}
	paths := make([]string, s.Nodes)
	for i := range paths {
		paths[i] = "/v1/nodes/" + s.name(i)
	}
	runtime.GC() // that pass has filled the cache
	return requests(func(s *apiSite, i int) apiRequest { return get(paths[i%s.Nodes]) })(ctx, s, row)
}

func (s *apiCaller) patch(int) apiRequest {
	i := int(s.serial.Add(1))
	return apiRequest{
		method: http.MethodPatch, path: "/v1/nodes/" + s.name(i), body: fmt.Sprintf(`[{"op":"add","path":"/extra/k","value":"%d"}]`, i),
		status: http.StatusOK, lock: &s.patching[i%s.Nodes%len(s.patching)],
	}
}

// lists repeats one request. The first one may build an index or fill the cache, and has a figure of its own.
func lists(path string, clients int) apiRun {
	return func(ctx context.Context, s *apiSite, row *Row) error {
		start := time.Now()
		if _, err := s.do(ctx, get(path)); err != nil {
			return err
		}
		row.set("first_ms", millis(time.Since(start)))
		_, err := s.load(ctx, apiLoad{clients: min(clients, s.Clients), request: func(int) apiRequest { return get(path) }}, row)
		return err
	}
}

func unchangedList(ctx context.Context, s *apiSite, row *Row) error {
	x := get(detailPath)
	tag, err := s.do(ctx, x)
	if err != nil {
		return err
	}
	x.ifNoneMatch, x.status = tag, http.StatusNotModified
	return requests(func(*apiSite, int) apiRequest { return x })(ctx, s, row)
}

// pages follows a list of all nodes to its end and returns its bytes.
func (s *apiSite) pages(ctx context.Context, path string) (size int, err error) {
	x, found := get(path), 0
	x.into = new(bytes.Buffer)
	for x.path != "" {
		if _, err := s.do(ctx, x); err != nil {
			return 0, err
		}
		page := x.into.Bytes()
		size, found = size+len(page), found+bytes.Count(page, []byte(`{"uuid":`))
		x.path = ""
		if _, rest, more := bytes.Cut(page[max(0, len(page)-1024):], []byte(`],"next":`)); more {
			if err := json.Unmarshal(rest[:len(rest)-1], &x.path); err != nil {
				return 0, err
			}
			x.path = strings.TrimPrefix(x.path, s.conductor.APIURL())
		}
	}
	if found != s.Nodes {
		return 0, fmt.Errorf("wanted %d nodes, found %d", s.Nodes, found)
	}
	return size, nil
}

// stopwatch returns a function that notes the time and the CPU time since now.
func stopwatch(row *Row) func() *Row {
	start, cpu := time.Now(), cpuTime()
	return func() *Row { return row.set("took_ms", millis(time.Since(start))).set("cpu_ms", millis(cpuTime()-cpu)) }
}

func allPages(ctx context.Context, s *apiSite, row *Row) error {
	stop := stopwatch(row)
	size, err := s.pages(ctx, "/v1/nodes?fields=uuid,power_state,provision_state")
	stop().set("mb", float64(size)/1e6)
	return err
}

func allColumns(ctx context.Context, s *apiSite, row *Row) error {
	x, stop := get("/v1/x/fleet"), stopwatch(row)
	x.into = new(bytes.Buffer)
	_, err := s.do(ctx, x)
	stop().set("mb", float64(x.into.Len())/1e6)
	return err
}

// beside measures run while a paced load runs.
func (s *apiSite) beside(ctx context.Context, other apiLoad, run apiRun, row *Row) error {
	done := make(chan error, 1)
	go func() { _, err := s.load(ctx, other, nil); done <- err }()
	err := run(ctx, s, row)
	return errors.Join(err, <-done)
}

func patchBesideLists(ctx context.Context, s *apiSite, row *Row) error {
	return s.beside(ctx, apiLoad{clients: 2, rate: 20, request: func(int) apiRequest { return get(detailPath) }}, requests((*apiSite).patch), row)
}

func listBesidePatches(ctx context.Context, s *apiSite, row *Row) error {
	return s.beside(ctx, apiLoad{clients: s.Clients, rate: 500, request: s.patch}, lists(detailPath, 1), row)
}

func newFake(i int) apiRequest {
	return apiRequest{method: http.MethodPost, path: "/v1/nodes", body: fmt.Sprintf(`{"driver":"fake-hardware","name":"new%d"}`, i), status: http.StatusCreated}
}

// remove deletes the records new0, new1 ... of a collection.
func (s *apiSite) remove(ctx context.Context, collection string, count int) error {
	_, err := s.load(ctx, apiLoad{clients: s.Clients, count: count, request: func(i int) apiRequest {
		return apiRequest{method: http.MethodDelete, path: fmt.Sprintf("/v1/%s/new%d", collection, i), status: http.StatusNoContent}
	}}, nil)
	return err
}

func createNodes(ctx context.Context, s *apiSite, row *Row) error {
	count, err := s.load(ctx, apiLoad{clients: s.Clients, request: newFake}, row)
	if err != nil {
		return err
	}
	return s.remove(ctx, "nodes", count)
}

// switchPower switches each node on and off in turn. A request waits for the node's last operation, so the rate includes the operations.
func switchPower(ctx context.Context, s *apiSite, row *Row) error {
	count, err := s.load(ctx, apiLoad{clients: s.Clients, count: 8 * s.Clients, request: newFake}, nil)
	if err != nil {
		return err
	}
	err = requests(func(_ *apiSite, i int) apiRequest {
		target := [...]string{`{"target":"power on"}`, `{"target":"power off"}`}[i/count%2]
		return apiRequest{method: http.MethodPut, path: fmt.Sprintf("/v1/nodes/new%d/states/power", i%count), body: target, status: http.StatusAccepted}
	})(ctx, s, row)
	return errors.Join(err, s.remove(ctx, "nodes", count))
}

func allocate(ctx context.Context, s *apiSite, row *Row) error {
	stop := stopwatch(row)
	count, err := s.load(ctx, apiLoad{clients: s.Clients, count: min(1000, s.Nodes), request: func(i int) apiRequest {
		return apiRequest{method: http.MethodPost, path: "/v1/allocations", body: fmt.Sprintf(`{"resource_class":%q,"name":"new%d"}`, benchClass, i), status: http.StatusCreated}
	}}, nil)
	x := get("/v1/allocations?state=active&fields=uuid")
	x.into = new(bytes.Buffer)
	for active, end := 0, time.Now().Add(time.Minute); err == nil && active < count; active = bytes.Count(x.into.Bytes(), []byte(`{"uuid":`)) {
		if time.Now().After(end) {
			return fmt.Errorf("wanted %d active allocations, found %d after a minute", count, active)
		}
		time.Sleep(10 * time.Millisecond)
		_, err = s.do(ctx, x)
	}
	if stop(); err != nil {
		return err
	}
	return s.remove(ctx, "allocations", count)
}
