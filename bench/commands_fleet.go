// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"os"

	"ferrite/bench/internal/fill"
	"ferrite/cluster/conductor"
)

// filler is a conductor that asks no BMC, and only takes records.
type filler struct{ conductorWorker }

func newFiller(ctx context.Context, s setup) (_ role, err error) {
	w := &filler{conductorWorker{n: s.BMCs}}
	cc := conductor.Defaults()
	cc.Name, cc.DataDir, cc.APIListen, cc.NATSListen, cc.Logger, cc.SyncInterval = "bench", s.Dir, "127.0.0.1:0", "", quiet(), 0
	if w.c, err = conductor.Start(ctx, cc); err != nil {
		return nil, err
	}
	if err := w.c.Seed(ctx, s.hardwareType(), s.BMCs, func(i int) (string, map[string]any) { return ident(i), s.driverInfo(i) }, s.identity); err != nil {
		w.close()
		return nil, err
	}
	return w, nil
}

func (w *filler) do(ctx context.Context, q request) (reply, error) {
	if q.Fill == nil {
		return weigh(ctx, w.c, q)
	}
	return reply{}, fill.InUse(ctx, w.c.Store(), q.Fill.Names, q.Fill.First, w.n-w.n/10)
}

// fillFleet makes the data folder of the fleet, unless it is there. It gets its name only when it is complete.
func (c FleetCommandsConfig) fillFleet(ctx context.Context, folder string) error {
	if _, err := os.Stat(folder); err == nil {
		return nil
	}
	port, err := freePort()
	if err != nil {
		return err
	}
	part := folder + ".part"
	if err := os.RemoveAll(part); err != nil {
		return err
	}

	c.say("filling %s", folder)
	h, err := hire(ctx, c.Self, setup{Kind: "filler", BMCs: c.Machines, Port: port, Dir: part})
	if err != nil {
		return err
	}
	defer h.fire()
	if err := fillAll(fill.Order{}, c.Machines, ident, c.Progress, h.fill); err != nil {
		return err
	}
	if err := h.compact(ctx); err != nil {
		return err
	}
	h.fire()
	return os.Rename(part, folder)
}
