// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// The summary of the last reading goes by the names of the states. It must not call anything broken that the health checks pass over.
func TestEveryBrokenStateIsAFault(t *testing.T) {
	judged := map[string]bool{}
	for _, c := range standardCodes() {
		v := judge(c)
		name := strings.TrimSpace(stateName(c.sensorType, c.eventType, c.offset))
		judged[name] = judged[name] || v.severity != "" && !v.onlyEvent
		assert.False(t, v.severity != "" && v.condition == "", c)
	}
	for _, state := range node.BrokenStates() {
		assert.True(t, judged[state], state)
	}
}

type signsSink struct {
	signs health.Signs
	done  chan error
}

func (s *signsSink) SignsPolled(signs health.Signs)           { s.signs = signs }
func (s *signsSink) PowerPolled(_ node.PowerState, err error) { s.done <- err }

func TestBrokenPartsAreNamed(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f, e := fleet(t, nil), started(t, patient())
		n := at(f.Addr(0))
		h := prepare(t, e, n)
		look := func(defects ...sim.Defect) (signs health.Signs, faults []string) {
			f.BMC(0).Break("", defects...)
			s := &signsSink{done: make(chan error, 1)}
			h.Poll(s)
			require.NoError(t, <-s.done)
			found, err := e.Driver().Examiner.Examine(t.Context(), n)
			require.NoError(t, err)
			for _, f := range found.Faults {
				faults = append(faults, f.Cause()+"|"+f.Severity+"|"+f.Place)
			}
			return s.signs, faults
		}
		signs, faults := look()
		assert.Equal(t, health.Heard, signs)
		assert.Empty(t, faults)
		signs, faults = look(sim.LostSupply, sim.StoppedFan, sim.HotInlet, sim.OpenChassis)
		assert.Equal(t, health.Heard|health.CoolingFault|health.Intrusion, signs)
		assert.Equal(t, []string{
			"Temperature: too high|warning|Inlet Temp", "Fan: too slow|critical|Fan1B", "Power supply 2: input lost|critical|", "Chassis: open|warning|Intrusion",
		}, faults)
	})
}

// newsReader keeps a position, and describes what follows it.
type newsReader struct {
	t  *testing.T
	e  *Client
	n  *node.Node
	at health.Position
}

func (r *newsReader) next() (out []string) {
	news, err := r.e.Driver().Examiner.News(r.t.Context(), r.n, r.at)
	require.NoError(r.t, err)
	for _, e := range news.Entries {
		out = append(out, fmt.Sprint(e.Kind, " lasting=", e.Lasting, " over=", e.Over))
	}
	if r.at = news.Position; news.Cleared {
		out = append(out, "cleared")
	}
	return out
}

func TestTheEventLogIsReadFromItsPosition(t *testing.T) {
	for _, fault := range []sim.Fault{"", sim.RingLog, sim.ZeroEvent} {
		onFakeClock(t, func(t *testing.T) {
			f := fleet(t, nil)
			b, r := f.BMC(0), &newsReader{t: t, e: started(t, patient()), n: at(f.Addr(0))}
			require.NoError(t, b.SetFault(fault))
			for range 20 {
				b.LogEvent(systemKind, [13]byte{7: 0x0c, 3, 0x6f, 1})
			}
			assert.Empty(t, slices.Concat(r.next(), r.next()), "history")
			b.Break("", sim.BadMemory, sim.LostSupply)
			b.LogEvent(systemKind, [13]byte{7: 0x1f, 1, 0x6f, 1}) // a boot
			b.Break("", sim.BadMemory)
			assert.Equal(t, []string{"Memory lasting=true over=false", "Power supply lasting=false over=false", "Power supply lasting=false over=true"}, r.next(), fault)
			if fault == "" {
				assert.Equal(t, 8, count(b, "get sel entry"), "no old entry is read")
			}
			b.ClearEvents()
			b.LogEvent(systemKind, [13]byte{0: 1, 7: 0x13, 9, 0x6f, 0x0a}) // the clock has been lost too
			assert.Equal(t, []string{"PCIe device lasting=true over=false", "cleared"}, r.next(), fault)
		})
	}
}
