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
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/sim"
	"ferrite/node"
)

// TakeoverFigures count from the death of a conductor.
type TakeoverFigures struct {
	Accepted    time.Duration // until a power-off for one of its nodes was accepted
	AtBMC       time.Duration // until that node's BMC got the command
	LastRestore time.Duration // until its last console was restored, or else the end of the wait

	Lost, Restored int // consoles
}

// Takeover kills a conductor whose nodes are active and have consoles. Consoles that take longer than wait are not
// counted. The service must be one that this package has started.
func (f *Fleet) Takeover(ctx context.Context, wait time.Duration) (out TakeoverFigures, err error) {
	if err := f.openConsoles(ctx); err != nil {
		return out, err
	}
	err = f.loseConductor(ctx, wait, &out)
	return out, err
}

func (f *Fleet) openConsoles(ctx context.Context) error {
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

func (f *Fleet) loseConductor(ctx context.Context, wait time.Duration, out *TakeoverFigures) error {
	nodes, err := f.api.ListNodes(ctx, client.Query{Detail: true})
	if err != nil {
		return err
	}
	lost := slices.DeleteFunc(nodes, func(n *client.Node) bool { return n.Conductor != f.service.victim })
	if len(lost) < 2 {
		return errors.New("the conductor that was to be killed has too few nodes: run the bench again")
	}

	// The node that is switched off has no console, whose restore would wait for the machine.
	switched := lost[0]
	out.Lost = len(lost) - 1
	if err := f.api.SetConsole(ctx, switched.UUID, false); err != nil {
		return err
	}
	if err := f.confirm(ctx, "ready", func(n *client.Node) bool { return n.ConsoleEnabled != (n.UUID == switched.UUID) }); err != nil {
		return err
	}

	earlier, err := f.service.restores(ctx)
	if err != nil {
		return err
	}

	f.Say("killing a conductor, and waiting up to %s for its %d consoles", wait, out.Lost)
	death := time.Now()
	f.service.kill(f.service.victim)

	var group errgroup.Group
	group.Go(func() error {
		if err := f.awaitAccepted(ctx, switched); err != nil {
			return err
		}
		out.Accepted = time.Since(death)

		arrived, err := f.awaitPowerOff(ctx, switched)
		out.AtBMC = arrived.Sub(death)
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

// awaitAccepted repeats a power-off until the service takes it.
func (f *Fleet) awaitAccepted(ctx context.Context, n *client.Node) error {
	ctx, cancel := context.WithTimeout(ctx, stepLimit)
	defer cancel()
	api := f.service.client()
	defer api.Close()

	for {
		err := api.SetPower(ctx, n.UUID, node.PowerOff, 0)
		if err == nil {
			return nil
		}
		if !ctxtime.Sleep(ctx, 2*pollPause) {
			return fmt.Errorf("no power request was accepted after the conductor's death: %w", err)
		}
	}
}

// awaitPowerOff returns when a node's BMC got that command.
func (f *Fleet) awaitPowerOff(ctx context.Context, n *client.Node) (time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	bmc := f.BMC(slices.IndexFunc(f.nodes, func(ours client.NewNode) bool { return ours.UUID == n.UUID }))

	for ctxtime.Sleep(ctx, pollPause) {
		commands := bmc.Commands()
		if i := slices.IndexFunc(commands, func(c sim.Command) bool { return c.Name == "chassis control: power off" }); i >= 0 {
			return commands[i].Time, nil
		}
	}
	return time.Time{}, fmt.Errorf("the accepted power-off of %s has not reached its BMC: %w", n.Name, ctx.Err())
}
