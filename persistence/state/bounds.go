// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import "time"

// Bounds say how much the store may take of its disk, and in which formats.
type Bounds struct {
	// OutboxMaxAge and OutboxMaxBytes bound the outbox (N2); the oldest events are dropped beyond it. 0 = the defaults.
	OutboxMaxAge   time.Duration `setting:"outbox_max_age"`
	OutboxMaxBytes int64         `setting:"outbox_max_mb*MB"`
	// OutboxKeep is how long events are kept that every publisher has confirmed, within the same bounds; 0 = not at all.
	OutboxKeep time.Duration `setting:"outbox_keep"`
	// MinFree is the free space in bytes on the data folder's disk below which writes of records are refused. 0 = 5 % of the
	// disk, but 64 MB at least and 2 GB at most.
	MinFree uint64 `setting:"disk_min_free_mb*MB"`
	// DiskTimeout is how long a read or write of the disk may take before the disk counts as hung.
	DiskTimeout time.Duration `setting:"disk_timeout"`
	// ScrubInterval is the time from the start of one scrub to that of the next. ScrubRate bounds its reads, in bytes a second.
	ScrubInterval time.Duration `setting:"scrub_interval"`
	ScrubRate     int64         `setting:"scrub_rate_mb*MB"`
	// KeepOldFormats keeps the cluster version from rising above the floor (L1) while this conductor is a member.
	KeepOldFormats bool `setting:"keep_old_formats"`
}
