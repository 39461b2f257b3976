// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gcburst

import (
	"math"
	"runtime/metrics"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"
	"github.com/prometheus/procfs"
	"golang.org/x/time/rate"
)

const (
	heapPercent = 70 // of the usable memory; the rest is for the runtime, the sockets and the database's files
	unlimited   = math.MaxInt64
)

var (
	budget  uint64 = unlimited // bytes that the heap may take with its garbage; mu guards it
	looking        = rate.Sometimes{Interval: 10 * time.Second}
)

// measureBudget follows the host's memory and the cgroup's limit, which both change while the process runs.
func measureBudget() {
	setBudget(hostMemory, memlimit.FromCgroup)
}

// setBudget goes by the smallest limit. One that this system cannot tell does not count.
func setBudget(limits ...memlimit.Provider) {
	usable := uint64(unlimited)
	for _, read := range limits {
		if limit, err := read(); err == nil {
			usable = min(usable, limit)
		}
	}

	mu.Lock()
	defer mu.Unlock()
	budget = usable / 100 * heapPercent
}

// hostMemory returns what the process holds, plus what the host can still give it.
func hostMemory() (uint64, error) {
	proc, err := procfs.NewDefaultFS()
	if err != nil {
		return memlimit.FromSystem()
	}
	host, err := proc.Meminfo()
	if err != nil || host.MemAvailableBytes == nil {
		return memlimit.FromSystem()
	}
	return processMemory() + *host.MemAvailableBytes, nil
}

// processMemory returns the bytes that the runtime has not given back to the system.
func processMemory() uint64 {
	m := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(m)
	return m[0].Value.Uint64() - m[1].Value.Uint64()
}
