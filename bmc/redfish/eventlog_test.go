// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/slow"
	"ferrite/node/inventory/health"
)

// checkup runs the readings of a health check, and keeps their record.
type checkup struct {
	*rig
	at     health.Position
	record health.Record
}

// newCheckup has read the machine once.
func newCheckup(r *rig) *checkup {
	c := &checkup{rig: r}
	assert.Empty(r.t, c.problems(), "history")
	return c
}

func faultyCheckup(t *testing.T, vendor string, fault simredfish.Fault) *checkup {
	r := newRig(t, vendor)
	r.host.Break("", sim.BadMemory, sim.HotInlet)
	r.host.Break("")
	ok(t, r.bmc.SetFault(fault))
	return newCheckup(r)
}

func (c *checkup) problems() string {
	news := must(c.News(c.t.Context(), c.n, c.at))
	look := health.Look{At: time.Now(), News: &news, LogGaps: &news.Gaps}
	if news.Alarming() || c.record.Has(health.FromParts) {
		look.Findings = new(must(c.Examine(c.t.Context(), c.n)))
	}
	c.at = news.Position
	c.record, _ = c.record.After(look, health.Sightings{}, 0)
	var all []string
	for _, p := range c.record.OpenProblems() {
		all = append(all, strings.TrimSpace(p.Cause()+"|"+p.Severity+" "+p.Place))
	}
	return strings.Join(all, ";")
}

const badMemory = "Memory: uncorrectable error|critical DIMM A5"

func TestAnErrorIsFoundInEveryFormOfLog(t *testing.T) {
	slow.Costly(t)
	t.Parallel()
	for _, row := range []struct {
		vendor   string
		fault    simredfish.Fault
		requests int // of an unchanged log, with the system
	}{
		{"lenovo", simredfish.LogByTime, 2},
		{"hpe", simredfish.LogInPlace, 2},
		{"lenovo", simredfish.LogLarge, 2},
		{"supermicro", simredfish.LogLarge, 2},
		{"lenovo", simredfish.LogPaged, 2},
		{"dell", simredfish.LogPaged, 2},
		{"supermicro", simredfish.LogUnrated, 2},
		{"dell", simredfish.LogUnlinked, 2},
		{"ami", "", 5}, // links need two, and so does the baseboard
	} {
		c := faultyCheckup(t, row.vendor, row.fault)
		before := c.bmc.Stats().Requests
		assert.Empty(t, c.problems(), row)
		assert.Equal(t, row.requests, c.bmc.Stats().Requests-before, row)
		c.host.LogEvent(2, [13]byte{0: 1, 7: 0x0c, 3, 0x6f, 1}) // in 1970
		assert.Equal(t, badMemory, c.problems(), row)
		assert.Less(t, len(c.record.Encode()), 1000, row)
		assert.NotEmpty(t, must(c.Events(t.Context(), c.n, 1)).All, row)
	}
}

func TestAnUpgradeMakesNoProblemOfOldEntriesWithoutASeverity(t *testing.T) {
	c := faultyCheckup(t, "supermicro", simredfish.LogUnrated)
	c.host.Break("", sim.BadMemory)
	c.at = must(c.News(t.Context(), c.n, health.Position{})).Position
	c.at.Seen = &health.EntrySet{} // as release 0.5.0 leaves it
	c.at.Inferred = false
	c.record.Log = c.at
	assert.Empty(t, c.problems())

	c.at = c.record.Log // another conductor takes over
	c.host.LogEvent(2, [13]byte{0: 1, 7: 0x0c, 3, 0x6f, 1})
	assert.Equal(t, badMemory, c.problems())
}

func TestAMarkEndsAProblem(t *testing.T) {
	c := faultyCheckup(t, "hpe", simredfish.LogInPlace)
	c.host.Break("", sim.BadMemory)
	require.Equal(t, badMemory, c.problems())
	c.host.LogEvent(2, [13]byte{7: 0x0c, 3, 0xef, 1})
	assert.Empty(t, c.problems())
}

