// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"

	"ferrite/persistence/archive"
	"ferrite/persistence/datadir"
)

// compactBelow is the free space below which a conductor may be unable to take part in the log.
const compactBelow = 96 << 20

// makeRoom compacts the data folder before it is opened, if its disk is nearly full. The running store could not do it: it takes no entries
// then, and raft takes no snapshot before it has applied one. A folder that cannot be opened is reported by the start that follows.
func (c *core) makeRoom(ctx context.Context) {
	dir := c.cfg.DataDir
	if free, err := (datadir.Disk{Dir: dir}).Space(); err != nil || free >= compactBelow {
		return
	}
	if fresh, err := datadir.Fresh(dir); err != nil || fresh {
		return
	}
	done, err := archive.Compact(ctx, dir, c.log, func(string, uint64, uint64) {})
	if err != nil {
		c.log.Warn("the disk is nearly full, and the data folder cannot be compacted", "dir", dir, "error", err)
		return
	}
	c.log.Info("the disk is nearly full: data folder compacted", "dir", dir, "bytes_before", done.Before.Total(), "bytes_after", done.After.Total())
}
