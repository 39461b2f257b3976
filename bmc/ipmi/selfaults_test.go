// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/node/inventory/health"
)

var update = flag.Bool("update", false, "write testdata/freeipmi-differences.txt")

// standardCodes lists each state that the specification names, for each sensor type.
func standardCodes() (all []code) {
	for sensorType := byte(1); sensorType <= 0x2c; sensorType++ {
		for _, eventType := range []byte{1, 2, 3, 4, 5, 6, 7, 8, 9, 0x0a, 0x0b, 0x0c, eventSpecific} {
			for offset := range byte(15) {
				if stateName(sensorType, eventType, offset) != "" {
					all = append(all, code{sensorType, eventType, offset})
				}
			}
		}
	}
	return all
}

func TestFreeIPMIJudgesEventsAlike(t *testing.T) {
	const golden = "testdata/freeipmi-differences.txt"
	f, codes := fleet(t, nil), standardCodes()
	for _, c := range codes {
		f.BMC(0).LogEvent(systemKind, [13]byte{4: 0x20, 0, 4, c.sensorType, 0xf0, c.eventType, c.offset, 0xff, 0xff})
	}
	out := tool(t, "freeipmi-tools", "ipmi-sel", "-h", f.Addr(0).String(), "-u", "admin", "-p", "password", "-D", "LAN_2_0", "-I", "3",
		"--output-event-state", "--ignore-sdr-cache", "--no-header-output", "--comma-separated-output", "--no-sensor-type-output")
	lines := strings.Split(strings.TrimSpace(out), "\n")
	require.Len(t, lines, len(codes))

	var differences []string
	unjudged := map[string]bool{}
	for i, c := range codes {
		entry, _ := entryOf(f.BMC(0).Events()[i], sensorNames{})
		ours, theirs := cmp.Or(entry.Severity, "nominal"), strings.ToLower(strings.Split(lines[i], ",")[4])
		state := strings.TrimSpace(stateName(c.sensorType, c.eventType, c.offset))
		switch {
		case theirs == ours, theirs == "n/a" && ours == "nominal":
		case theirs == "n/a" && c.eventType != eventSpecific:
			unjudged[fmt.Sprintf("-- %02x %x  %-8s %-8s other sensor types: %s", c.eventType, c.offset, ours, theirs, state)] = true
		default:
			differences = append(differences, fmt.Sprintf("%02x %02x %x  %-8s %-8s %s: %s", c.sensorType, c.eventType, c.offset, ours, theirs, sensorKind(c.sensorType), state))
		}
	}
	head := "# Sensor type, event type and offset of an assertion; its severity in Ferrite and in FreeIPMI. bmc/ipmi/states.go gives the reasons."
	text := strings.Join(slices.Concat([]string{head}, differences, slices.Sorted(maps.Keys(unjudged))), "\n") + "\n"
	if *update {
		require.NoError(t, os.WriteFile(golden, []byte(text), 0o644))
	}
	want, err := os.ReadFile(golden)
	require.NoError(t, err)
	assert.Equal(t, string(want), text, "if the change is meant, run this test with -update")
	t.Logf("%d events, %d differences", len(codes), len(differences))
}

// checkup runs the readings of a health check, and keeps their record.
type checkup struct {
	*newsReader
	record health.Record
}

func (c *checkup) problems() (all []string) {
	examiner := c.e.Driver().Examiner
	news, err := examiner.News(c.t.Context(), c.n, c.at)
	require.NoError(c.t, err)
	found, err := examiner.Examine(c.t.Context(), c.n)
	require.NoError(c.t, err)
	c.at = news.Position
	c.record, _ = c.record.After(health.Look{At: time.Now(), News: &news, Findings: &found}, health.Sightings{}, 0)
	for _, p := range c.record.OpenProblems() {
		all = append(all, strings.TrimSpace(p.Cause()+"|"+p.Severity+" "+p.Place))
	}
	return all
}

func TestLoggedFaultsBecomeProblems(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f, e := fleet(t, nil), started(t, patient())
		b := f.BMC(0)
		b.Break("")
		for _, row := range []struct {
			events [][7]byte // generator, sensor type and number, event type, data
			want   string
		}{
			{[][7]byte{{0x20, 0x07, 0xf0, 0x03, 0x01}}, "Processor: error reported|critical"},
			{[][7]byte{{0x20, 0x07, 0xf0, 0x03, 0x01}, {0x20, 0x07, 0xf0, 0x03, 0x00}}, ""},
			{[][7]byte{{0x20, 0x07, 0xf0, 0x03, 0x01}, {0x20, 0x07, 0xf0, 0x83, 0x00}}, "Processor: error reported|critical"},
			{[][7]byte{{0x20, 0x07, 0xf0, 0x6f, 0x08}}, "Processor: disabled|critical"},
			{[][7]byte{{0x20, 0x07, 0xf0, 0x6f, 0x05}}, "Processor: wrong configuration|critical"},
			{[][7]byte{{0x01, 0x0f, 0x06, 0x6f, 0xc0, 0x01}}, "Memory: missing|critical"},
			{[][7]byte{{0x01, 0x0f, 0x06, 0x6f, 0xc0, 0x07}}, ""},
			{[][7]byte{{0x20, 0x13, 0xf0, 0x6f, 0x09}}, "Machine: fatal NMI|critical"},
			{[][7]byte{{0x20, 0x13, 0xf0, 0x6f, 0x00}}, ""},
			{[][7]byte{{0x20, 0x10, 0xf0, 0x6f, 0x04}}, "Event log: full|warning"},
			{[][7]byte{{0x20, 0x0d, 0xf0, 0x6f, 0x01}}, "Disk: failed|critical"},
			{[][7]byte{{0x20, 0x08, 0xf0, 0x6f, 0x01}}, "Power supply: failed|critical"},
			{[][7]byte{{0x20, 0x08, 0x86, 0x6f, 0x01}}, ""},                              // its sensor shows that it is well
			{[][7]byte{{0x2c, 0x08, 0x86, 0x6f, 0x01}}, "Power supply: failed|critical"}, // the same number at another controller
			{[][7]byte{{0x20, 0x0c, 0xf0, 0x6f, 0x00}}, "Memory: corrected error|warning"},
			{[][7]byte{{0x33, 0x13, 0x73, 0x6f, 0x04}}, "PCIe device: uncorrectable error|critical"}, // the number of the intrusion sensor
		} {
			b.ClearEvents()
			c := &checkup{newsReader: &newsReader{t: t, e: e, n: at(f.Addr(0))}}
			require.Empty(t, c.problems())
			for _, event := range row.events {
				b.LogEvent(systemKind, [13]byte{4: event[0], 0, 4, event[1], event[2], event[3], event[4], event[5], event[6]})
			}
			assert.Equal(t, row.want, strings.Join(c.problems(), ";"), "%x", row.events)
			assert.Equal(t, row.want, strings.Join(c.problems(), ";"), "%x, an interval later", row.events)
		}
	})
}

func TestAnInterruptedWalkKeepsItsRecords(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f := fleet(t, func(c *sim.Config) { c.BMCs = 2 })
		e := started(t, patient())
		whole, err := e.Driver().Sensors.Sensors(t.Context(), at(f.Addr(1)))
		require.NoError(t, err)
		f.BMC(0).SetLatency(100 * time.Millisecond)
		for try := 1; ; try++ {
			require.Less(t, try, 6, "each try begins again")
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			got, err := e.Driver().Sensors.Sensors(ctx, at(f.Addr(0)))
			if cancel(); err == nil {
				assert.Greater(t, try, 1)
				assert.Equal(t, whole, got)
				return
			}
		}
	})
}
