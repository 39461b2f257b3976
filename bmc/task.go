// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"context"
	"time"

	"ferrite/node"
)

// TaskWatcher looks at the BMC's work for a flow that has ended (S17). It changes nothing, and returns the pause
// before the next look.
type TaskWatcher interface {
	WatchTask(ctx context.Context, n *node.Node, t node.BMCTask) (node.TaskSeen, time.Duration)
}

// WriteFinder looks for a firmware write among the BMC's tasks, whoever has begun it (P12). It changes nothing.
type WriteFinder interface {
	FindWrite(ctx context.Context, n *node.Node) node.FirmwareWrite
}
