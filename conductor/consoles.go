// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"

	"ferrite/console"
	"ferrite/node"
	"ferrite/persistence/datadir"
)

// recordingReserve is the free space above disk_min_free_mb at which recording pauses, so that consoles never make the log refuse writes.
const recordingReserve = 256 << 20

// makeConsoles makes the console service. It calls the store and the fleet only after the actors have started.
func (c *Conductor) makeConsoles() (err error) {
	disk := datadir.Disk{Dir: c.cfg.DataDir, MinFree: c.cfg.MinFree}
	c.peers.Placement = c.placement
	c.consoles, err = console.New(console.Config{
		Settings: c.cfg.Console, Name: c.cfg.Name, Dir: filepath.Join(c.cfg.DataDir, "console"), Peers: &c.peers, Logger: c.log,
		Node: func(uuid string) (*node.Node, bool) { return c.store.Node(uuid) },
		Wake: func(uuid string) { c.fleet.WakeLine(uuid) },
		DiskFull: func() bool {
			free, err := disk.Space()
			return err == nil && free < disk.Watermark()+recordingReserve
		},
	})
	return err
}

func (h *hardware) hasSerialLine(n *node.Node) bool {
	d := h.drivers[n.Interfaces["console"]]
	return d != nil && d.Serial != nil && h.policy.Off(n, "console") == ""
}

// ConsoleStats returns the counters of this conductor's consoles.
func (c *Conductor) ConsoleStats() console.Stats { return c.consoles.Stats() }

// consoleMetrics collects the figures of the consoles.
func (c *Conductor) consoleMetrics(out chan<- prometheus.Metric) {
	s := c.consoles.Stats()
	lines := prometheus.NewDesc("conductor_console_lines", "Serial lines of this conductor's nodes, by state.", []string{"state"}, nil)
	for state, n := range s.Lines {
		out <- prometheus.MustNewConstMetric(lines, prometheus.GaugeValue, float64(n), string(state))
	}
	for _, row := range []struct {
		name, help string
		kind       prometheus.ValueType
		value      float64
	}{
		{"conductor_console_viewers", "Viewers connected to this conductor.", prometheus.GaugeValue, float64(s.Viewers)},
		{"conductor_console_log_bytes", "Size of the recordings on disk.", prometheus.GaugeValue, float64(s.LogBytes)},
		{"conductor_console_output_bytes_total", "Bytes that machines printed.", prometheus.CounterValue, float64(s.Output)},
		{"conductor_console_input_bytes_total", "Bytes that viewers typed.", prometheus.CounterValue, float64(s.Input)},
		{"conductor_console_skipped_bytes_total", "Bytes that slow viewers missed.", prometheus.CounterValue, float64(s.Skipped)},
		{"conductor_console_unrecorded_bytes_total", "Bytes that a full, failing or slow disk did not take.", prometheus.CounterValue, float64(s.Unrecorded)},
		{"conductor_console_lines_lost_total", "Open lines that broke.", prometheus.CounterValue, float64(s.Losses)},
	} {
		out <- prometheus.MustNewConstMetric(prometheus.NewDesc(row.name, row.help, nil, nil), row.kind, row.value)
	}
}
