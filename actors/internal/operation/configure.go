// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"strings"

	"ferrite/actors/internal/latency"
	"ferrite/bmc"
	"ferrite/node"
)

// configure changes virtual media, an indicator, the boot mode or secure boot under a permit.
func (o *Op) configure(e node.Effect) (node.Done, bool) {
	d := o.r.Driver(o.n, "management")
	if d == nil {
		return NotBuilt(o.n, "management"), true
	}
	b := o.newBudget(d, d.Caps.Finish)
	done, finished := o.change(latency.Other, b, func(ctx context.Context, p bmc.Permit) error {
		switch {
		case e.Kind == node.InsertMedia && d.Media != nil:
			return d.Media.AttachMedia(ctx, o.n, e.Device, e.URL, p)
		case e.Kind == node.EjectMedia && d.Media != nil:
			return d.Media.DetachMedia(ctx, o.n, e.Devices, p)
		case e.Kind == node.SwitchIndicator && d.Indicators != nil:
			return d.Indicators.SetIndicator(ctx, o.n, e.Device, e.Mode, p)
		case e.Kind == node.SwitchBootMode && d.BootMode != nil:
			return d.BootMode.SetBootMode(ctx, o.n, e.Mode, p)
		case e.Kind == node.SwitchSecureBoot && d.SecureBoot != nil:
			return d.SecureBoot.SetSecureBoot(ctx, o.n, e.On, p)
		default:
			return Unsupported("", o.n, string(e.Kind))
		}
	})
	if strings.ContainsAny(e.URL, "@?") { // BMCs quote the URL in errors, and this one may hold a password or a signature
		done.Err = strings.ReplaceAll(done.Err, e.URL, node.Masked)
	}
	if finished && done.Err == "" && !d.Caps.Recorded && (e.Kind == node.SwitchBootMode || e.Kind == node.SwitchSecureBoot) {
		ctx, cancel := b.context(o.r.Waits)
		defer cancel()
		done.Learned = o.readBootSettings(ctx)
	}
	return done, finished
}

// readBootSettings reads the boot mode and secure boot, as far as the driver has them.
func (o *Op) readBootSettings(ctx context.Context) *node.Learned {
	l, d := &node.Learned{}, o.r.Driver(o.n, "management")
	if d != nil && d.BootMode != nil {
		l.BootMode = readOptional(ctx, o, "boot mode", d.BootMode.BootMode)
	}
	if d != nil && d.SecureBoot != nil {
		l.SecureBoot = readOptional(ctx, o, "secure boot", d.SecureBoot.SecureBoot)
	}
	return l
}

// readOptional returns the zero value when the read fails: many BMCs lack one of these resources, and the node works without it.
func readOptional[T any](ctx context.Context, o *Op, what string, read func(context.Context, *node.Node) (T, error)) (zero T) {
	value, err := read(ctx, o.n)
	if err != nil {
		o.r.Logger.Info("the BMC did not report an optional value", "node", o.n.UUID, "what", what, "error", err)
		return zero
	}
	return value
}