func TestAPositionOfRelease040MissesNothing(t *testing.T) {
	c := faultyCheckup(t, "lenovo", "")
	c.at = health.Position{Known: true, Path: c.at.Path, Stamp: "3 a a", Newest: c.at.Newest, Count: c.at.Count}
	c.host.Break("", sim.DeadProcessor)
	assert.Equal(t, "Processor: error reported|critical", c.problems())
}

func TestTheFaultsOfAGPUBaseboardAreSeen(t *testing.T) {
	c := faultyCheckup(t, "ami", "")
	c.host.SetPower(true)
	assert.Empty(t, c.problems(), "a switch is online")
	c.host.Break("", sim.DeadGPU)
	assert.Equal(t, "Machine: baseboard reports a fault|critical Baseboard_0", c.problems())
	c.host.Break("", sim.GPUError)
	assert.Equal(t, "GPU: error reported|critical GPU_SXM_1", c.problems())
	c.host.ClearEvents()
	assert.NotEmpty(t, c.problems(), "that was another log")
}

// logTree is a machine with a baseboard. Both have a log, which is empty.
func logTree() map[string]any {
	return smallTree(map[string]any{
		"/Systems": `{"Members":[</s>,</board>]}`,
		"/s":       `{"PowerState":"On","Status":{"HealthRollup":"OK"},"LogServices":</logs>,"Storage":</Storage>,"Actions":{"#ComputerSystem.Reset":{"target":"/reset"}}}`,
		"/logs":    `{"Members":[</logs/EventLog>]}`, "/logs/EventLog": `{"Entries":</entries>}`, "/entries": `{"Members":[]}`,
		"/board": `{"LogServices":</blogs>,"Processors":</gpus>}`, "/blogs": `{"Members":[</blogs/EventLog>]}`, "/blogs/EventLog": `{"Entries":</bentries>}`,
		"/bentries": `{"Members":[]}`, "/gpus": `{"Members":[]}`,
	})
}

func TestMessagesAreJudgedByTheirIDs(t *testing.T) {
	t.Parallel()
	const errors = `"MessageId":"ResourceEvent.1.0.ResourceErrorsDetected",`
	for entry, want := range map[string]string{
		`"MessageId":"OpenBMC.0.4.SensorThresholdCriticalHighGoingHigh","Message":"CPU at 99"`:                     "",
		`"Message":"CPU sensor crossed a critical high threshold going high."`:                                     "",
		`"MessageId":"OpenBMC.0.1.MemoryECCUncorrectable","Message":"Speicherfehler an CPU 1"`:                     "Memory: uncorrectable error|critical",
		`"MessageId":"OpenBMC.0.1.PCIeFatalPoisonedTLP","Message":"-"`:                                             "PCIe device: uncorrectable error|critical",
		errors + `"MessageArgs":["gpu0 Power","SensorReadError"],"Message":"gpu0 Power"`:                           "",
		errors + `"MessageArgs":["GPU_1 Driver","XID 13 bad instruction"],"Message":"XID 13"`:                      "",
		errors + `"MessageArgs":["NVSwitch_1 Driver","SXID 20009 Non-fatal"],"Message":"SXID 20009 Non-fatal"`:     "GPU switch: error reported|warning NVSwitch_1",
		errors + `"MessageArgs":["NVSwitch_1 Driver","SXID 20034 Fatal, link"],"Message":"SXID 20034 Fatal, link"`: "GPU switch: uncorrectable error|critical NVSwitch_1",
		`"Message":"Drive 3 has failed."`: "Disk: error reported|critical", // the BMC shows the state of no drive
	} {
		tree := logTree()
		r, _ := treeRig(t, tree)
		c := newCheckup(r)
		tree["/entries"] = fmt.Sprintf(`{"Members":[{"Id":"1","Severity":"Critical",%s}]}`, entry)
		assert.Equal(t, want, c.problems(), entry)
	}
}

