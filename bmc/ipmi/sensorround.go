// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"errors"
	"time"

	sensorcmd "github.com/bougou/go-ipmi/pkg/command/sensor"
	"github.com/bougou/go-ipmi/pkg/types"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
)

// habits lists a BMC's unreadable sensors by index. Zero = the BMC was always busy for the sensor, as some are for empty sockets;
// otherwise the time of its last timeout.
type habits map[int]time.Time

// avoidFor is how long a sensor is skipped after a timeout: each attempt blocks the BMC for seconds.
const avoidFor = time.Hour

// habits returns the habits of the last round.
func (m *repositories) habits(k engine.BMC) habits {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.by[k].habits
}

func (m *repositories) learn(k engine.BMC, h habits) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if r, ok := m.by[k]; ok {
		r.habits = h
		m.by[k] = r
	}
}

// readSensors reads each sensor. A refused sensor gets a reason instead of a reading. Sensors that return "busy" are retried
// together after one pause, so many cost no more time than one; rest returns false when no time is left. It stops at the first
// error that is not specific to a sensor.
func readSensors(all []sensor, ask asker, rest func() bool, before habits) ([]bmc.Sensor, habits, error) {
	out, learnt := make([]bmc.Sensor, len(all)), habits{}
	left := make([]int, len(all))
	for i := range left {
		left[i] = i
	}
	for try := 1; len(left) > 0; try++ {
		var again []int
		for _, i := range left {
			delete(learnt, i)
			if at := before[i]; time.Since(at) < avoidFor {
				out[i], learnt[i] = all[i].unread(errAvoided), at
				continue
			}
			x, err := readSensor(&all[i], ask)
			var code rmcp.Completion
			switch {
			case err != nil && !isRecordError(err):
				return nil, nil, err
			case engine.Silent(err):
				learnt[i] = time.Now()
			case errors.As(err, &code) && code.Busy():
				learnt[i] = time.Time{}
				if _, always := before[i]; !always {
					again = append(again, i)
				}
			}
			out[i] = x
		}
		if left = again; len(left) == 0 || try == engine.MostBusy || !rest() {
			break
		}
	}
	return out, learnt, nil
}

var (
	errBridged = errors.New("it is behind another controller, which is not asked")
	errAvoided = errors.New("the BMC gave no answer; it is asked again after an hour")
)

// unread is a sensor without a reading, with the reason.
func (s *sensor) unread(why error) bmc.Sensor {
	x := s.read(nil)
	x.Reason = plainly(why)
	return x
}

// readSensor reads one sensor. One that is behind another controller has no reading: that may be another machine's. The error is
// the reason, which is also stored in the sensor.
func readSensor(s *sensor, ask asker) (bmc.Sensor, error) {
	if s.owner != rmcp.BMCAddress || s.channel != 0 {
		return s.unread(errBridged), nil
	}
	onLUN := asker(func(q rmcp.Request) ([]byte, error) {
		q.NetFn = rmcp.OnLUN(q.NetFn, s.lun)
		return ask(q)
	})
	d, err := onLUN(encode(&sensorcmd.GetSensorReadingRequest{SensorNumber: s.number}))
	if err != nil {
		return s.unread(err), err
	}
	var res sensorcmd.GetSensorReadingResponse
	if s.analog() && s.nonLinear() && unpack(types.CommandGetSensorReading, d, &res) == nil {
		var f sensorcmd.GetSensorReadingFactorsResponse
		if err := onLUN.call(&sensorcmd.GetSensorReadingFactorsRequest{SensorNumber: s.number, Reading: res.Reading}, &f); err != nil {
			return s.unread(err), err
		}
		s.ReadingFactors = f.ReadingFactors
	}
	return s.read(d), nil
}
