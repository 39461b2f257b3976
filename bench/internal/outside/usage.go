// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"slices"
	"time"

	"github.com/prometheus/procfs"
)

// usage is what some processes take, with all their descendants.
type usage struct {
	cpu    time.Duration // since their start, including children that have ended
	memory uint64        // bytes; a shared page is divided among its users (PSS)
}

func usageOf(roots []int) (usage, error) {
	const tick = 10 * time.Millisecond // the unit of /proc

	all, err := procfs.AllProcs()
	if err != nil {
		return usage{}, err
	}
	stats := map[int]procfs.ProcStat{}
	for _, p := range all {
		stats[p.PID], _ = p.Stat() // zero if the process has just ended
	}

	var sum usage
	for _, p := range all {
		if !descends(p.PID, roots, stats) {
			continue
		}
		stat := stats[p.PID]
		sum.cpu += time.Duration(stat.UTime+stat.STime) * tick
		sum.cpu += time.Duration(stat.CUTime+stat.CSTime) * tick

		pages, _ := p.ProcSMapsRollup() // likewise
		sum.memory += pages.Pss
	}
	return sum, nil
}

func descends(pid int, roots []int, stats map[int]procfs.ProcStat) bool {
	for pid != 0 && !slices.Contains(roots, pid) {
		pid = stats[pid].PPID
	}
	return pid != 0
}
