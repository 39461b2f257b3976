// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

func (r *rig) faults() (all []string) {
	for _, f := range must(r.Examine(r.t.Context(), r.n)).Faults {
		all = append(all, strings.Join([]string{f.Cause(), f.Severity, f.Place, f.Serial}, "|"))
	}
	slices.Sort(all)
	return all
}

type signsSink struct {
	sink
	signs health.Signs
}

func (s *signsSink) SignsPolled(signs health.Signs) { s.signs = signs }

func (r *rig) signs() health.Signs {
	s, h := &signsSink{sink: make(sink, 1)}, r.handle()
	defer h.Close()
	h.Poll(s)
	<-s.sink
	return s.signs
}

func TestBrokenPartsAreNamed(t *testing.T) {
	r := newRig(t, "dell")
	r.host.SetPower(true)
	assert.Empty(t, r.faults())
	assert.Equal(t, health.Heard, r.signs())
	r.host.Break("", sim.LostSupply, sim.StoppedFan, sim.HotInlet, sim.OpenChassis)
	assert.Equal(t, health.Heard|health.ReportsCritical, r.signs())
	assert.Equal(t, []string{
		"Chassis: open|warning||", "Fan: failed|critical|Fan 1|", "Power supply 2: input lost|critical|PSU 2|PT000000", "Temperature: too high|warning|Inlet Temp|",
	}, r.faults())
	r.host.SetPower(false)
	assert.True(t, must(r.Examine(t.Context(), r.n)).Partial, "a machine that is off shows less")
}

func TestTheCauseOfASystemsHealthIsFound(t *testing.T) {
	const system = `{"PowerState":"On","Status":{"Health":"OK","HealthRollup":"Critical"},"Storage":</Storage>,"Memory":</Memory>,
		"Links":{"Chassis":[</c>],"ManagedBy":[</m>]},"Actions":{"#ComputerSystem.Reset":{"target":"/reset"}}}`
	const emptyBay = `{"PowerSupplies":[{"MemberId":"5","Status":{"State":"Absent","Health":"Warning"}}]}`
	for want, changes := range map[string]map[string]any{
		"Disk: failure predicted|critical|Box 1:Bay 3|S9": {
			"/st": `{"Drives":[</d>],"StorageControllers":[{"SerialNumber":"S9","Status":{"Health":"Critical"}}]}`,
			"/d":  `{"SerialNumber":"S9","FailurePredicted":true,"Status":{"Health":"Critical"},"PhysicalLocation":{"PartLocation":{"ServiceLabel":"Box 1:Bay 3"}}}`,
		},
		"Memory: failed|critical|DIMM B4|": {"/Memory": `{"Members":[</b4>]}`, "/b4": `{"DeviceLocator":"DIMM B4","Status":{"Health":"Critical"}}`},
		"Chassis: open|critical||": {
			"/c": `{"Id":"c","PhysicalSecurity":{"IntrusionSensor":"HardwareIntrusion"}}`, "/m": `{"LogServices":</logs>}`, "/logs": `{"Members":[</logs/FaultList>]}`,
			"/logs/FaultList": `{"Entries":</faults>}`, "/faults": `{"Members":[{"Id":"f","Severity":"Critical","Message":"The chassis is open."}]}`,
		},
		"Liquid cooling: leak|critical|Cold plate|": {
			"/c": `{"Id":"c","ThermalSubsystem":</t>}`, "/t": `{"LeakDetection":</l>}`, "/l": `{"LeakDetectors":</ds>}`, "/ds": `{"Members":[</d0>]}`,
			"/d0": `{"Name":"Cold plate","DetectorState":"Critical","Status":{"Health":"Critical"}}`,
		},
		"Power supply: redundancy lost|critical|Supplies|": {"/p": `{"Redundancy":[{"Name":"Supplies","Status":{"Health":"Critical"}}]}`},
		"": {},
	} {
		tree := smallTree(map[string]any{"/s": system, "/c": `{"Id":"c","Power":</p>}`, "/p": emptyBay})
		for path, resource := range changes {
			tree[path] = resource
		}
		r, _ := treeRig(t, tree)
		assert.Equal(t, want, strings.Join(r.faults(), "\n"))
		assert.Equal(t, health.Heard|health.ReportsCritical, r.signs())
		assert.Equal(t, node.HealthCritical, must(r.Sensors(t.Context(), r.n)).Health(time.Time{}).State)
	}
}

func TestTheEventLogIsReadFromItsPosition(t *testing.T) {
	eachVendor(t, func(t *testing.T, vendor string, r *rig) {
		var at health.Position
		news := func() (out string) {
			n := must(r.News(t.Context(), r.n, at))
			for _, e := range n.Entries {
				out += fmt.Sprint(e.Kind, " lasting=", e.Lasting, " over=", e.Over, " ", e.Place, ";")
			}
			if at = n.Position; n.Cleared {
				out += "cleared"
			}
			return out
		}
		r.host.Break("", sim.BadMemory, sim.HotInlet, sim.OpenChassis)
		assert.Empty(t, news(), "history")
		before := r.bmc.Stats().Requests
		if assert.Empty(t, news()); vendor == "dell" || vendor == "hpe" || vendor == "lenovo" {
			assert.Equal(t, 2, r.bmc.Stats().Requests-before, "the system, and one page")
		}
		r.host.Break("", sim.BadMemory, sim.LostSupply, sim.OpenChassis)
		assert.Equal(t, "Temperature lasting=false over=true ;Power supply lasting=false over=false ;", news())

		events := must(r.Events(t.Context(), r.n, 2)).All
		assert.Equal(t, []any{2, "5", "critical", "Power supply 2 has lost its input."}, []any{len(events), events[1].Name, events[1].Severity, events[1].Text})
		ok(t, r.ClearEvents(t.Context(), r.n, permit))
		r.host.LogEvent(2, [13]byte{0: 1, 7: 0x0c, 3, 0x6f, 1}) // the clock has been lost too
		assert.Equal(t, "Memory lasting=true over=false DIMM A5;cleared", news())
	})
}

func TestAClearingThatIsDroppedIsAnError(t *testing.T) {
	t.Parallel()
	r := faulty(t, "hpe", simredfish.DropsChanges, impatient)
	r.host.Break("", sim.StoppedFan)
	says(t, r.ClearEvents(t.Context(), r.n, permit), "not in force")
}

func TestIdentify(t *testing.T) {
	eachVendor(t, func(t *testing.T, vendor string, r *rig) {
		if vendor == "dell" {
			r.bmc.SetFault(simredfish.RestingLight)
		}
		for _, span := range []time.Duration{-1, 0} {
			ok(t, r.Identify(t.Context(), r.n, span, permit))
			equal(t, "light", r.host.Light(), span != 0)
		}
		says(t, r.Identify(t.Context(), r.n, time.Minute, permit), "cannot switch its light off by itself")
	})
}

func TestASystemsGoodStatusDoesNotSpeakForPartsThatFail(t *testing.T) {
	const system = `{"PowerState":"On","Status":{"Health":"OK"},"Links":{"Chassis":[</c>]},"Actions":{"#ComputerSystem.Reset":{"target":"/reset"}}}`
	for chassis, want := range map[any]health.Coverage{`{"Id":"c"}`: health.Checked, 403: health.Unreadable} {
		r, _ := treeRig(t, smallTree(map[string]any{"/s": system, "/c": chassis}))
		record, _ := health.Record{}.After(health.Look{Findings: new(must(r.Examine(t.Context(), r.n)))}, health.Sightings{}, 0)
		assert.Equal(t, want, record.Coverage)
	}
}
