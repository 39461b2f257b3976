// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"ferrite/internal/sim"
)

// Farm is the machines behind a fleet of BMCs.
type Farm struct {
	cfg      Config
	fleet    *sim.Fleet
	profile  sim.Profile // of the fleet
	machines []machine
	listener net.Listener
	server   *http.Server
	shown    string // certificate of the port, PEM
	other    string // a certificate that no agent presents
	client   *http.Client
	link     Link
	slots    chan struct{} // requests to API and boot servers that are under way

	ctx    context.Context // ends with the farm
	cancel context.CancelFunc
	mu     sync.Mutex // guards closed, so that nothing starts after Close
	closed bool
	work   sync.WaitGroup

	starts, beats, commands atomic.Uint64
}

// requests limits the agents' concurrent requests.
const requests = 64

// Stats are a farm's counters since its start.
type Stats struct {
	Starts     uint64 // of agents
	Heartbeats uint64 // accepted
	Commands   uint64 // that were begun
}

// New binds the agents' port and attaches the farm to the fleet. Call it before either runs.
func New(cfg Config, fleet *sim.Fleet) (*Farm, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	pair, shown, err := newCertificate()
	if err != nil {
		return nil, fmt.Errorf("agents: making a certificate: %w", err)
	}
	_, other, err := newCertificate()
	if err != nil {
		return nil, fmt.Errorf("agents: making a certificate: %w", err)
	}
	if cfg.Network == nil {
		cfg.Network = hostNetwork{}
	}
	ln, err := cfg.Network.Listen("tcp", cfg.Listen)
	if err != nil {
		return nil, fmt.Errorf("agents: listening on %s: %w; stop what holds the port or choose another", cfg.Listen, err)
	}
	f := &Farm{cfg: cfg, fleet: fleet, machines: make([]machine, fleet.Len()), listener: ln, shown: shown, other: other, slots: make(chan struct{}, requests)}
	f.profile, f.link.Mbit = fleet.Config().Profile, cfg.Link
	f.ctx, f.cancel = context.WithCancel(context.Background())
	f.client = &http.Client{Transport: &http.Transport{
		DialContext: cfg.Network.DialContext, MaxIdleConnsPerHost: requests, IdleConnTimeout: 30 * time.Second,
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
	}}
	for i := range f.machines {
		f.machines[i].farm, f.machines[i].index = f, i
	}
	f.spread()
	f.server = &http.Server{
		Handler: http.HandlerFunc(f.serve), ReadHeaderTimeout: 10 * time.Second, ErrorLog: log.New(io.Discard, "", 0),
		TLSConfig:    &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS13},
		TLSNextProto: map[string]func(*http.Server, *tls.Conn, http.Handler){}, // real agents speak HTTP/1.1
		BaseContext:  func(net.Listener) context.Context { return f.ctx },
	}
	fleet.Attach(f)
	fleet.Handle("GET /bmcs/{i}/agent", f.get)
	fleet.Handle("PUT /bmcs/{i}/agent", f.put)
	return f, nil
}

// hostNetwork connects only to loopback, regardless of DNS and redirects.
type hostNetwork struct{}

func (hostNetwork) Listen(network, address string) (net.Listener, error) {
	return net.Listen(network, address)
}

func (hostNetwork) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	d := net.Dialer{Timeout: 10 * time.Second, Control: func(_, address string, _ syscall.RawConn) error {
		if host, _, err := net.SplitHostPort(address); err != nil || !loopback(host) {
			return fmt.Errorf("%s is not on loopback", address)
		}
		return nil
	}}
	return d.DialContext(ctx, network, address)
}

// Addr is where all agents answer.
func (f *Farm) Addr() string { return f.listener.Addr().String() }

// Stats reads the counters.
func (f *Farm) Stats() Stats {
	return Stats{Starts: f.starts.Load(), Heartbeats: f.beats.Load(), Commands: f.commands.Load()}
}

// Run answers until ctx ends or Close is called.
func (f *Farm) Run(ctx context.Context) error {
	stop := context.AfterFunc(ctx, f.Close)
	defer stop()
	err := f.server.ServeTLS(f.listener, "", "")
	f.Close()
	if errors.Is(err, http.ErrServerClosed) || errors.Is(err, net.ErrClosed) {
		return nil
	}
	return fmt.Errorf("agents: %w", err)
}

// Close stops all agents and waits for them.
func (f *Farm) Close() {
	f.mu.Lock()
	f.closed = true
	f.mu.Unlock()
	f.cancel()
	_ = f.server.Close()
	_ = f.listener.Close() // the server knows it only once it serves
	f.work.Wait()
	f.client.CloseIdleConnections()
}

// later calls do after d, unless the farm has closed.
func (f *Farm) later(d time.Duration, do func()) *time.Timer {
	return time.AfterFunc(d, func() {
		f.mu.Lock()
		if f.closed {
			f.mu.Unlock()
			return
		}
		f.work.Add(1)
		f.mu.Unlock()
		defer f.work.Done()
		do()
	})
}
