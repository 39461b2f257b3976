// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"errors"
	"time"

	"ferrite/bmc"
	"ferrite/deploy/image"
	"ferrite/node"
)

// FileServer serves files to machines.
type FileServer interface {
	ImageURL(n *node.Node, img image.Image) (string, error)
}

// BootFiles returns the URLs of the kernel and the ramdisk that a node boots.
func (c Config) BootFiles(n *node.Node) (kernel, ramdisk string) {
	if n.BootsInstance() {
		return str(n.InstanceInfo, "kernel"), str(n.InstanceInfo, "ramdisk")
	}
	return c.AgentFiles(n, n.Rescues())
}

const (
	lockedWait = 200 * time.Millisecond // for a file, while the node is reserved
	pausedWait = 30 * time.Second       // for a file, until the rules decide whether it is still wanted
)

// prepareFile runs or follows a step that fills the cache. It changes no machine, so it needs no permit.
func (r *runner) prepareFile(ctx context.Context, n *node.Node, step node.StepSpec, wait time.Duration) (bmc.StepResult, error) {
	_, err := r.getImage(ctx, n, wait)
	if errors.Is(err, image.ErrPending) {
		return bmc.StepResult{Task: step.Step}, nil
	}
	return bmc.StepResult{}, err
}
