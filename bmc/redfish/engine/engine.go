// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/http/httpproxy"

	"ferrite/bmc/internal/controller"
	"ferrite/bmc/internal/hostnames"
	"ferrite/internal/host/openfiles"
)

const (
	maxLogouts    = 256 // at the same time
	logoutTimeout = 5 * time.Second
)

var errClosed = errors.New("the conductor has released this BMC")

// Engine holds the clients of all BMCs.
type Engine struct {
	cfg      Config
	ctx      context.Context // ends with Close
	stop     context.CancelFunc
	journal  *journal
	names    *hostnames.Resolver
	proxies  func(*url.URL) (*url.URL, error) // as the environment says
	connects *budget
	room     *room
	memory   *memory
	work     chan *Handle  // to idle workers; nil ends one
	logouts  chan struct{} // semaphore
	closing  atomic.Bool
	open     sync.Map // set of *conn
	pools    sync.Map // *authorities by path

	handles, connecting, workers              atomic.Int64
	requests, dials, logins, certificateSwaps atomic.Uint64

	mu      sync.Mutex // guards below, host.clients and the use counts of clients
	clients map[Place]*Client
	hosts   map[Endpoint]*host
	subnets map[netip.Prefix]*budget
}

// host is what all logins to one BMC share.
type host struct {
	queue   controller.Queue
	slow    atomic.Bool // see SlowControllers
	login   semaphore   // one login or logout at a time, so that refusals are counted exactly
	upload  semaphore   // one upload at a time; nil until the first, guarded by Engine.mu
	basic   bool        // the last accepted login was Basic; guarded by login
	haste   haste
	clients []*Client

	expandHung atomic.Pointer[time.Time] // when $expand last got no answer; nil = never
}

type semaphore chan struct{}

func (s semaphore) acquire(ctx context.Context) error {
	if ctx.Done() == nil { // it never ends, and a send is cheaper than a select
		s <- struct{}{}
		return nil
	}
	select {
	case s <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (s semaphore) release() { <-s }

// Stats are the counters of an Engine.
type Stats struct {
	Requests, Connections, Logins, CertificateChanges uint64
	Kept                                              int64 // connections that are kept open now
}

// New starts an engine.
func New(cfg Config) *Engine {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	e := &Engine{
		cfg: cfg, journal: openJournal(cfg.SessionsFile, cfg.Logger), connects: newBudget(cfg.ConnectRate), room: newRoom(cfg),
		proxies: httpproxy.FromEnvironment().ProxyFunc(), work: make(chan *Handle), logouts: make(chan struct{}, maxLogouts),
		clients: map[Place]*Client{}, hosts: map[Endpoint]*host{}, subnets: map[netip.Prefix]*budget{},
		memory: newMemory(),
	}
	e.connects.crowd = &crowd{present: coresAreCrowded}
	e.ctx, e.stop = context.WithCancel(context.Background())
	e.names = e.newResolver()
	go e.tidy()
	return e
}

// Stats reads the counters.
func (e *Engine) Stats() Stats {
	return Stats{e.requests.Load(), e.dials.Load(), e.logins.Load(), e.certificateSwaps.Load(), int64(e.room.kept())}
}

// Open returns the client of a place. The caller must release it.
func (e *Engine) Open(p Place) *Client {
	e.mu.Lock()
	defer e.mu.Unlock()
	c := e.clients[p]
	if c == nil {
		h := e.hosts[p.Endpoint]
		if h == nil {
			h = &host{login: make(semaphore, 1)}
			e.hosts[p.Endpoint] = h
		}
		c = newClient(e, h, p)
		e.clients[p], h.clients = c, append(h.clients, c)
	}
	c.users++
	return c
}

// Release ends a use of the client. An unused session ends after Config.Linger.
func (c *Client) Release() { c.release() }

func (c *Client) release() (last bool) {
	c.e.mu.Lock()
	defer c.e.mu.Unlock()
	c.users--
	c.released = time.Now()
	return c.users == 0
}

// retire logs out and disconnects, unless the client is in use again.
func (c *Client) retire() {
	e := c.e
	e.logouts <- struct{}{}
	defer func() { <-e.logouts }()
	ctx, cancel := context.WithTimeout(e.ctx, logoutTimeout)
	defer cancel()
	if c.host.login.acquire(ctx) != nil {
		return
	}
	defer c.host.login.release()
	e.mu.Lock()
	used := c.users > 0
	e.mu.Unlock()
	if !used || e.closing.Load() {
		c.logout(ctx, urgent)
		c.closeIdle(0, 0)
	}
}

// tidy ends idle connections, sessions and workers, and fits the limits to the fleet.
func (e *Engine) tidy() {
	tick := time.NewTicker(max(e.cfg.Linger/6, 10*time.Millisecond))
	defer tick.Stop()
	defer openfiles.Borrow(e.giveBack)()
	follows := e.cfg.rateFollowsFleet()

	for {
		select {
		case <-e.ctx.Done():
			for ; e.workers.Load() > 0; time.Sleep(10 * time.Millisecond) {
				e.endIdleWorkers()
			}
			return
		case <-tick.C:
		}

		now := time.Now()
		for _, c := range e.all() {
			c.closeIdle(1, e.cfg.Linger)
			c.reap(now)
			e.expire(c)
		}
		e.giveBack()
		if follows {
			e.followFleet()
		}
		e.endIdleWorkers()
	}
}

func (e *Engine) all() []*Client {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Collect(maps.Values(e.clients))
}

// expire retires an unused client, and forgets it once it holds neither a session nor a recent refusal.
func (e *Engine) expire(c *Client) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if c.users > 0 || time.Since(c.released) < e.cfg.Linger {
		return
	}
	c.mu.Lock()
	connected := len(c.idle) > 0
	c.mu.Unlock()
	if connected || c.credential.Load() != nil {
		c.released = time.Now()
		go c.retire()
		return
	}
	if r := c.refusal.Load(); r != nil && time.Since(r.At) < e.cfg.AuthRest || len(c.host.login) > 0 {
		return
	}
	delete(e.clients, c.place)
	if c.host.clients = slices.DeleteFunc(c.host.clients, func(o *Client) bool { return o == c }); len(c.host.clients) == 0 {
		delete(e.hosts, c.place.Endpoint)
	}
}

// Close logs out of all BMCs for a few seconds at most. The next start deletes the sessions that remain.
func (e *Engine) Close(ctx context.Context) error {
	if e.closing.Swap(true) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, logoutTimeout)
	defer cancel()
	context.AfterFunc(ctx, e.stop)
	var wg sync.WaitGroup
	for _, c := range e.all() {
		if c.loggedIn.Load() {
			wg.Go(c.retire)
		}
	}
	wg.Wait()
	e.stop()
	for k := range e.open.Range {
		_ = k.(*conn).tcp.Close()
	}
	e.journal.close()
	return nil
}
