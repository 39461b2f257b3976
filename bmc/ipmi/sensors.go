// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"
	"unique"

	sensorcmd "github.com/bougou/go-ipmi/pkg/command/sensor"
	"github.com/bougou/go-ipmi/pkg/types"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

// repositories caches the BMCs' sensor records, so that a round fetches only readings. Machines with identical records share them.
type repositories struct {
	mu          sync.Mutex // guards below
	by          map[engine.BMC]remembered
	interrupted map[engine.BMC]*sdrProgress
	cap         int // size at which old entries are evicted
}

type remembered struct {
	place sdrSource
	repository
	shared  unique.Handle[string] // of the image: equal ones are kept once
	settled bool                  // the same records were missing last time
	habits  habits
	read    time.Time
	used    time.Time
}

const (
	rememberFor  = 6 * time.Hour   // then it is read again, whatever its stamp says
	rememberPart = 5 * time.Minute // the same when some of it could not be read, for the first time
	forgetAfter  = time.Hour       // not used for so long: the node is gone, or sensors are not collected any more
)

// fresh reports whether the cached records are still valid.
func (r remembered) fresh() bool {
	if len(r.missing) > 0 && !r.settled {
		return time.Since(r.read) < rememberPart
	}
	return time.Since(r.read) < rememberFor
}

func (m *repositories) get(k engine.BMC) (remembered, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r, ok := m.by[k]
	if ok {
		r.used = time.Now()
		m.by[k] = r
	}
	return r, ok
}

func (m *repositories) put(k engine.BMC, r remembered) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.by == nil {
		m.by, m.cap = map[engine.BMC]remembered{}, 1024
	}
	if len(m.by) >= m.cap {
		for k, r := range m.by {
			if time.Since(r.used) > forgetAfter {
				delete(m.by, k)
			}
		}
		m.cap = max(1024, 2*len(m.by))
	}
	r.used = r.read
	m.by[k] = r
}

// spareBusy is the "busy" retry budget of a whole round, so that a BMC that is always busy is reported soon.
const spareBusy = 8

// asking returns an asker that sends background commands to a node's BMC, one at a time. spare is the "busy" retry budget that all
// its commands share.
func (d driver) asking(ctx context.Context, n *node.Node, name string, spare int) (asker, engine.BMC, error) {
	k, err := d.key(ctx, n, name)
	if err != nil {
		return nil, engine.BMC{}, err
	}
	ask := func(q rmcp.Request) ([]byte, error) {
		data, err := d.do(ctx, n, name, k, &engine.Call{Slow: true, Look: true, Known: n.Refused, By: bmc.Insists(ctx), Spare: &spare, Request: q, Patient: reserves(q)})
		if rmcp.RefusedWith(err, rmcp.CodeReservation) { // one of the concurrent readers must make progress
			ctxtime.Sleep(ctx, rand.N(d.e.cfg.BusyDelay+1))
		}
		return data, err
	}
	if k.Route.Bridged() {
		return stillThere(ask), k, nil
	}
	return ask, k, nil
}

// Sensors reads all sensors: their records when they have changed, then one reading each.
func (d driver) Sensors(ctx context.Context, n *node.Node) (node.Sensors, error) {
	_, readings, err := d.readAllSensors(ctx, n)
	return readings, err
}

// readAllSensors returns the records and their readings, in the same order.
func (d driver) readAllSensors(ctx context.Context, n *node.Node) ([]sensor, node.Sensors, error) {
	ask, k, err := d.asking(ctx, n, "sdr", spareBusy)
	if err != nil {
		return nil, node.Sensors{}, err
	}
	r, err := d.repository(k, ask, chunkFor(n, firstChunk))
	if err != nil {
		return nil, node.Sensors{}, err
	}
	once, _, err := d.asking(ctx, n, "sdr", 0)
	if err != nil {
		return nil, node.Sensors{}, err
	}
	known, bad := r.sensors()
	quirks, _ := nodeQuirks(n, d.e.quirks) // asking has checked them
	for i := range known {
		known[i].known(quirks)
		known[i].onBlade(k.Route)
	}
	all, learnt, err := readSensors(known, once, func() bool { return ctxtime.Sleep(ctx, d.e.cfg.BusyDelay) }, d.e.sensors.habits(k))
	if err != nil {
		return nil, node.Sensors{}, err
	}
	d.e.sensors.learn(k, learnt)
	return known, node.Sensors{All: all, Missing: few(slices.Concat(r.missing, bad))}, nil
}

