// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

// DiskUse is what the parts of a data folder take of its disk, in bytes.
type DiskUse struct {
	Log       uint64 `json:"log"`
	Snapshots uint64 `json:"snapshots"`
	State     uint64 `json:"state"`
}

// Total is the sum of the parts.
func (u DiskUse) Total() uint64 { return u.Log + u.Snapshots + u.State }

// Compaction is the result of compacting a data folder.
type Compaction struct {
	Before DiskUse `json:"before"`
	After  DiskUse `json:"after"`
}

// The steps of a compaction. Each one copies the live data once.
const (
	StepSnapshot = "snapshot" // writes a snapshot and cuts the log
	StepState    = "state"    // copies the state into new files
)

// Progress receives how many bytes a step of a compaction has copied, and about how many it will copy. It must not block.
type Progress func(step string, done, total uint64)
