// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"ferrite/client"
	"ferrite/internal/ctxtime"
	"ferrite/node"
)

// TakeoverFigures count from the death of a conductor.
type TakeoverFigures struct {
	Accepted    time.Duration // until a power request for one of its nodes was accepted
	LastRestore time.Duration // until its last console was restored, or else the end of the wait

	Lost, Restored int // consoles
}

// Takeover kills a conductor whose nodes are active and have consoles. Consoles that take longer than wait are not
// counted. The service must be one that this package has started.
func (t Turn) Takeover(ctx context.Context, s *Service, wait time.Duration) (TakeoverFigures, error) {
	var out TakeoverFigures
	err := t.withFleet(ctx, s, func(f *fleet) error {
		if err := f.openConsoles(ctx); err != nil {
			return err
		}
		return f.loseConductor(ctx, wait, &out)
	})
	return out, err
}

func (f *fleet) openConsoles(ctx context.Context) error {
	for i, n := range f.nodes {
		n.Fields["console_interface"] = "ipmitool-socat"
		f.BMC(i).SetPower(true)
	}
	if _, err := f.enroll(ctx); err != nil {
		return err
	}

	// Ironic takes over only active nodes.
	if _, err := f.provision(ctx, "manage", node.Verifying, node.Manageable); err != nil {
		return err
	}
	if _, err := f.provision(ctx, "adopt", node.Adopting, node.Active); err != nil {
		return err
	}

	enable := func(ctx context.Context, n client.NewNode) error { return f.api.SetConsole(ctx, n.UUID, true) }
	if _, err := f.step(ctx, "opening the consoles of", enable, nil); err != nil {
		return err
	}
	return f.confirm(ctx, "serving a console", func(n *client.Node) bool { return n.ConsoleEnabled })
}

func (f *fleet) loseConductor(ctx context.Context, wait time.Duration, out *TakeoverFigures) error {
	nodes, err := f.api.ListNodes(ctx, client.Query{Detail: true})
	if err != nil {
		return err
	}
	lost := slices.DeleteFunc(nodes, func(n *client.Node) bool { return n.Conductor != f.service.victim })
	if len(lost) == 0 {
		return errors.New("the conductor that was to be killed has no nodes: run the bench again")
	}
	out.Lost = len(lost)

	earlier, err := f.service.restores(ctx)
	if err != nil {
		return err
	}

	f.Say("killing a conductor, and waiting up to %s for its %d consoles", wait, out.Lost)
	death := time.Now()
	f.service.kill(f.service.victim)

	var group errgroup.Group
	group.Go(func() error {
		err := f.awaitAccepted(ctx, lost[0])
		out.Accepted = time.Since(death)
		return err
	})

	for out.Restored < out.Lost && time.Since(death) < wait && ctxtime.Sleep(ctx, pollPause) {
		var count int
		count, err = f.service.restores(ctx)
		if err == nil { // it may fail during an election
			out.Restored = count - earlier
		}
	}
	out.LastRestore = time.Since(death)
	return errors.Join(group.Wait(), err, ctx.Err())
}

// awaitAccepted repeats a power request until the service takes it.
func (f *fleet) awaitAccepted(ctx context.Context, n *client.Node) error {
	ctx, cancel := context.WithTimeout(ctx, stepLimit)
	defer cancel()
	api := f.service.client()
	defer api.Close()

	for {
		err := api.SetPower(ctx, n.UUID, node.PowerOn, 0)
		if err == nil {
			return nil
		}
		if !ctxtime.Sleep(ctx, 2*pollPause) {
			return fmt.Errorf("no power request was accepted after the conductor's death: %w", err)
		}
	}
}
