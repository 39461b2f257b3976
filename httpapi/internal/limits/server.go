// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"container/list"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/internal/sched/byteshare"
	"ferrite/internal/sched/ctxtime"
)

// Gate is an HTTP server that admits and counts connections. At the limit it evicts the one that has waited longest for its next
// request or header.
type Gate struct {
	http     *fasthttp.Server
	tls      *tls.Config // nil = plain HTTP
	log      *slog.Logger
	made     time.Time
	limits   atomic.Pointer[Limits]
	slots    atomic.Pointer[slots]
	queued   atomic.Int64 // requests that wait for a work slot
	budget   budget
	drives   byteshare.Pool // for bodies above maxBody that carry a config drive
	refusing chan struct{}  // semaphore for refusals being written

	refusedConns, refusedRequests counters

	mu        sync.Mutex // guards the fields below
	conns     map[*Conn]struct{}
	from      map[netip.Addr]int
	waiting   list.List // of the connections that wait for a request or its header, longest first
	listeners []*listener
	stopped   bool
}

// NewGate returns a server for handler; tlsConfig is nil for plain HTTP. An error names the invalid limit.
func NewGate(l Limits, tlsConfig *tls.Config, log *slog.Logger, handler fasthttp.RequestHandler) (*Gate, error) {
	g := &Gate{
		tls: tlsConfig, log: log, refusing: make(chan struct{}, maxRefusing), from: map[netip.Addr]int{},
		made: time.Now(), conns: map[*Conn]struct{}{},
		drives:       byteshare.Pool{Share: maxDrive},
		budget:       budget{of: map[netip.Addr]int64{}},
		refusedConns: newCounters(connectionReasons), refusedRequests: newCounters(requestReasons),
	}
	if err := g.Update(l); err != nil {
		return nil, err
	}
	l = *g.Limits()
	g.http = &fasthttp.Server{
		Handler:               handler,
		ErrorHandler:          g.unreadable,
		HeaderReceived:        g.received,
		ConnState:             g.state,
		Concurrency:           1 << 20, // the gate enforces the limit
		ReadBufferSize:        maxHeader,
		StreamRequestBody:     true, // Conn.ReadBody reads it
		MaxRequestBodySize:    1,    // byte of a body that is read before the handler runs
		ReadTimeout:           l.HeaderTimeout,
		WriteTimeout:          l.WriteTimeout,
		IdleTimeout:           l.IdleTimeout,
		NoDefaultServerHeader: true,
		NoDefaultContentType:  true,
		CloseOnShutdown:       true,
		SecureErrorLogMessage: true,
		Logger:                &serverLog{log: log},

		DisablePreParseMultipartForm: true, // bodies are JSON, whatever their Content-Type
	}
	return g, nil
}

// Serve answers on ln until Shutdown; then it returns nil. After Shutdown it serves nothing.
func (g *Gate) Serve(ln net.Listener) error {
	gated := &listener{Listener: ln, gate: g, close: sync.OnceValue(ln.Close)}
	g.mu.Lock()
	g.listeners = append(g.listeners, gated)
	stopped := g.stopped
	g.mu.Unlock()
	if stopped {
		_ = gated.Close() // its owner may have closed it after Shutdown
		return nil
	}
	if ln = gated; g.tls != nil {
		ln = tls.NewListener(ln, g.tls)
	}
	err := g.http.Serve(ln)
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.stopped {
		return nil
	}
	return err
}

// Shutdown takes no new connections and waits for requests under way, at most until ctx ends. It cuts off stalled clients.
func (g *Gate) Shutdown(ctx context.Context) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go g.endStalls(ctx)

	g.mu.Lock()
	g.stopped = true
	listeners := g.listeners // Serve closes those that come later
	g.mu.Unlock()
	draining := false
	for _, ln := range listeners {
		draining = stopAccepting(ln.Listener) || draining
	}
	if draining {
		ctxtime.Sleep(ctx, backlogTime)
	}
	for _, ln := range listeners { // fasthttp may not know all of them yet
		err = errors.Join(err, ln.Close())
	}
	return errors.Join(err, g.http.ShutdownWithContext(ctx))
}

// backlogTime is how long the server drains the kernel's accept backlog after stopAccepting.
const backlogTime = 100 * time.Millisecond

// stopAccepting shrinks a listener's backlog, whose clients have already sent their requests when the close resets
// them. Further clients wait and are refused, so they know that nothing was done. Linux still admits one at a time:
// a socket filter would stop that, but it may need privileges, and Go's multipath listeners take none.
func stopAccepting(ln net.Listener) bool {
	in, ok := ln.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := in.SyscallConn()
	if err != nil {
		return false
	}
	done := false
	err = raw.Control(func(fd uintptr) { done = syscall.Listen(int(fd), 0) == nil })
	return err == nil && done
}

// serverLog sends fasthttp's own log lines (broken connections) to the debug level.
type serverLog struct {
	log    *slog.Logger
	warned atomic.Int64 // Unix minute of the last warning about a client that refused the certificate
}

func (l *serverLog) Printf(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	// An agent that distrusts the API reports that nowhere, and its node waits for half an hour.
	if minute := time.Now().Unix() / 60; refusesCertificate(args) && l.warned.Swap(minute) != minute {
		l.log.Warn("a client seems not to trust the API's certificate: if it is a deploy agent, name the CA in agent.api_ca_file", "detail", line, "see", `docs/guides/DEPLOY.md, "TLS"`)
		return
	}
	l.log.Debug("http", "detail", line)
}

// refusesCertificate looks for a client's TLS alert about the certificate; crypto/tls exports no type for those. In TLS 1.3 OpenSSL sends
// the alert unencrypted, which crypto/tls takes for a damaged record.
func refusesCertificate(args []any) bool {
	for _, arg := range args {
		err, _ := arg.(error)
		if e, ok := errors.AsType[*net.OpError](err); ok {
			text := e.Err.Error()
			return e.Op == "remote error" && strings.Contains(text, "certificate") || e.Op == "local error" && strings.Contains(text, "bad record MAC")
		}
	}
	return false
}