// repository returns the BMC's sensor records, from the cache if they are unchanged.
func (d driver) repository(k engine.BMC, ask asker, chunk int) (repository, error) {
	known, ok := d.e.sensors.get(k)
	place, stamp, err := sdrPlace(ask)
	if err != nil {
		return repository{}, asBMCError(k, "sdr", err)
	}
	if ok && known.place == place && known.stamp == stamp && known.fresh() {
		return known.repository, nil
	}
	walk := d.e.sensors.resume(k, stamp)
	r, err := readRepository(place, stamp, chunk, walk.remembering(ask))
	if err != nil {
		if !isRecordError(err) { // otherwise the answers themselves were bad
			d.e.sensors.interrupt(k, walk)
		}
		return repository{}, asBMCError(k, "sdr", err)
	}
	shared := unique.Make(r.image)
	r.image = shared.Value()
	d.e.sensors.put(k, remembered{place: place, repository: r, shared: shared, settled: ok && slices.Equal(known.missing, r.missing), read: time.Now()})
	return r, nil
}

// asBMCError names the BMC and the command in an error of a walk through its records.
func asBMCError(k engine.BMC, command string, err error) error {
	if b := (*bmc.Error)(nil); errors.As(err, &b) {
		return err
	}
	return &bmc.Error{By: engine.Protocol, Command: command, Address: k.Addr.String(), Err: err}
}

// answered reports whether an error is the BMC's response about this one sensor.
func answered(err error) bool {
	var c rmcp.Completion
	return errors.As(err, &c)
}

// read makes a sensor of its record and the answer to Get Sensor Reading; nil = there was none.
func (s *sensor) read(d []byte) bmc.Sensor {
	out := bmc.Sensor{
		ID: fmt.Sprintf("%s (0x%x)", s.name, s.number), Name: s.name, Number: s.number, Type: sensorKind(s.kind),
		Entity: fmt.Sprintf("%d.%d (%s)", s.entity, s.inst, entityName(s.entity)),
	}
	text := "No Reading"
	var res sensorcmd.GetSensorReadingResponse
	var status [2]byte
	switch {
	case unpack(types.CommandGetSensorReading, d, &res) != nil:
		out.Reason = fmt.Sprintf("its reading has %s: wanted at least 2", prose.Count(len(d), "byte"))
	case res.SensorScanningDisabled && !s.awake:
		text, out.Reason = "Disabled", "it is switched off"
	default:
		status, out.Known = [2]byte{res.OptionalData1, res.OptionalData2}, !res.ReadingUnavailable
		if !out.Known {
			out.Reason = "the BMC has none at present"
		}
	}
	if s.analog() {
		out.Unit = unitText(s.units)
		if out.Known {
			out.Value = s.value(res.Reading)
		}
		if math.IsNaN(out.Value) || math.IsInf(out.Value, 0) { // a curve that has no value there
			out.Value, out.Known, out.Reason = 0, false, "its curve has no value for the reading"
		}
	}
	if out.Known {
		text = s.readingText(res.Reading, &out)
	}
	if s.reading == eventThreshold {
		s.measured(&out, text, status[0])
	} else {
		s.watched(&out, text, status)
	}
	return out
}

// readingText formats a reading as ipmitool does.
func (s *sensor) readingText(raw byte, out *bmc.Sensor) string {
	switch {
	case s.mixed:
		return strings.TrimSuffix(fmt.Sprintf("%.2f", out.Value), ".00") + " " + out.Unit
	case s.analog():
		return number(out.Value, true) + " (+/- " + number(finite(s.span(s.Tolerance, 2)), true) + ") " + out.Unit
	case s.reading != eventThreshold:
		return fmt.Sprintf("%xh", raw)
	case s.full:
		return fmt.Sprintf("0x%02X (+/- 0x%02X)", raw, s.Tolerance)
	default:
		return fmt.Sprintf("0x%02X", raw)
	}
}

// number formats a value with three decimals, or none if whole is set and it is an integer. Implausibly large values get a short
// form.
func number(v float64, whole bool) string {
	if math.Abs(v) >= 1e30 {
		return fmt.Sprintf("%.6g", v)
	}
	if whole && v == math.Trunc(v) && math.Abs(v) < 1<<31 {
		return fmt.Sprintf("%.0f", v)
	}
	return fmt.Sprintf("%.3f", v)
}

func finite(v float64) float64 {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return 0
	}
	return v
}
