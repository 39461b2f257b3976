// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"fmt"
	"strings"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/bmc"
	"ferrite/node"
)

// configure changes virtual media, an indicator, the boot mode or secure boot under a permit.
func (f *Fleet) configure(self *actor.PID, n *node.Node, e node.Effect) (node.Done, bool) {
	d := f.driver(n, "management")
	if d == nil {
		return notBuilt(n, "management"), true
	}
	b := newBudget(d, d.Caps.Finish)
	done, finished := f.change(self, n, opOther, b, func(ctx context.Context, p bmc.Permit) error {
		switch {
		case e.Kind == node.InsertMedia && d.Media != nil:
			return d.Media.AttachMedia(ctx, n, e.Device, e.URL, p)
		case e.Kind == node.EjectMedia && d.Media != nil:
			return d.Media.DetachMedia(ctx, n, e.Devices, p)
		case e.Kind == node.SwitchIndicator && d.Indicators != nil:
			return d.Indicators.SetIndicator(ctx, n, e.Device, e.Mode, p)
		case e.Kind == node.SwitchBootMode && d.BootMode != nil:
			return d.BootMode.SetBootMode(ctx, n, e.Mode, p)
		case e.Kind == node.SwitchSecureBoot && d.SecureBoot != nil:
			return d.SecureBoot.SetSecureBoot(ctx, n, e.On, p)
		default:
			return unsupportedFeature(n, string(e.Kind))
		}
	})
	if strings.ContainsAny(e.URL, "@?") { // BMCs quote the URL in errors, and this one may hold a password or a signature
		done.Err = strings.ReplaceAll(done.Err, e.URL, node.Masked)
	}
	if finished && done.Err == "" && !d.Caps.Recorded && (e.Kind == node.SwitchBootMode || e.Kind == node.SwitchSecureBoot) {
		ctx, cancel := b.context(f.ctx)
		defer cancel()
		done.Learned = f.readBootSettings(ctx, n)
	}
	return done, finished
}

func unsupportedFeature(n *node.Node, feature string) error {
	return &node.Error{Node: n.UUID, Kind: node.Unsupported, Text: fmt.Sprintf("Driver %s does not support %s (disabled or not implemented).", n.Driver, feature)}
}

// readBootSettings reads the boot mode and secure boot, as far as the driver has them.
func (f *Fleet) readBootSettings(ctx context.Context, n *node.Node) *node.Learned {
	l, d := &node.Learned{}, f.driver(n, "management")
	if d != nil && d.BootMode != nil {
		l.BootMode = readOptional(ctx, f, n, "boot mode", d.BootMode.BootMode)
	}
	if d != nil && d.SecureBoot != nil {
		l.SecureBoot = readOptional(ctx, f, n, "secure boot", d.SecureBoot.SecureBoot)
	}
	return l
}

// readConfiguration reads what verification caches: boot settings, BIOS settings and firmware versions (spec power.md section 8).
func (f *Fleet) readConfiguration(ctx context.Context, n *node.Node) *node.Learned {
	l := f.readBootSettings(ctx, n)
	if d := f.driver(n, "bios"); d != nil && d.BIOS != nil {
		l.BIOS = readOptional(ctx, f, n, "BIOS settings", d.BIOS.BIOSSettings)
	}
	if d := f.driver(n, "firmware"); d != nil && d.Firmware != nil {
		l.Firmware = readOptional(ctx, f, n, "firmware versions", d.Firmware.FirmwareComponents)
	}
	return l
}

// readOptional returns the zero value when the read fails: many BMCs lack one of these resources, and the node works without it.
func readOptional[T any](ctx context.Context, f *Fleet, n *node.Node, what string, read func(context.Context, *node.Node) (T, error)) (zero T) {
	value, err := read(ctx, n)
	if err != nil {
		f.cfg.Logger.Info("the BMC did not report an optional value", "node", n.UUID, "what", what, "error", err)
		return zero
	}
	return value
}

func readMedia(ctx context.Context, d *bmc.Driver, n *node.Node) (any, error) {
	if d.Media == nil {
		return nil, unsupportedFeature(n, "virtual media")
	}
	all, err := d.Media.MediaSlots(ctx, n)
	return node.MediaSlots{All: all}, err
}

func readIndicators(ctx context.Context, d *bmc.Driver, n *node.Node) (any, error) {
	if d.Indicators == nil {
		return nil, unsupportedFeature(n, "indicators")
	}
	all, err := d.Indicators.Indicators(ctx, n)
	return node.Indicators{All: all}, err
}
