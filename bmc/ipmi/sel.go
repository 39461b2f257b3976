// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/bougou/go-ipmi/pkg/command/storage"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

const (
	selEntry   = 16       // bytes of an entry
	maxEvents  = 16 << 10 // entries read of one log; the largest hold some 4000
	oemTimed   = 0xc0     // up to dfh: the maker's own, with a time
	oemUntimed = 0xe0     // and above: without
)

// Events reads the System Event Log from its beginning: entries say what comes next, not what came before.
func (d driver) Events(ctx context.Context, n *node.Node, limit int) (node.Events, error) {
	ask, k, err := d.asking(ctx, n, "sel list", spareBusy)
	if err != nil {
		return node.Events{}, err
	}
	entries, missing, err := readEvents(ask, limit)
	if err != nil {
		return node.Events{}, asBMCError(k, "sel list", err)
	}
	names := d.sensorNames(k)
	out := node.Events{All: make([]bmc.Event, 0, len(entries)), Missing: missing}
	for _, e := range entries {
		out.All = append(out.All, parseEvent(e, names))
	}
	return out, nil
}

// sensorNames returns the names of a BMC's sensors, if its records are in the cache.
func (d driver) sensorNames(k engine.BMC) sensorNames {
	names := sensorNames{byKey: map[sensorKey]string{}, blade: k.Route.Target.Address}
	if known, ok := d.e.sensors.get(k); ok {
		all, _ := known.sensors()
		for _, s := range all {
			s.onBlade(k.Route)
			names.byKey[s.key()] = s.name
		}
	}
	return names
}

// readEvents reads the newest entries, limit of them when that is above 0, and says what is missing. It terminates for any BMC
// response.
func readEvents(ask asker, limit int) (out [][selEntry]byte, missing []string, err error) {
	var info storage.GetSELInfoResponse
	switch err := ask.call(&storage.GetSELInfoRequest{}, &info); {
	case err != nil && !isRecordError(err): // After another error the BMC may have a log all the same.
		return nil, nil, err
	case err == nil && info.Entries == 0:
		return nil, nil, nil
	}
	way, known := newTrail("event", int(info.Entries), maxEvents), map[[selEntry]byte]bool{}
	keep := func(entry [selEntry]byte) {
		if known[entry] { // some have each event under two numbers
			return
		}
		way.found()
		known[entry] = true
		if limit > 0 && len(out) == limit {
			out = slices.Delete(out, 0, 1)
		}
		out = append(out, entry)
	}
	for id, more := uint16(0), true; more; {
		next, entry, err := readEvent(ask, id)
		switch {
		case id == 0 && rmcp.RefusedWith(err, 0xcb): // it was erased meanwhile
			return nil, nil, nil
		case err != nil && !isRecordError(err):
			return nil, nil, fmt.Errorf("event %04xh: %w", id, err)
		case err != nil:
			way.lose(id, err)
		default:
			keep(entry)
		}
		id, more = way.after(id, next)
	}
	if way.left() > 0 { // the newest event has a special id
		way.forget()
		if _, entry, err := readEvent(ask, lastRecord); err == nil {
			keep(entry)
		}
	}
	if way.got == 0 && way.cause != nil {
		return nil, nil, way.cause
	}
	return out, way.report(), nil
}

// readEvent reads one entry. next = 0 means that the BMC gave no next id: some do that occasionally, and need a retry.
func readEvent(ask asker, id uint16) (next uint16, entry [selEntry]byte, err error) {
	for range 2 {
		// A whole entry needs no reservation (IPMI v2.0, section 31.5).
		var res storage.GetSELEntryResponse
		if err := ask.call(&storage.GetSELEntryRequest{RecordID: id, ReadBytes: 0xff}, &res); err != nil {
			return next, entry, err
		}
		if next = res.NextRecordID; len(res.Data) < selEntry {
			return next, entry, fmt.Errorf("%w: it has %s: wanted %d", errMalformed, prose.Count(len(res.Data), "byte"), selEntry)
		}
		if entry = [selEntry]byte(res.Data); next != 0 {
			break
		}
	}
	return next, entry, nil
}

