// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"runtime/debug"
	"strings"
	"sync"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// Bounds of a reading's search for the only system, which may take many pages. The rest of a reading is a few requests.
const (
	searchReads = 5 // times Config.ReadTimeout
	searchBytes = 8 << 20
)

var errSlowSearch = errors.New("the BMC takes too long to list its systems: set redfish_system_id")

// ErrNoPowerState marks a system that is neither on nor off. That is a failed reading, never a reason to switch a machine.
var ErrNoPowerState = bmc.ErrNoPowerState

var healthValues = map[string]string{"OK": "OK", "Warning": "Warning", "Critical": "Critical"}

// signsOf returns the worse of a system's own health and that of its parts.
func signsOf(own, rollup []byte) health.Signs {
	switch {
	case string(own) == "Critical" || string(rollup) == "Critical":
		return health.Heard | health.ReportsCritical
	case string(own) == "Warning" || string(rollup) == "Warning":
		return health.Heard | health.ReportsWarning
	default:
		return health.Heard
	}
}

// PowerState translates the PowerState of a system.
func PowerState[T string | []byte](state T) (node.PowerState, error) {
	switch string(state) {
	case "On", "Paused", "Sleeping", "Hibernating": // a suspended system has not ended, and the power sync must not wake it
		return node.PowerOn, nil
	case "Off":
		return node.PowerOff, nil
	case "PoweringOn":
		return node.PoweringOn, nil
	case "PoweringOff":
		return node.PoweringOff, nil
	default:
		if standard := Respelled(string(state)); standard != "" {
			return PowerState(standard)
		}
		return node.PowerUnknown, fmt.Errorf("%w: wanted On or Off, found %.40q", ErrNoPowerState, string(state))
	}
}

// Respelled returns the standard name of a power state that differs from it only in case, and otherwise "".
func Respelled(state string) string {
	for _, standard := range []string{"On", "Off", "PoweringOn", "PoweringOff", "Paused", "Sleeping", "Hibernating"} {
		if state != standard && strings.EqualFold(state, standard) {
			return standard
		}
	}
	return ""
}

// Handle reads the power of one system for the sweep.
type Handle struct {
	c      *Client
	system string
	by     Caller
	wrap   func(error) error

	target   string        // path and query of a reading; owned by the worker, like the next seven
	path     string        // of the system
	selected bool          // target has $select
	partial  bool          // the last reading has come with an error, which may hide a fault
	health   string        // of the last reading
	signs    health.Signs  // likewise
	shown    shownIdentity // likewise
	serving  []bmc.Sink    // get the answer that is in flight

	mu      sync.Mutex // guards below
	waiting []bmc.Sink // share the next answer
	running bool
	closed  bool

	// A large sweep finds nothing of a BMC in the CPU's caches, so short slices start in their owner's memory.
	sinks [2][1]bmc.Sink
}

type namedHandle struct{ *Handle }

// Address implements bmc.Named.
func (h namedHandle) Address() netip.Addr { return h.c.Address() }

// Handle returns the sweep's handle for a system; wrap formats its errors.
func (e *Engine) Handle(p Place, system string, by Caller, wrap func(error) error) bmc.Handle {
	h := &Handle{c: e.Open(p), system: system, by: by.InBackground(), wrap: wrap}
	h.by.reading = true
	h.waiting, h.serving = h.sinks[0][:0], h.sinks[1][:0]
	e.handles.Add(1)
	if h.c.named {
		return namedHandle{h}
	}
	return h
}

// Poll implements bmc.Handle.
func (h *Handle) Poll(s bmc.Sink) {
	h.mu.Lock()
	if h.closed {
		h.mu.Unlock()
		go s.PowerPolled(node.PowerUnknown, h.wrap(errClosed))
		return
	}
	running := h.running
	h.waiting, h.running = append(h.waiting, s), true
	h.mu.Unlock()
	if running {
		return
	}
	select {
	case h.c.e.work <- h:
	default:
		go h.c.e.worker(h)
	}
}

// Close implements bmc.Handle.
func (h *Handle) Close() {
	h.mu.Lock()
	idle := !h.closed && !h.running
	h.closed = true
	h.mu.Unlock()
	if idle {
		h.release()
	}
}