func TestAMarkOnAnEarlierEntryEndsNothing(t *testing.T) {
	tree := logTree()
	r, _ := treeRig(t, tree)
	c := newCheckup(r)
	marked := func(first, second bool) string {
		const entry = `{"Id":"%d","Created":"2026-01-0%[1]dT00:00:00Z","Severity":"Critical","Message":"Uncorrectable error in DIMM A5","Resolved":%t}`
		tree["/entries"] = `{"Members":[` + fmt.Sprintf(entry, 1, first) + "," + fmt.Sprintf(entry, 2, second) + "]}"
		return c.problems()
	}
	assert.Equal(t, []string{badMemory, badMemory, ""}, []string{marked(false, false), marked(true, false), marked(true, true)})
}

func TestSourcesThatCannotBeReadAreNamed(t *testing.T) { // M2
	tree := logTree()
	r, _ := treeRig(t, tree)
	c := newCheckup(r)
	tree["/bentries"], tree["/Storage"] = 403, 403
	tree["/entries"] = `{"Members":[{"Id":"1","Severity":"Critical","Message":"Uncorrectable error in DIMM A5"}]}`
	assert.Equal(t, badMemory, c.problems(), "the other log still counts")
	var gaps []string
	for _, g := range c.record.Gaps {
		gaps = append(gaps, fmt.Sprint(g.What, " covered=", g.Covered))
		assert.Contains(t, g.Reason, "403")
	}
	assert.Equal(t, []string{"baseboard covered=false", "drives covered=true"}, gaps)

	tree["/entries"], tree["/logs"] = 404, `{"Members":[]}`
	_, err := c.News(t.Context(), c.n, c.at)
	says(t, err, "no longer lists")
	for _, fault := range []simredfish.Fault{simredfish.LogForbidden, simredfish.LogRestarts} {
		r := newRig(t, "dell")
		ok(t, r.bmc.SetFault(fault))
		_, err := r.News(t.Context(), r.n, health.Position{})
		assert.Error(t, err, fault)
	}
}

func TestASharedLogBlamesNoNeighbour(t *testing.T) {
	tree := smallTree(map[string]any{
		"/redfish/v1/": `{"Systems":</Systems>,"Managers":</Managers>}`, "/Managers": `{"Members":[</m>]}`,
		"/m":    `{"LogServices":</logs>,"Links":{"ManagerForServers":[</s>,</Node1>]}}`,
		"/logs": `{"Members":[</logs/SEL>,</logs/EventLog>]}`, "/logs/SEL": `{"Entries":</empty>}`, "/entries": `{"Members":[]}`,
		"/logs/EventLog": `{"Entries":</entries>,"Actions":{"#LogService.ClearLog":{"target":"/clear"}}}`,
	})
	r, _ := treeRig(t, tree)
	c := newCheckup(r)
	tree["/entries"] = `{"Members":[{"Id":"1","Severity":"Critical","Message":"CPU error","Links":{"OriginOfCondition":</Chassis/Node1/CPU>}},
		{"Id":"2","Severity":"Critical","Message":"Uncorrectable error in DIMM A5"}]}`
	assert.Equal(t, badMemory, c.problems())
	says(t, r.ClearEvents(t.Context(), r.n, permit), "other machines")
}

func TestAWarmProcessorIsATemperature(t *testing.T) {
	r, _ := treeRig(t, smallTree(map[string]any{"/c": `{"Id":"c","Status":{"Conditions":[
		{"MessageId":"Sensor.1.0.ReadingAboveUpperCautionThreshold","Severity":"Warning","Message":"Sensor 'CPU1 Temp' is at 44"}]}}`}))
	assert.Equal(t, []string{"Temperature: too high|warning|c|"}, r.faults())
}
