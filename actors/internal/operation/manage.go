// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"encoding/hex"

	"ferrite/actors/internal/latency"
	"ferrite/bmc"
	"ferrite/node"
)

// manage commands the BMC itself: a reset, a raw request, the machine's light, its event log.
func (o *Op) manage(e node.Effect) (node.Done, bool) {
	kind := "vendor"
	if e.Kind == node.Light || e.Kind == node.ClearLog {
		kind = "management"
	}
	d := o.r.Driver(o.n, kind)
	if d == nil || !manages(d, e.Kind) {
		return NotBuilt(o.n, kind), true
	}
	return o.change(latency.Other, o.newBudget(d, d.Caps.Finish), func(ctx context.Context, p bmc.Permit) error {
		switch e.Kind {
		case node.ResetBMC:
			return d.Restarter.ResetBMC(ctx, o.n, e.Cold, p)
		case node.Light:
			return d.Light.Identify(ctx, o.n, e.Timeout, p)
		case node.ClearLog:
			return d.Events.ClearEvents(ctx, o.n, p)
		default:
			answer, err := d.Raw.SendRaw(ctx, o.n, e.Raw, p)
			if err == nil { // Ironic also only logs it; the request may contain a password
				o.r.Logger.Info("a raw request was answered", "node", o.n.UUID, "request", hex.EncodeToString(e.Raw[:2]), "answer", hex.EncodeToString(answer))
			}
			return err
		}
	})
}

func manages(d *bmc.Driver, kind node.EffectKind) bool {
	switch kind {
	case node.ResetBMC:
		return d.Restarter != nil
	case node.Light:
		return d.Light != nil
	case node.ClearLog:
		return d.Events != nil
	default:
		return d.Raw != nil
	}
}

// setBootDevice sets the boot device, and hands back what the driver wants stored about it.
func (o *Op) setBootDevice(e node.Effect) (node.Done, bool) {
	d := o.r.Driver(o.n, "management")
	if d == nil || d.Boot == nil {
		return NotBuilt(o.n, "management"), true
	}
	var learned *node.Learned
	done, finished := o.change(latency.Boot, o.newBudget(d, d.Caps.Finish), func(ctx context.Context, p bmc.Permit) (err error) {
		learned, err = d.Boot.SetBootDevice(ctx, o.n, e.Device, e.Persist, p)
		return err
	})
	done.Learned = learned
	return done, finished
}

// passthru runs a vendor method that the node's driver defines.
func (o *Op) passthru(e node.Effect) (node.Done, bool) {
	d := o.r.Driver(o.n, "vendor")
	if d == nil || d.Passthru == nil {
		return NotBuilt(o.n, "vendor"), true
	}
	var result map[string]any
	done, finished := o.change(latency.Other, o.newBudget(d, d.Caps.Finish), func(ctx context.Context, p bmc.Permit) (err error) {
		result, err = d.Passthru.Passthru(ctx, o.n, e.Step.Step, e.Step.Args, p)
		return err
	})
	done.Result = result
	return done, finished
}
