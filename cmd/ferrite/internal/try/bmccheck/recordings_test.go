// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmccheck

import (
	"encoding/hex"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/slow"
)

var update = flag.Bool("update", false, "record the simulators again, and give the other recordings the reports of their replays")

const recordings = "testdata/recordings/"

// simulated are the recordings that -update makes.
var simulated = map[string]func(*testing.T) *machine{
	"sim-dell.json": func(t *testing.T) *machine { return simulate(t, "dell", sim.Hardware{}) },
	"sim-gpu-server.json": func(t *testing.T) *machine {
		m := simulate(t, "supermicro", sim.Hardware{}.AsGPUServer())
		m.web.SetUpdates("push")
		m.Drivers = []string{Redfish}
		return m
	},
}

// Each file in the folder is a test: the drivers must find in its replay what its report says.
func TestRecordings(t *testing.T) {
	if *update {
		for name, start := range simulated {
			onFakeClock(t, "record "+name, func(t *testing.T) {
				_, made := start(t).record(t)
				f, _, _ := replayed(t, made)
				save(t, f, recordings+name)
			})
		}
	}
	names, err := filepath.Glob(recordings + "*.json")
	require.NoError(t, err)
	require.GreaterOrEqual(t, len(names), len(simulated))
	for _, name := range names {
		onFakeClock(t, filepath.Base(name), func(t *testing.T) {
			f, recorded, options := replayed(t, name)
			found := options.check(t)
			if *update && simulated[filepath.Base(name)] == nil {
				f.Report = found
				save(t, f, name)
				return
			}
			assert.Equal(t, essence(recorded), essence(found), `if the drivers are meant to read otherwise, run "make recordings" and read the diff`)
		})
	}
}

func TestAReplayGivesTheSameReport(t *testing.T) {
	slow.Costly(t)
	failsAtLogs := func(mishap simredfish.Mishap) func(*machine) {
		return func(m *machine) {
			m.web.SetMishaps(func(_, path string) simredfish.Mishap {
				if strings.Contains(path, "LogServices") {
					return mishap
				}
				return ""
			})
		}
	}
	for name, c := range map[string]struct {
		vendor string
		change func(*machine)
	}{
		"paged":           {"hpe", func(m *machine) { m.web.SetFault(simredfish.Paged); m.ipmi.SetFault(sim.SilentSensor) }},
		"redirects":       {"ami", func(m *machine) { m.web.SetFault(simredfish.Redirects); m.ipmi.SetFault(sim.BusySensor) }},
		"no free session": {"dell", func(m *machine) { m.web.SetFault(simredfish.Full) }},
		"lost answers":    {"lenovo", failsAtLogs(simredfish.LosesAnswer)},
		"a login page":    {"supermicro", failsAtLogs(simredfish.LoginPage)},
		"a FRU in words": {"dell", func(m *machine) {
			m.ipmi.SetFRU(sim.FRU{Data: sim.MixedHardware(1).UnicodeFRUData(), Words: true, Chunk: 8})
		}},
	} {
		onFakeClock(t, name, func(t *testing.T) {
			m := simulate(t, c.vendor, sim.Hardware{})
			c.change(m)
			original, file := m.record(t)
			_, recorded, options := replayed(t, file)
			assert.Equal(t, essence(original), essence(recorded))
			for range 2 {
				assert.Equal(t, essence(original), essence(options.check(t)))
			}
		})
	}
}

func TestNoMarkerSurvivesInARecording(t *testing.T) {
	slow.Costly(t)
	const serial, guid = "MARKER7SERIAL", "9a7e11aa-22bb-43cc-84dd-55ee66ff7788"
	for _, vendor := range simredfish.Vendors() {
		onFakeClock(t, vendor, func(t *testing.T) {
			m := simulate(t, vendor, sim.Hardware{Serial: serial})
			m.ipmi.SetGUID(uuid.MustParse(guid))
			m.ipmi.SetCD("http://markerlogin:markersecret@markerhost.test/a.iso?signature=markersignature")
			original, file := m.record(t)
			require.Equal(t, serial, original[1].Serial)
			require.Equal(t, guid, original[0].GUID)

			text, err := os.ReadFile(file)
			require.NoError(t, err)
			for _, marker := range []string{"marker", guid[:8], guid[24:], "127.1.0.1", hex.EncodeToString([]byte("MARK")), hex.EncodeToString([]byte("RIAL"))} {
				assert.NotContains(t, strings.ToLower(string(text)), marker)
			}
			_, _, options := replayed(t, file)
			again := options.check(t)
			assert.Regexp(t, `^SN\d{11}$`, again[1].Serial, "the FRU is valid, with a stand-in")
			assert.Equal(t, again[0].GUID, again[1].GUID, "both protocols show one machine")
			if original[0].Serial == serial {
				assert.Equal(t, again[0].Serial, again[1].Serial)
			}
		})
	}
}
