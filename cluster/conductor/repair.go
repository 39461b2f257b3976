// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"

	"ferrite/persistence"
)

// noteRepair receives what the start is repairing. That may take long, so a lone conductor answers meanwhile too, and says why it is not
// ready.
func (c *core) noteRepair(t persistence.Trouble) {
	c.repairing.Store(&t)
	c.answer()
}

// stopStart returns the channel that ends the waits of a repair; nil = that of the cluster does.
func (c *Conductor) stopStart(ctx context.Context) <-chan struct{} {
	if c.cfg.Cluster != nil {
		return nil
	}
	return ctx.Done()
}
