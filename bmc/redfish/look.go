// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"errors"
	"net/http"
	"path"
	"sync"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/look"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// How old an answer may be.
const (
	sightAge = 2 * time.Second // of the system, before a command
	listAge  = 5 * time.Minute // of the lists of systems and chassis for sensors, and of virtual drives
	resetAge = 24 * time.Hour  // of the reset types
)

// sharedLook is the driver's state of a bmc.Look.
type sharedLook struct {
	*look.Look
	began time.Time

	mu    sync.Mutex
	first sight
	ended bool // a command has come
}

// sight is a reading of the system, with the connection on which it was compared.
type sight struct {
	system object // nil = there is none
	pin    engine.Pin
	read   time.Time
}

func beginLook() *sharedLook { return &sharedLook{Look: look.New(maxCallBytes), began: time.Now()} }

// join returns the look's reading of the system, and whether the look still goes on. A command ends it.
func (l *sharedLook) join(isCommand bool) (_ sight, open bool) {
	if l == nil {
		return sight{}, false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ended {
		return sight{}, false
	}
	l.ended = isCommand
	return l.first, !isCommand
}

func (l *sharedLook) keep(s sight, replaces bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if replaces || l.first.system == nil {
		l.first = s
	}
}

// leaveSight keeps the last reading of a flow's call for its next step, for as long as a command may take it.
func (m *machine) leaveSight(succeeded bool) {
	if !m.inFlow() {
		return
	}
	sights, flow := m.driver.sights, m.node.Intent.ID
	compared := m.by.Pin != nil && !m.readAt.IsZero() && !m.isPartial()
	if !succeeded || !compared {
		sights.Delete(flow)
		return
	}
	s := &sight{m.system, *m.by.Pin, m.readAt}
	sights.Store(flow, s)
	time.AfterFunc(sightAge, func() { sights.CompareAndDelete(flow, s) })
}

// resumeLook begins a look with the reading that the flow's last call has left, if there is one.
func (d driver) resumeLook(ctx context.Context, n *node.Node) context.Context {
	ctx = bmc.WithLook(ctx, new(bmc.Look))
	if n.Intent == nil {
		return ctx
	}
	if left, _ := d.sights.LoadAndDelete(n.Intent.ID); left != nil {
		if s := left.(*sight); time.Since(s.read) <= sightAge {
			bmc.LookOf(ctx, beginLook).keep(*s, true)
		}
	}
	return ctx
}

// begin reads the system, unless the operation has just done so. A command still goes over a connection on which the system has been
// compared (I2).
func (m *machine) begin(shared *sharedLook, command string) error {
	seen, open := shared.join(m.permit != nil)
	if command != powerStatus && m.mayUse(seen) {
		m.system = seen.system.Clone()
		if m.by.Pin != nil {
			m.by.Pin = &seen.pin
		}
	} else if err := m.refresh(); err != nil {
		return err
	} else if open && m.by.Pin != nil && !m.isPartial() {
		shared.keep(sight{m.system.Clone(), *m.by.Pin, time.Now()}, command == powerStatus)
	}

	if open {
		m.look, m.listsSince = shared.Look, shared.began
		m.Reader = m.reader()
	}
	return nil
}

// mayUse compares a reading again, because the node may have learned its machine since.
func (m *machine) mayUse(s sight) bool {
	tooOld := m.permit != nil && time.Since(s.read) > sightAge
	if s.system == nil || tooOld {
		return false
	}
	return m.cfg.Witness == nil || m.cfg.Witness.Expected(m.node).Admits(engine.IdentityOf(s.system))
}

// looking returns the machine for a reading of many resources, between which nothing is changed.
func (m *machine) looking() *machine {
	if m.look != nil {
		return m
	}
	l := *m
	l.look = look.New(maxCallBytes)
	l.Reader = l.reader()
	return &l
}

// lookReader reads ahead only if somebody waits, because that takes a second connection.
func (m *machine) lookReader() resource.Reader {
	ctx, client, caller := m.ctx, m.client, m.by
	caller.Pin = nil // it belongs to the call's goroutine
	by := func(budget *int) engine.Caller {
		charged := caller
		charged.Budget = budget
		return charged
	}
	lists := lists{client, m.listsSince, m.system.Text("PowerState")}
	source := look.Source{
		Context: ctx, Root: m.Root, System: m.system.Link(), Repeat: m.whileBusy,
		AllPages: func(path string, budget *int) (object, error) { return lists.read(ctx, by(budget), path) },
		Get: func(path string, budget *int) (object, error) {
			if path == m.Root {
				return client.Root(ctx, by(budget))
			}
			return client.Get(ctx, by(budget), path)
		},
		IsFinal: func(err error) bool {
			refused := resource.Status(err) != 0 || errors.Is(err, engine.ErrExpandHangs)
			return refused && triesOf(engine.Request{Method: http.MethodGet}, err) == 1
		},
	}
	if m.by.Request == nil || m.cfg.Intercept != nil { // a check of a BMC sends one request at a time
		return m.look.Reader(source, nil)
	}
	return m.look.Reader(source, m.scouts)
}

// lists reads collections, and takes those of systems and chassis from memory.
type lists struct {
	client *engine.Client
	since  time.Time // older ones are read again
	power  string    // GPU machines show most of their chassis only while they are on
}

func (l lists) read(ctx context.Context, by engine.Caller, collection string) (object, error) {
	key := collection
	switch path.Base(collection) {
	case "Systems":
	case "Chassis":
		key += " " + l.power
	default:
		return l.client.Collection(ctx, by, collection)
	}

	var members []any
	for _, member := range l.client.Recall(key, l.since) {
		members = append(members, map[string]any{"@odata.id": member})
	}
	if members != nil {
		return object{"Members": members}, nil
	}
	all, err := l.client.Collection(ctx, by, collection)
	l.client.Remember(key, all.Links("Members"))
	return all, err
}
