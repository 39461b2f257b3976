// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"errors"
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/internal/turns"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/sched/queuetime"
	"ferrite/node"
)

// outletTries is how often a command is sent that switches only a part of its list.
const outletTries = 3

var bootDevices = []string{"pxe", "disk"}

// driver holds the programs by their hardware types.
type driver map[string]*program

// validate needs no program, because every conductor validates every node.
func validate(n *node.Node) error {
	_, err := machineOf(n)
	return err
}

func (d driver) find(n *node.Node) (*program, *machine, error) {
	if d[n.Driver] == nil {
		return nil, nil, node.Refuse("Validate", n, node.Invalid,
			"Driver %s is no program in this conductor's drivers_dir: choose another interface than %s.", n.Driver, Interface)
	}
	m, err := machineOf(n)
	if err == nil {
		d[n.Driver].logins.recall(m, n.Refused)
	}
	return d[n.Driver], m, err
}

func (d driver) ask(ctx context.Context, n *node.Node, q request, permit bmc.Permit) (answer, error) {
	p, m, err := d.find(n)
	if err != nil {
		return answer{}, err
	}
	q.machine = m
	q.asker = bmc.Insists(ctx)
	if q.asker == nil && n.Intent.Asked() {
		q.asker = n.Intent.ID
	}
	return p.ask(turns.For(ctx, n), q, permit)
}

func (d driver) PowerState(ctx context.Context, n *node.Node) (node.PowerState, error) {
	a, err := d.ask(ctx, n, request{Call: callPower}, nil)
	mayBeMistyped := a.MaybeLogin && n.ProvisionState == node.Verifying
	if e, described := errors.AsType[*bmc.Error](err); described && mayBeMistyped {
		e.Later = false
	}
	if err != nil {
		return node.PowerUnknown, err
	}
	asksOn := n.Intent != nil && n.Intent.IsPowerAction() && n.Intent.Target == node.PowerOn
	if a.Partial && asksOn && !n.Unread { // a command would pass for proof that the machine was off (L6)
		return node.PartlyOn, nil
	}
	return powerStates[a.State], nil
}

func (d driver) SetPower(ctx context.Context, n *node.Node, act bmc.Action, permit bmc.Permit) error {
	if act != bmc.On && act != bmc.Off {
		if err := bmc.CheckPermit(ctx, permit); err != nil {
			return err
		}
		return node.Refuse("SetPower", n, node.Unsupported, "Driver %s has no %s: use power on or off.", n.Driver, act)
	}
	if err := bmc.AwaitStart(ctx); err != nil {
		return err
	}

	// One live outlet makes the machine "on", so the caller would not repeat a power-on for the others.
	for try := 1; ; try++ {
		a, err := d.ask(ctx, n, request{Call: callSetPower, State: string(act)}, permit)
		failedInPart := err != nil && a.Partial
		if !failedInPart || try == outletTries || !ctxtime.Sleep(ctx, loginRest) {
			return err
		}
	}
}

func (driver) BootDevices(*node.Node) []string { return bootDevices }

func (d driver) BootDevice(ctx context.Context, n *node.Node) (bmc.BootDevice, error) {
	a, err := d.ask(ctx, n, request{Call: callBoot}, nil)
	switch {
	case a.Error == unsupported:
		return bmc.BootDevice{}, nil
	case err != nil || !slices.Contains(bootDevices, a.Device):
		return bmc.BootDevice{}, err
	default:
		return bmc.BootDevice{Device: a.Device, Persistent: a.Persistent, Known: true}, nil
	}
}

// SetBootDevice does nothing for a program without boot devices, like the interface "noop". Its caller makes only one
// try, so the retries are here.
func (d driver) SetBootDevice(ctx context.Context, n *node.Node, device string, persistent bool, p bmc.Permit) (*node.Learned, error) {
	if !slices.Contains(bootDevices, device) {
		return nil, node.Refuse("SetBootDevice", n, node.Invalid, "Invalid boot device %s specified.", device)
	}
	for try := 1; ; try++ {
		a, err := d.ask(ctx, n, request{Call: callSetBoot, Device: device, Persistent: &persistent}, p)
		if a.Error == unsupported {
			return nil, nil
		}

		e, described := errors.AsType[*bmc.Error](err)
		end, _ := bmc.RetryEnd(ctx)
		pause := bmc.Backoff(time.Second, lastPause, try)
		if !described || !e.Later || queuetime.Of(ctx).Now().Add(pause).After(end) {
			return nil, err
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return nil, err
		}
	}
}