// How long the BMC may take to erase its log, how often it is asked, and how often a new event may come in between.
const (
	eraseTime  = 30 * time.Second
	eraseLook  = 200 * time.Millisecond
	eraseTries = 4
)

// ClearEvents reserves the log, so that an event which comes meanwhile is not lost unseen, has it erased and waits until
// that is done (IPMI v2.0, sections 31.4 and 31.9).
func (d driver) ClearEvents(ctx context.Context, n *node.Node, p bmc.Permit) error {
	return clearEvents(ctx, p, func(c *engine.Call) asker {
		c.Priv = rmcp.PrivOperator
		return func(q rmcp.Request) ([]byte, error) { return d.send(ctx, n, selClear, c, q) }
	})
}

const selClear = "sel clear"

func clearEvents(ctx context.Context, p bmc.Permit, ask func(*engine.Call) asker) error {
	for try := 1; ; try++ {
		var reserved storage.ReserveSELResponse
		switch err := ask(&engine.Call{}).call(&storage.ReserveSELRequest{}, &reserved); {
		case errors.Is(err, errMalformed):
			return &bmc.Error{By: engine.Protocol, Command: selClear, Err: err}
		case err != nil && !rmcp.RefusedWith(err, 0xc1): // A BMC without the command needs no reservation.
			return err
		}
		req := storage.ClearSELRequest{ReservationID: reserved.ReservationID}
		var state storage.ClearSELResponse
		err := ask(&engine.Call{Mutating: true, Once: true, Permit: p}).call(&req, &state)
		if rmcp.RefusedWith(err, rmcp.CodeReservation) && try < eraseTries { // an event came: nothing was erased
			continue
		}
		req.GetErasureStatusFlag = true
		for end := time.Now().Add(eraseTime); err == nil && state.ErasureProgressStatus&0xf == 0; {
			if !ctxtime.Sleep(ctx, eraseLook) {
				return &bmc.Error{By: engine.Protocol, Command: selClear, Unknown: true, Err: ctx.Err()}
			}
			if time.Now().After(end) {
				return &bmc.Error{By: engine.Protocol, Command: selClear, Unknown: true, Err: fmt.Errorf("it still erases its log after %s", eraseTime)}
			}
			if err = ask(&engine.Call{}).call(&req, &state); rmcp.RefusedWith(err, rmcp.CodeReservation) {
				return nil // it is in use again
			}
		}
		if errors.Is(err, errMalformed) { // The BMC has accepted the command and reports no progress.
			return nil
		}
		return err
	}
}

// parseEvent reads an entry (IPMI v2.0, section 32). names are the sensors that are known.
func parseEvent(b [selEntry]byte, names sensorNames) bmc.Event {
	e := bmc.Event{ID: binary.LittleEndian.Uint16(b[:]), Record: b[2]}
	if e.Record < oemUntimed {
		e.Time = eventTime(binary.LittleEndian.Uint32(b[3:]))
	}
	switch {
	case e.Record >= oemUntimed:
		e.Data = slices.Clone(b[3:])
		return e
	case e.Record >= oemTimed: // lower record types all have the format of a system event
		e.Data = slices.Clone(b[7:])
		return e
	}
	kind, reading := b[10], b[12]&0x7f
	e.Generator, e.Type, e.Deassert = binary.LittleEndian.Uint16(b[7:]), sensorKind(kind), b[12]&0x80 != 0
	e.Sensor = fmt.Sprintf("0x%x", b[11])
	if _, name := names.source(b); name != "" {
		e.Sensor = fmt.Sprintf("%s (0x%x)", name, b[11])
	}
	e.Text, e.Data = stateName(kind, reading, b[13]&0xf), slices.Clone(b[13:])
	return e
}

// eventTime is when an entry was made. All ones means unknown; up to 20000000h are seconds since the BMC started, before its clock
// was set (IPMI v2.0, section 37).
func eventTime(s uint32) time.Time {
	if s == 0xffffffff || s <= 0x20000000 {
		return time.Time{}
	}
	return time.Unix(int64(s), 0).UTC()
}