func (h *Handle) release() {
	h.c.e.handles.Add(-1)
	if h.c.release() {
		go h.c.retire()
	}
}

// worker serves one handle after another, because a new goroutine would have to grow its stack for TLS at each reading.
func (e *Engine) worker(h *Handle) {
	e.workers.Add(1)
	defer e.workers.Add(-1)
	for ; h != nil; h = <-e.work { // no select on the context: all workers would contend for its channel
		if h.serve(); e.ctx.Err() != nil {
			return
		}
	}
}

func (e *Engine) endIdleWorkers() {
	for {
		select {
		case e.work <- nil:
		default:
			return
		}
	}
}

func (h *Handle) serve() {
	for {
		h.mu.Lock()
		h.serving, h.waiting = h.waiting, h.serving[:0]
		h.running = len(h.serving) > 0
		running, closed := h.running, h.closed
		h.mu.Unlock()
		if !running {
			if closed {
				h.release()
			}
			return
		}
		state, err := h.read()
		if h.c.judge(err); err != nil {
			err = h.wrap(err)
		}
		showsHealth := err == nil && h.c.e.cfg.Health && !h.partial
		for _, s := range h.serving {
			if hs, ok := s.(bmc.HealthSink); ok && showsHealth {
				hs.HealthPolled(h.health)
			}
			if signs, ok := s.(bmc.SignsSink); ok && showsHealth {
				signs.SignsPolled(h.signs)
			}
			if identity, ok := s.(bmc.IdentitySink); ok && err == nil {
				identity.IdentityPolled(h.shown.Identity)
			}
			if expiry, ok := s.(bmc.ExpirySink); ok && err == nil {
				expiry.ExpiryPolled(h.c.expiry())
			}
			s.PowerPolled(state, err)
		}
	}
}

// read makes one reading. A BMC whose $select fails while the plain GET works is read without it from then on.
// Readings cannot be cancelled, which saves them an allocation; Engine.Close closes their connections.
func (h *Handle) read() (state node.PowerState, err error) {
	c := h.c
	c.Begin(h.by)
	defer c.End(h.by)
	defer func() {
		if p := recover(); p != nil {
			c.e.cfg.Logger.Error("a Redfish reading has panicked", "bmc", c.place.String(), "panic", p, "stack", string(debug.Stack()))
			state, err = node.PowerUnknown, fmt.Errorf("internal error: %v", p)
		}
	}()
	if h.target == "" {
		by := h.by
		by.Budget, by.Until = new(searchBytes), time.Now().Add(searchReads*min(c.e.cfg.ReadTimeout, time.Hour))
		if h.path, err = c.systemPath(context.Background(), by, h.system); err != nil {
			return node.PowerUnknown, err
		}
		if h.target, h.selected = h.path, c.service.Load().selects; h.selected {
			h.target += "?$select=PowerState,UUID,SerialNumber"
		}
		if h.selected && c.e.cfg.Health {
			h.target += ",Status"
		}
	}
	if state, err = h.get(h.target); err == nil {
		return state, nil
	}
	if status := resource.Status(err); h.selected && (status >= 400 && status <= 501 && !refused(err) || errors.Is(err, ErrNoPowerState)) {
		state, err = h.get(h.path)
		h.selected = err != nil
	}
	if resource.Status(err) == http.StatusNotFound {
		h.target = ""
		c.system.Store(nil)
	}
	return state, err
}

func (h *Handle) get(target string) (node.PowerState, error) {
	x := newExchange(http.MethodGet, target)
	defer x.free()
	x.partial.allowed = true
	if err := h.c.authorized(context.Background(), h.by, x); err != nil {
		return node.PowerUnknown, err
	}
	power, own, err := x.scan.State(x.in.Body)
	if err != nil {
		return node.PowerUnknown, fmt.Errorf("GET %s: %w", h.c.url(target), err)
	}
	h.health, h.signs = healthValues[string(own)], signsOf(own, x.scan.Rollup)
	h.partial = x.in.Status == http.StatusInternalServerError
	h.shown.update(x)
	state, err := PowerState(power)
	if err == nil {
		h.target = x.Target // a redirect is followed only once
	}
	return state.Settled(), err
}
