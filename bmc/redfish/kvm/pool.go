// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package kvm

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"ferrite/bmc/internal/rfb"
	"ferrite/internal/text/redact"
)

// App is what a container shows.
type App struct {
	Node    string // UUID
	Session string // another value gets another container
	Name    string // the container's APP
	Info    string // its APP_INFO: JSON with the BMC's login
	Secret  string // kept out of the log
	// Check must pass before a container starts.
	Check func(context.Context) error
}

// Reasons for viewers, who may have no right to see the BMC's address.
var (
	errNoProvider = errors.New("the conductor starts no console containers: set vnc.container_provider to container, and vnc.console_image")
	errStart      = errors.New("the BMC or the console container failed: see the conductor's log")
	errClosed     = errors.New("the conductor is stopping")
)

// Pool holds the containers of one conductor.
type Pool struct {
	cfg     Config
	ctx     context.Context
	cancel  context.CancelFunc
	cleaned chan struct{} // closed once leftovers are gone
	running sync.WaitGroup

	mu         sync.Mutex
	containers map[*container]struct{} // including those that are being removed
}

type container struct {
	app     App
	name    string
	ctx     context.Context
	stop    context.CancelFunc
	started chan struct{}
	err     error // set before started closes

	viewers int         // guarded by Pool.mu
	idle    *time.Timer // likewise; nil until a last viewer has left
}

// New returns an empty pool.
func New(cfg Config) *Pool {
	p := &Pool{cfg: cfg, cleaned: make(chan struct{}), containers: map[*container]struct{}{}}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.running.Go(func() {
		defer close(p.cleaned)
		if cfg.Provider == providerContainer && cfg.Check() == nil {
			cfg.removeLeftovers(p.ctx)
		}
	})
	return p
}

// Close removes all containers.
func (p *Pool) Close() {
	p.mu.Lock()
	p.cancel()
	p.mu.Unlock()
	p.running.Wait()
}

// Serve speaks RFB to a viewer until the connection ends, and closes it.
func (p *Pool) Serve(viewer io.ReadWriteCloser, app App, readOnly bool) error {
	defer viewer.Close()
	c, err := p.join(app)
	if err != nil {
		return errors.Join(err, rfb.Refuse(viewer, err.Error()))
	}
	defer p.leave(c)
	server, err := p.dial(c)
	if err != nil {
		c.stop() // the next viewer gets a new container
		p.cfg.Logger.Warn("a graphical console did not start", "node", app.Node, "error", redact.New(app.Secret).Text(err.Error()))
		return errors.Join(errStart, rfb.Refuse(viewer, errStart.Error()))
	}
	defer context.AfterFunc(c.ctx, func() { server.Close() })()
	return rfb.Proxy(viewer, server, readOnly)
}

func (p *Pool) dial(c *container) (net.Conn, error) {
	if <-c.started; c.err != nil {
		return nil, c.err
	}
	return p.cfg.dial(c.ctx, c.name)
}

// join finds or starts the container of an app.
func (p *Pool) join(app App) (*container, error) {
	if p.cfg.Provider == providerFake {
		return nil, errNoProvider
	}
	if err := p.cfg.Check(); err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ctx.Err() != nil {
		return nil, errClosed
	}
	for c := range p.containers {
		if c.app.Node != app.Node || c.ctx.Err() != nil {
			continue
		}
		if c.app.Session == app.Session && c.app.Info == app.Info && (c.viewers > 0 || c.idle.Stop()) {
			c.viewers++
			return c, nil
		}
		c.stop() // outdated, and many BMCs allow only one console session
	}
	if len(p.containers) >= p.cfg.Max {
		return nil, fmt.Errorf("the conductor has reached vnc.max_containers (%d): close another graphical console, or raise the limit", p.cfg.Max)
	}
	c := &container{app: app, name: "ferrite-console-" + app.Node + "-" + rand.Text()[:8], started: make(chan struct{}), viewers: 1}
	c.ctx, c.stop = context.WithCancel(p.ctx)
	p.containers[c] = struct{}{}
	p.running.Go(func() { p.supervise(c) })
	return c, nil
}

func (p *Pool) leave(c *container) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.viewers--; c.viewers == 0 {
		c.idle = time.AfterFunc(p.cfg.Linger, c.stop)
	}
}

// supervise starts a container and removes it when it is stopped.
func (p *Pool) supervise(c *container) {
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.containers, c)
	}()
	<-p.cleaned
	ctx, cancel := context.WithTimeout(c.ctx, p.cfg.StartTimeout)
	defer cancel()
	if c.err = check(ctx, c.app); c.err == nil {
		defer p.cfg.remove(c.name) // an interrupted start may leave a container too
		c.err = p.cfg.run(ctx, c.name, c.app)
	}
	close(c.started)
	<-c.ctx.Done()
}

// check keeps a panic over one BMC's answer from ending the process.
func check(ctx context.Context, app App) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	return app.Check(ctx)
}
