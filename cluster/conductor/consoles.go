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
func (c *core) makeConsoles() (err error) {
	c.peers.Placement = c.placement
	c.consoles, err = console.New(console.Config{
		Settings: c.cfg.Console, Name: c.cfg.Name, Dir: c.recordingDir(), Peers: &c.peers, Logger: c.log,
		Node:     func(uuid string) (*node.Node, bool) { return c.lateStore.Node(uuid) },
		Wake:     func(uuid string) { c.acting.Load().fleet.WakeLine(uuid) },
		DiskFull: c.diskNearlyFull,
		Shortage: c.recordingShortage,
	})
	return err
}

// diskNearlyFull reports whether recordings and ramdisk logs must pause.
func (c *core) diskNearlyFull() bool {
	disk := datadir.Disk{Dir: c.cfg.DataDir, MinFree: c.cfg.MinFree}
	free, err := disk.Space()
	return err == nil && free < disk.Watermark()+recordingReserve
}

func (c *core) recordingDir() string { return filepath.Join(c.cfg.DataDir, "console") }

// recordingShortage returns the bytes that old recordings should free. They go shortly before new ones would pause,
// and before "ferrite doctor" would warn of the disk.
func (c *core) recordingShortage() int64 {
	const margin = 32 << 20

	disk := datadir.Disk{Dir: c.recordingDir(), MinFree: c.cfg.MinFree}
	free, err := disk.Space()
	if err != nil {
		return 0
	}

	watermark := disk.Watermark()
	wanted := watermark + max(watermark, recordingReserve) + margin
	return int64(wanted) - int64(free)
}

func (h *hardware) hasSerialLine(n *node.Node) bool {
	d := h.driver(n.Interfaces["console"])
	return d != nil && d.Serial != nil && h.policyFor(n).Off(n, "console") == ""
}

// ConsoleStats returns the counters of this conductor's consoles.
func (c *Conductor) ConsoleStats() console.Stats { return c.consoles.Stats() }

// consoleMetrics collects the figures of the consoles.
func (c *core) consoleMetrics(out scrape) {
	s := c.consoles.Stats()
	for state, n := range s.Lines {
		out.add("conductor_console_lines", "Serial lines of this conductor's nodes, by state.", float64(n), prometheus.Labels{"state": string(state)})
	}
	out.add("conductor_console_viewers", "Viewers connected to this conductor.", float64(s.Viewers), nil)
	out.add("conductor_console_log_bytes", "Size of the recordings on disk.", float64(s.LogBytes), nil)
	out.add("conductor_console_output_bytes_total", "Bytes that machines printed.", float64(s.Output), nil)
	out.add("conductor_console_input_bytes_total", "Bytes that viewers typed.", float64(s.Input), nil)
	out.add("conductor_console_skipped_bytes_total", "Bytes that slow viewers missed.", float64(s.Skipped), nil)
	out.add("conductor_console_unrecorded_bytes_total", "Bytes that a full, failing or slow disk did not take.", float64(s.Unrecorded), nil)
	out.add("conductor_console_lines_lost_total", "Open lines that broke.", float64(s.Losses), nil)
}
