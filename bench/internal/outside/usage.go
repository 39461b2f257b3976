// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/procfs"

	"ferrite/internal/sched/ctxtime"
)

// usage is what some processes take, with all their descendants.
type usage struct {
	cpu       time.Duration // since their start, including children that have ended
	memory    uint64        // bytes; a shared page is divided among its users (PSS)
	anonymous uint64        // the part of it that no file holds
}

// Cost is what a service has taken in some time. It is zero if its processes are unknown.
type Cost struct {
	CPU               time.Duration
	Memory, Anonymous uint64 // as in usage, the medians of the samples
}

// cost measures the service's processes for some time.
func (f *Fleet) cost(ctx context.Context, length time.Duration) (Cost, error) {
	const pauses = 10

	var cpu []time.Duration
	var memory, anonymous []uint64
	next := time.Now()
	for range pauses + 1 {
		if !ctxtime.Sleep(ctx, time.Until(next)) {
			return Cost{}, ctx.Err()
		}
		next = next.Add(length / pauses)

		now, err := usageOf(f.service.pids)
		if err != nil {
			return Cost{}, err
		}
		cpu = append(cpu, now.cpu)
		memory = append(memory, now.memory)
		anonymous = append(anonymous, now.anonymous)
	}

	slices.Sort(memory)
	slices.Sort(anonymous)
	return Cost{CPU: cpu[pauses] - cpu[0], Memory: memory[pauses/2], Anonymous: anonymous[pauses/2]}, nil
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

		pages, _ := os.ReadFile(fmt.Sprintf("/proc/%d/smaps_rollup", p.PID)) // empty likewise
		sum.memory += bytesOf(pages, "Pss")
		sum.anonymous += bytesOf(pages, "Pss_Anon") // procfs knows only the figure that counts a forked page twice
	}
	return sum, nil
}

// bytesOf reads a line of smaps_rollup.
func bytesOf(rollup []byte, name string) uint64 {
	var kib uint64
	_, rest, _ := strings.Cut(string(rollup), "\n"+name+":")
	_, _ = fmt.Sscan(rest, &kib) // 0 if it is missing
	return kib << 10
}

func descends(pid int, roots []int, stats map[int]procfs.ProcStat) bool {
	for pid != 0 && !slices.Contains(roots, pid) {
		pid = stats[pid].PPID
	}
	return pid != 0
}
