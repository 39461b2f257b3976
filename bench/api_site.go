// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/bench/internal/fill"
	"ferrite/conductor"
)

// apiSite is a conductor with stored nodes, and a client of it. No BMC is ever asked.
type apiSite struct {
	APIConfig
	conductor *conductor.Conductor
	netHTTP   *http.Client     // sends the load while it is set
	serial    atomic.Int64     // makes every PATCH a change
	patching  [1024]sync.Mutex // by node: in a small fleet, clients that race for one node could get a 409
}

func newAPISite(ctx context.Context, cfg APIConfig) (*apiSite, error) {
	dir, err := os.MkdirTemp(cfg.Dir, "api")
	if err != nil {
		return nil, err
	}
	cc := conductor.Defaults()
	cc.Name, cc.DataDir, cc.APIListen, cc.NATSListen, cc.SyncInterval, cc.ServeOn = "bench", dir, "127.0.0.1:0", "", 0, 0
	cc.Logger = quiet()
	cc.Policy.History, cc.Policy.ResourceClass = true, benchClass
	cc.APILimits.PerAddress = cfg.Watchers + 8*cfg.Clients + 256
	c, err := conductor.Start(ctx, cc)
	if err != nil {
		return nil, err
	}
	s := &apiSite{APIConfig: cfg, conductor: c}
	err = c.Seed(ctx, cfg.Nodes, func(i int) (string, map[string]any) { return s.name(i), driverInfo(i, 623) })
	if err == nil {
		err = await(ctx, 10*time.Minute, func() bool { return c.Activated() >= cfg.Nodes })
	}
	if err == nil {
		err = cfg.equip(cfg.Nodes, s.name, cfg.Progress, func(o fill.Order) error { return fill.Nodes(ctx, c, o) })
	}
	if err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

func (s *apiSite) close() {
	_ = s.conductor.Shutdown(context.Background()) // the bench is over
}

// name returns the name of the i-th stored node; i wraps around.
func (s *apiSite) name(i int) string {
	i %= s.Nodes
	return fmt.Sprintf("dc1-r%05d-n%02d", i/40, i%40)
}

// apiRequest is a request and the status that its answer must have.
type apiRequest struct {
	method, path, body string
	status             int
	ifNoneMatch        string
	into               *bytes.Buffer // takes the body; nil = it is read and dropped
	lock               *sync.Mutex   // held during the request; nil = none
}

func get(path string) apiRequest {
	return apiRequest{method: http.MethodGet, path: path, status: http.StatusOK}
}

// do sends a request on a new connection and returns the ETag of its answer.
func (s *apiSite) do(ctx context.Context, x apiRequest) (string, error) {
	c, err := s.dial(ctx)
	if err != nil {
		return "", err
	}
	defer c.close()
	err = c.do(x)
	return string(c.etag), err
}

// apiLoad is requests from several clients.
type apiLoad struct {
	clients int
	count   int // requests in all, 0 = as many as fit into APIConfig.For
	rate    int // requests a second, 0 = as fast as they are answered
	request func(i int) apiRequest
}

// load sends the requests, notes their figures in row unless that is nil, and returns their number.
func (s *apiSite) load(ctx context.Context, l apiLoad, row *Row) (int, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var wg sync.WaitGroup
	var next atomic.Int64
	times := make([][]float64, l.clients)
	clients := make([]func(apiRequest) error, l.clients)
	for i := range clients {
		if s.netHTTP != nil {
			clients[i] = func(x apiRequest) error { return s.getWithNetHTTP(ctx, x.path) }
			continue
		}
		c, err := s.dial(ctx) // fail closes it
		if err != nil {
			return 0, err
		}
		clients[i] = c.do
	}
	start, cpu := time.Now(), cpuTime()
	for c := range l.clients {
		wg.Go(func() {
			for ctx.Err() == nil && (l.count > 0 || len(times[c]) == 0 || time.Since(start) < s.For) {
				i := int(next.Add(1)) - 1
				if l.count > 0 && i >= l.count {
					return
				}
				if l.rate > 0 {
					time.Sleep(time.Duration(i)*time.Second/time.Duration(l.rate) - time.Since(start))
				}
				sent := time.Now()
				if err := clients[c](l.request(i)); err != nil {
					fail(err)
				}
				times[c] = append(times[c], millis(time.Since(sent)))
			}
		})
	}
	wg.Wait()
	took, used := time.Since(start), cpuTime()-cpu
	all := slices.Concat(times...)
	if n := len(all); row != nil && n > 0 {
		slices.Sort(all)
		row.set(figRequests, float64(n)/took.Seconds()).set("cpu_ms_per_request", millis(used)/float64(n)).set("p50_ms", all[n/2]).set("p99_ms", all[n*99/100])
	}
	return len(all), context.Cause(ctx)
}

func millis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
