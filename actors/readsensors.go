// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"fmt"
	"time"

	"ferrite/actors/internal/operation"
	"ferrite/bmc"
	"ferrite/internal/errcode"
	"ferrite/node"
)

// maxSensorReads is how many machines are read on behalf of requests at once; more wait. It leaves room beside one command.
const maxSensorReads = 1024

// longestRead bounds one such reading, the wait for its turn included. It has thousands of requests, each with retries of its own.
const longestRead = 15 * time.Minute

// answerEarly is how long before its deadline a request is told to ask again. A conductor that has forwarded it waits no longer.
const answerEarly = 5 * time.Second

var errLongRead = fmt.Errorf("the reading has not ended within %s", longestRead)

// readsSensors reports whether a message reads sensors, the event log, virtual media, indicators or tasks. That needs no lock and no
// actor: it changes nothing.
func readsSensors(m node.Msg) bool {
	switch m.(type) {
	case node.GetSensors, node.GetEvents, node.GetMedia, node.GetIndicators, node.GetFirmwareWrite:
		return true
	default:
		return false
	}
}

// readSensors answers these messages. Identical requests share a reading while it runs. The key has the revision, so that a read after
// a change never joins a read from before it.
func (f *Fleet) readSensors(ctx context.Context, n *node.Node, meta node.Meta, m node.Msg) (any, error) {
	if err := mayRead(n, m); err != nil {
		return nil, err
	}
	result := f.reads.DoChan(fmt.Sprintf("%s %d %T%v", n.UUID, n.Rev, m, m), func() (value any, err error) {
		if !f.running.begin() {
			return nil, errDraining(m, n.UUID)
		}
		defer f.running.end()
		defer func() { err = asNodeError(err, m, n.UUID) }()
		defer f.catch(&err, "a look at a machine failed in our own code", "node", n.UUID, "op", m.MsgName())
		value, err = f.readFromBMC(asked(f.ctx, meta), n, m)
		f.countRefusal(n, bmc.RefusalIn(err))
		return value, err
	})
	if end, limited := ctx.Deadline(); limited && meta.RequestID != "" {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, end.Add(-min(time.Until(end)/10, answerEarly)))
		defer cancel()
	}
	select {
	case r := <-result:
		return r.Val, r.Err
	case <-ctx.Done():
		return nil, node.Refuse(m.MsgName(), n, node.Unavailable, "the BMC is still being read: repeat the request at once").WithCode(errcode.ReadingPending)
	}
}

// asNodeError turns a driver's error into an internal one, unless it is a *node.Error.
func asNodeError(err error, m node.Msg, uuid string) error {
	if _, ok := errors.AsType[*node.Error](err); ok || err == nil {
		return err
	}
	return &node.Error{Op: m.MsgName(), Node: uuid, Kind: node.Internal, Text: err.Error()}
}

// asked marks ctx so that a user's request tries the BMC even after a recent login refusal. Background readings wait.
func asked(ctx context.Context, meta node.Meta) context.Context {
	if meta.RequestID == "" {
		return ctx
	}
	return bmc.Insist(ctx)
}

// readFromBMC reads from the BMC.
func (f *Fleet) readFromBMC(ctx context.Context, n *node.Node, m node.Msg) (any, error) {
	op := m.MsgName()
	ctx, cancel := context.WithTimeoutCause(ctx, longestRead, errLongRead)
	defer cancel()
	slots := f.readSlots
	switch m.(type) {
	case node.GetFirmwareWrite, lookBeforeStart:
		slots = f.lookSlots
	}
	select {
	case slots <- struct{}{}:
		defer func() { <-slots }()
	case <-ctx.Done():
		if f.ctx.Err() != nil {
			return nil, errDraining(m, n.UUID)
		}
		return nil, errLongRead
	}
	if q, ok := m.(node.RefreshHardware); ok {
		return f.readHardware(ctx, n, q)
	}
	if slots == f.lookSlots {
		return f.findWrite(ctx, n, m), nil
	}
	if err := f.live.Load().Policy.Refuses(op, n, "management"); err != nil {
		return nil, err
	}
	d := f.driver(n, "management")
	unsupported := operation.Unsupported(op, n, map[bool]string{true: "get_sensors_data", false: "an event log"}[op == "GetSensors"])
	if d == nil {
		return nil, unsupported
	}
	if d.Validate != nil {
		if err := d.Validate(n); err != nil {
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
			f.sweep.NoteSensors(n.UUID, all)
		}
		return all, err
	}
}
