// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"errors"
	"strings"
	"testing"
	"time"

	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
)

// TestManySensorsThatAreBusy: where nothing is fitted some BMCs are "busy", for dozens of sensors. They share two pauses the first
// time, and none from then on, until one of them has a reading.
func TestManySensorsThatAreBusy(t *testing.T) {
	const sensors = 40
	all := make([]sensor, sensors)
	for i := range all {
		all[i] = sensor{name: "DIMM", owner: rmcp.BMCAddress, number: byte(i), reading: eventThreshold}
	}
	fitted, asked, rests := 1, 0, 0
	var before habits
	for _, x := range []struct{ fitted, asked, rests int }{
		{1, sensors + 2*(sensors-1), 2}, {1, sensors, 0}, {2, sensors, 0}, {1, sensors + 2, 2}, {1, sensors, 0},
	} {
		fitted, asked, rests = x.fitted, 0, 0
		got, learnt, err := readSensors(all, func(q rmcp.Request) ([]byte, error) {
			if asked++; int(q.Data[0]) >= fitted {
				return nil, rmcp.CodeError(0xc0)
			}
			return []byte{7, 0xc0, 0xc0}, nil
		}, func() bool { rests++; return true }, before)
		if err != nil || asked != x.asked || rests != x.rests {
			t.Errorf("%d fitted: %d commands and %d rests, %v: wanted %d and %d", x.fitted, asked, rests, err, x.asked, x.rests)
		}
		for i, s := range got {
			if s.Known != (i < fitted) || !s.Known && s.Reason != "node busy (0xc0)" {
				t.Errorf("%d fitted: sensor %d is read: %v, because %q", x.fitted, i, s.Known, s.Reason)
			}
		}
		before = learnt
	}
}

// TestASensorThatIsBusyForAMoment has a reading after a pause.
func TestASensorThatIsBusyForAMoment(t *testing.T) {
	busy := true
	got, learnt, err := readSensors([]sensor{{owner: rmcp.BMCAddress, reading: eventThreshold}}, func(rmcp.Request) ([]byte, error) {
		if busy {
			return nil, rmcp.CodeError(0xd2)
		}
		return []byte{7, 0xc0, 0xc0}, nil
	}, func() bool { busy = false; return true }, nil)
	if err != nil || !got[0].Known || len(learnt) != 0 {
		t.Errorf("read %+v, %v, learnt %v: wanted a reading", got, err, learnt)
	}
}

// TestSilentSensorsAreAvoided: a sensor that timed out is skipped for an hour.
func TestSilentSensorsAreAvoided(t *testing.T) {
	all := []sensor{{number: 0, owner: rmcp.BMCAddress, reading: eventThreshold}, {number: 1, owner: rmcp.BMCAddress, reading: eventThreshold}}
	var before habits
	for _, asks := range []int{2, 1, 2} {
		asked := 0
		got, learnt, err := readSensors(all, func(q rmcp.Request) ([]byte, error) {
			if asked++; q.Data[0] == 0 {
				return nil, engine.Unheard{Err: errors.New("no answer")}
			}
			return []byte{7, 0xc0, 0xc0}, nil
		}, nil, before)
		if err != nil || got[0].Known || !strings.Contains(got[0].Reason, "gives no answer") && !strings.Contains(got[0].Reason, "gave no answer") || !got[1].Known || asked != asks {
			t.Errorf("read %+v, %v with %d commands: wanted the second one, with %d", got, err, asked, asks)
		}
		if before = learnt; asks == 1 { // an hour later
			before[0] = before[0].Add(-2 * time.Hour)
		}
	}
}
