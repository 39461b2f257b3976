// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"encoding/hex"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/bmc"
	"ferrite/node"
)

// manage commands the BMC itself: a reset, a raw request, the machine's light, its event log.
func (f *Fleet) manage(self *actor.PID, n *node.Node, e node.Effect) (node.Done, bool) {
	kind := "vendor"
	if e.Kind == node.Light || e.Kind == node.ClearLog {
		kind = "management"
	}
	d := f.driver(n, kind)
	if d == nil || d.Manager == nil {
		return notBuilt(n, kind), true
	}
	return f.change(self, n, opOther, newBudget(d, d.Caps.Finish), func(ctx context.Context, p bmc.Permit) error {
		switch e.Kind {
		case node.ResetBMC:
			return d.Manager.ResetBMC(ctx, n, e.Cold, p)
		case node.Light:
			return d.Manager.Identify(ctx, n, e.Timeout, p)
		case node.ClearLog:
			return d.Manager.ClearEvents(ctx, n, p)
		default:
			answer, err := d.Manager.SendRaw(ctx, n, e.Raw, p)
			if err == nil { // Ironic also only logs it; the request may contain a password
				f.cfg.Logger.Info("a raw request was answered", "node", n.UUID, "request", hex.EncodeToString(e.Raw[:2]), "answer", hex.EncodeToString(answer))
			}
			return err
		}
	})
}

// setBootDevice sets the boot device, and hands back what the driver wants stored about it.
func (f *Fleet) setBootDevice(self *actor.PID, n *node.Node, e node.Effect) (node.Done, bool) {
	d := f.driver(n, "management")
	if d == nil || d.Boot == nil {
		return notBuilt(n, "management"), true
	}
	var learned *node.Learned
	done, finished := f.change(self, n, opBoot, newBudget(d, d.Caps.Finish), func(ctx context.Context, p bmc.Permit) (err error) {
		if r, ok := d.Boot.(bmc.BootRecorder); ok {
			learned, err = r.RecordBootDevice(ctx, n, e.Device, e.Persist, p)
			return err
		}
		return d.Boot.SetBootDevice(ctx, n, e.Device, e.Persist, p)
	})
	done.Learned = learned
	return done, finished
}

// passthru runs a vendor method that the node's driver defines.
func (f *Fleet) passthru(self *actor.PID, n *node.Node, e node.Effect) (node.Done, bool) {
	d := f.driver(n, "vendor")
	if d == nil || d.Passthru == nil {
		return notBuilt(n, "vendor"), true
	}
	var result map[string]any
	done, finished := f.change(self, n, opOther, newBudget(d, d.Caps.Finish), func(ctx context.Context, p bmc.Permit) (err error) {
		result, err = d.Passthru.Passthru(ctx, n, e.Step.Step, e.Step.Args, p)
		return err
	})
	done.Result = result
	return done, finished
}
