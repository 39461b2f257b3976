// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"ferrite/actors/internal/operation"
	"ferrite/bmc"
	"ferrite/node"
)

// maxSensorReads is how many machines are read on behalf of requests at once; more wait.
const maxSensorReads = 64

// longestRead bounds one such reading, the wait for its turn included. It has thousands of requests, each with retries of its own.
const longestRead = 15 * time.Minute

var errLongRead = fmt.Errorf("the reading has not ended within %s", longestRead)

// sensorRead is one reading of a machine's sensors or event log. Identical requests share it while it runs.
type sensorRead struct {
	done  chan struct{}
	value any
	err   error
}

// sensorReads are the readings under way.
type sensorReads struct {
	all  sync.Map // by node and message
	once sync.Once
	room chan struct{} // one token each
}

// enter waits for a slot and returns the func that frees it; nil = ctx has ended.
func (s *sensorReads) enter(ctx context.Context) func() {
	s.once.Do(func() { s.room = make(chan struct{}, maxSensorReads) })
	select {
	case s.room <- struct{}{}:
		return func() { <-s.room }
	case <-ctx.Done():
		return nil
	}
}

// readsSensors reports whether a message reads sensors, the event log, virtual media or indicators. That needs no lock and no actor: it changes nothing.
func readsSensors(m node.Msg) bool {
	switch m.(type) {
	case node.GetSensors, node.GetEvents, node.GetMedia, node.GetIndicators:
		return true
	default:
		return false
	}
}

// readSensors answers these messages. The key has the revision, so that a read after a change never joins a read from before it.
func (f *Fleet) readSensors(ctx context.Context, n *node.Node, meta node.Meta, m node.Msg) (any, error) {
	key := fmt.Sprintf("%s %d %T%v", n.UUID, n.Rev, m, m)
	mine := &sensorRead{done: make(chan struct{})}
	other, busy := f.sensorReads.all.LoadOrStore(key, mine)
	l, _ := other.(*sensorRead)
	if !busy {
		if !f.begin() {
			f.sensorReads.all.Delete(key)
			mine.err = f.drains(m, n.UUID)
			close(mine.done)
			return nil, mine.err
		}
		go func() {
			defer f.running.Done()
			mine.value, mine.err = f.readFromBMC(asked(f.ctx, meta), n, m)
			f.sensorReads.all.Delete(key)
			close(mine.done)
		}()
		l = mine
	}
	select {
	case <-l.done:
		return l.value, l.err
	case <-ctx.Done():
		return nil, &node.Error{Op: m.MsgName(), Node: n.UUID, Kind: node.Unavailable, Text: "the BMC did not tell all in time: try again, or ask with a longer timeout"}
	}
}

// asked marks ctx so that a user's request tries the BMC even after a recent login refusal. Background readings wait.
func asked(ctx context.Context, meta node.Meta) context.Context {
	if meta.RequestID == "" {
		return ctx
	}
	return bmc.Insist(ctx)
}

// readFromBMC reads from the BMC; a panic of our own code becomes an error.
func (f *Fleet) readFromBMC(ctx context.Context, n *node.Node, m node.Msg) (value any, err error) {
	op := m.MsgName()
	defer func() {
		if p := recover(); p != nil {
			f.cfg.Logger.Error("a look at a machine failed in our own code", "node", n.UUID, "op", op, "panic", p, "stack", string(debug.Stack()))
			err = fmt.Errorf("internal error: %v", p)
		}
		var r *node.Error
		if err != nil && !errors.As(err, &r) {
			err = &node.Error{Op: op, Node: n.UUID, Kind: node.Internal, Text: err.Error()}
		}
	}()
	ctx, cancel := context.WithTimeoutCause(ctx, longestRead, errLongRead)
	defer cancel()
	leave := f.sensorReads.enter(ctx)
	if leave == nil && f.ctx.Err() == nil {
		return nil, errLongRead
	} else if leave == nil {
		return nil, f.drains(m, n.UUID)
	}
	defer leave()
	if err := f.live.Load().Policy.Refuses(op, n, "management"); err != nil {
		return nil, err
	}
	d := f.driver(n, "management")
	unsupported := operation.Unsupported(op, n, map[bool]string{true: "get_sensors_data", false: "an event log"}[op == "GetSensors"])
	if d == nil {
		return nil, unsupported
	}
	if d.Validate != nil {
		if err := d.Validate.ValidateManagement(n); err != nil {
			return nil, err
		}
	}
	switch m := m.(type) {
	case node.GetMedia:
		if d.Media == nil {
			return nil, operation.Unsupported("", n, "virtual media")
		}
		all, err := d.Media.MediaSlots(ctx, n)
		return node.MediaSlots{All: all}, err
	case node.GetIndicators:
		if d.Indicators == nil {
			return nil, operation.Unsupported("", n, "indicators")
		}
		all, err := d.Indicators.Indicators(ctx, n)
		return node.Indicators{All: all}, err
	case node.GetEvents:
		if d.Events == nil {
			return nil, unsupported
		}
		return d.Events.Events(ctx, n, m.Limit)
	default:
		if d.Sensors == nil {
			return nil, unsupported
		}
		all, err := d.Sensors.Sensors(ctx, n)
		if err == nil {
			f.sweep.NoteSensors(n.UUID, all.All)
		}
		return all, err
	}
}
