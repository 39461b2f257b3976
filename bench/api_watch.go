// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const changesPerSecond = 1000

func watchers(query string) apiRun {
	return func(ctx context.Context, s *apiSite, row *Row) error { return s.fanOut(ctx, query, row) }
}

// fanOut opens the watches, patches nodes at a fixed rate, and times how long after the last change the last watcher has it.
func (s *apiSite) fanOut(ctx context.Context, query string, row *Row) error {
	defer time.Sleep(time.Duration(s.Watchers) * 200 * time.Microsecond) // the server closes its ends before the next case
	var readers sync.WaitGroup
	defer readers.Wait()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	reached := make([]atomic.Uint64, s.Watchers)
	var received atomic.Int64
	for i := range reached {
		opened := make(chan struct{})
		readers.Go(func() { fail(s.watch(ctx, query, opened, &reached[i], &received)) })
		select {
		case <-opened:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	runtime.GC() // of the buffers that the new connections took
	start, cpu := time.Now(), cpuTime()
	// Enough clients that slow answers do not lower the rate.
	changes, err := s.load(ctx, apiLoad{clients: min(4*s.Clients, s.Nodes), rate: changesPerSecond, request: s.patch}, nil)
	if err != nil {
		return err
	}
	ended := time.Now()
	tag, err := s.do(ctx, apiRequest{method: http.MethodPost, path: "/v1/chassis", body: "{}", status: http.StatusCreated})
	if err != nil {
		return err
	}
	last, err := strconv.ParseUint(strings.Trim(tag, `"`), 10, 64) // a chassis' ETag is the revision of its commit
	if err != nil {
		return err
	}
	for i := range reached {
		for ; reached[i].Load() < last; time.Sleep(time.Millisecond) {
			if ctx.Err() != nil || time.Since(ended) > time.Minute {
				return errors.Join(fmt.Errorf("watcher %d is at revision %d, wanted %d", i, reached[i].Load(), last), context.Cause(ctx))
			}
		}
	}
	took := time.Since(start).Seconds()
	row.set("watchers", float64(s.Watchers)).set("changes_per_s", float64(changes)/ended.Sub(start).Seconds()).set("slowest_behind_ms", millis(time.Since(ended))).
		set("cores", (cpuTime()-cpu).Seconds()/took).set("received_mb_per_s", float64(received.Load())/1e6/took)
	return nil
}

// watch reads a stream until ctx ends. It parses only the event ids, because the clients share the server's cores.
func (s *apiSite) watch(ctx context.Context, query string, opened chan<- struct{}, reached *atomic.Uint64, received *atomic.Int64) error {
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, s.conductor.APIURL()+"/v1/x/watch?kinds=nodes,chassis"+query, nil)
	if err != nil {
		return err
	}
	r, err := s.transport.RoundTrip(q)
	if err != nil {
		return err
	}
	defer r.Body.Close()
	if r.StatusCode != http.StatusOK {
		return fmt.Errorf("a watch was refused with %s: ask for fewer --watchers, or raise ulimit -n", r.Status)
	}
	close(opened)
	in := bufio.NewReaderSize(r.Body, 32<<10)
	var id uint64
	for {
		line, err := in.ReadSlice('\n')
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return fmt.Errorf("a watch ended: %w", err)
		}
		received.Add(int64(len(line)))
		if digits, ok := bytes.CutPrefix(line, []byte("id: ")); ok {
			id, _ = strconv.ParseUint(string(bytes.TrimSpace(digits)), 10, 64)
		} else if len(line) == 1 { // the event is complete
			reached.Store(id)
		}
	}
}
