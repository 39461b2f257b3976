// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// apiCaller sends requests to conductors that have the bench's nodes.
type apiCaller struct {
	APIConfig
	hosts         []string    // connections go to each in turn
	tls           *tls.Config // nil = plain HTTP
	authorization string      // "" = none
	// cpu returns the time that the measured processes have used. It may wait for the work that requests have left.
	cpu func() time.Duration

	netHTTP  *http.Client     // sends the load while it is set
	dialed   atomic.Int64     // counts connections
	serial   atomic.Int64     // makes every PATCH a change
	patching [1024]sync.Mutex // by node: in a small fleet, clients that race for one node could get a 409
}

const figRequestCPU = "cpu_ms_per_request"

// name returns the name of the i-th stored node; i wraps around.
func (s *apiCaller) name(i int) string {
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
func (s *apiCaller) do(ctx context.Context, x apiRequest) (string, error) {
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
func (s *apiCaller) load(ctx context.Context, l apiLoad, row *Row) (int, error) {
	return s.drive(ctx, l, row, func(ctx context.Context) (sender, error) {
		if s.netHTTP != nil {
			return func(i int) error { return s.getWithNetHTTP(ctx, l.request(i).path) }, nil
		}
		c, err := s.dial(ctx)
		return func(i int) error { return c.do(l.request(i)) }, err
	})
}

// sender makes the i-th request of a load.
type sender func(i int) error

// drive is load for any protocol. connect opens a connection that ends with its context.
func (s *apiCaller) drive(ctx context.Context, l apiLoad, row *Row, connect func(context.Context) (sender, error)) (int, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)

	clients := make([]sender, l.clients)
	for i := range clients {
		send, err := connect(ctx)
		if err != nil {
			return 0, err
		}
		clients[i] = send
	}

	var wg sync.WaitGroup
	var next atomic.Int64
	times := make([][]float64, l.clients)
	var cpu time.Duration
	if row != nil {
		cpu = s.cpu()
	}
	start := time.Now()
	for c := range l.clients {
		wg.Go(func() {
			hasTime := func() bool { return l.count > 0 || len(times[c]) == 0 || time.Since(start) < s.For }
			for ctx.Err() == nil && hasTime() {
				i := int(next.Add(1)) - 1
				if l.count > 0 && i >= l.count {
					return
				}
				if l.rate > 0 {
					time.Sleep(time.Duration(i)*time.Second/time.Duration(l.rate) - time.Since(start))
				}
				sent := time.Now()
				if err := clients[c](i); err != nil {
					fail(err)
				}
				times[c] = append(times[c], millis(time.Since(sent)))
			}
		})
	}
	wg.Wait()
	took := time.Since(start)
	all := slices.Concat(times...)
	if n := len(all); row != nil && n > 0 {
		used := s.cpu() - cpu
		slices.Sort(all)
		row.set(figRequests, float64(n)/took.Seconds()).set(figRequestCPU, millis(used)/float64(n)).set("p50_ms", all[n/2]).set("p99_ms", all[n*99/100])
	}
	return len(all), context.Cause(ctx)
}

func millis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
