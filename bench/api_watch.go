// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// changesPerSecond is a tenth above the goal. The measured rate includes the wait for the last answer, so it stays below the offered one.
const changesPerSecond = 1100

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
	c, err := s.dial(ctx)
	if err != nil {
		return err
	}
	defer c.close()
	c.streams = true
	if err := c.do(get("/v1/x/watch?kinds=nodes,chassis" + query)); err != nil {
		return fmt.Errorf("%w: ask for fewer --watchers, or raise ulimit -n", err)
	}
	close(opened)
	var events eventIDs
	first, _ := c.in.Peek(c.in.Buffered())
	events.scan(first)
	socket, err := c.conn.(syscall.Conn).SyscallConn()
	if err != nil {
		return err
	}
	// A watcher borrows its buffer only while there is data: thousands of buffers would push the server out of the CPU's caches.
	var broken error
	err = socket.Read(func(fd uintptr) (done bool) {
		buffer := readBuffers.Get().(*[256 << 10]byte)
		defer readBuffers.Put(buffer)
		for {
			switch n, err := syscall.Read(int(fd), buffer[:]); {
			case n > 0:
				received.Add(int64(n))
				reached.Store(events.scan(buffer[:n]))
			case errors.Is(err, syscall.EAGAIN):
				return false
			case !errors.Is(err, syscall.EINTR):
				broken = cmp.Or(err, io.EOF)
				return true
			}
		}
	})
	return fmt.Errorf("a watch ended: %w", cmp.Or(err, broken))
}

// eventIDs finds the IDs of server-sent events in a stream.
type eventIDs struct {
	line              []byte // the start of the current line
	current, complete uint64
}

// scan takes the next bytes and returns the ID of the last complete event.
func (e *eventIDs) scan(b []byte) uint64 {
	for part := range bytes.Lines(b) {
		if e.line = append(e.line, part[:min(len(part), 32-len(e.line))]...); part[len(part)-1] != '\n' {
			break
		}
		if digits, ok := bytes.CutPrefix(e.line, []byte("id: ")); ok {
			e.current, _ = strconv.ParseUint(string(bytes.TrimSpace(digits)), 10, 64)
		} else if len(e.line) == 1 {
			e.complete = e.current
		}
		e.line = e.line[:0]
	}
	return e.complete
}
