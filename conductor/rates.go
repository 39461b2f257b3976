// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"time"

	"ferrite/bmc/ipmi"
	"ferrite/cluster"
	"ferrite/routing"
)

// ration divides the rates by a View that places nodes. A frozen or unconfirmed View never gets here, so an isolated conductor does
// not take the others' shares (S3, S7).
func (c *Conductor) ration(v *cluster.View) { c.engine.Share(routing.Sharers(v, c.cfg.Name)) }

// rounds returns how long reading all of this conductor's nodes takes under the rate limits.
func (c *Conductor) rounds() ipmi.Rounds {
	return c.engine.Rounds(ipmi.Demand(c.fleet.Sweep().Demand()))
}

// watchRates logs when nodes cannot be read as often as they should be because of the rates.
func (c *Conductor) watchRates(ctx context.Context) error {
	const every = 10 * time.Second
	var s ipmi.Shortfalls
	for wait(ctx, every); ctx.Err() == nil; wait(ctx, every) {
		s.Tell(c.log, c.rounds())
	}
	return nil
}
