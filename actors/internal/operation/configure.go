// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"ferrite/actors/internal/latency"
	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/inventory/health"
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

// readConfiguration reads what verification caches: boot settings, BIOS settings and firmware versions (spec power.md section 8).
func (o *Op) readConfiguration(ctx context.Context) *node.Learned {
	l := o.readBootSettings(ctx)
	if d := o.r.Driver(o.n, "bios"); d != nil && d.BIOS != nil {
		l.BIOS = readOptional(ctx, o, "BIOS settings", d.BIOS.BIOSSettings)
	}
	if d := o.r.Driver(o.n, "firmware"); d != nil && d.Firmware != nil {
		l.Firmware = readOptional(ctx, o, "firmware versions", d.Firmware.FirmwareComponents)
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

// withConductor names this conductor where another might have succeeded. No peer tries an unverified login (S21, A6).
func (o *Op) withConductor(err error) string {
	cause := bmc.ContactOf(err)
	dependsOnHost := cause == health.Silent || cause == health.UnknownName || cause == health.UntrustedCertificate
	if !dependsOnHost || o.r.HasPeers == nil || !o.r.HasPeers() {
		return err.Error()
	}
	return fmt.Sprintf("%v (only conductor %s has tried, so check from its host)", err, o.n.Owner.Name)
}

// verify checks credentials by reading the power state, and detects the vendor (spec power.md section 8).
func (o *Op) verify() (node.Done, bool) {
	d := o.r.Driver(o.n, "power")
	if d == nil || d.Power == nil {
		return node.Done{ReadErr: NotBuilt(o.n, "power").Err}, true
	}
	if d.Validate != nil {
		if err := d.Validate(o.n); err != nil {
			return node.Done{ReadErr: err.Error()}, true
		}
	}
	b := o.newBudget(d, d.Caps.Finish)
	state, err := o.ask(d, b)
	if o.r.Waits.Err() != nil {
		return node.Done{}, false
	}
	if err != nil {
		return node.Done{
			ReadErr: o.withConductor(err), LoginRefused: errors.Is(err, bmc.ErrLogin), Refused: bmc.RefusalIn(err),
			Demanded: bmc.ContactOf(err) == health.DemandsPassword,
		}, true
	}
	ctx, cancel := b.context(o.r.Waits)
	defer cancel()
	done := node.Done{State: state, Learned: o.readConfiguration(ctx)}
	if v, _ := o.n.Properties["vendor"].(string); v == "" && d.Identity != nil {
		if vendor, err := d.Identity.Vendor(ctx, o.n); err == nil {
			done.Vendor = vendor
		}
	}
	if d.Identifier != nil && !o.n.Machine.AskedBMC() {
		done.Machine = readOptional(ctx, o, "identity", func(ctx context.Context, n *node.Node) (*node.Identity, error) {
			found, err := d.Identifier.ReadIdentity(ctx, n)
			return &found, err
		})
	}
	if d.Nameplate != nil {
		done.Learned.Nameplate = o.readNameplate(ctx, d, done.Machine)
	}
	if plate := done.Learned.Nameplate; d.Caps.SerialOnPlate && done.Machine != nil && plate != nil {
		done.Machine.Serial = plate.Serial
	}
	if d.Inventory != nil {
		done.Learned.Inventory = readOptional(ctx, o, "firmware inventory", d.Inventory.FirmwareInventory)
	}
	return done, true
}

// readNameplate asks again, with more time, if only the serial number can tell the machine from another node's (I6),
// or if the node expects a certain one (F6). seen and the result may be nil.
func (o *Op) readNameplate(ctx context.Context, d *bmc.Driver, seen *node.Identity) *node.Nameplate {
	const what = "model and serial number"
	plate := readOptional(ctx, o, what, d.Nameplate.Nameplate)
	lacksSerial := d.Caps.SerialOnPlate && (plate == nil || plate.Missing != "")
	if !lacksSerial || !o.needsSerial(seen) {
		return plate
	}

	idle := o.n.Clone()
	idle.Intent = nil // a driver hurries for the sake of an operation
	patiently := func(ctx context.Context, _ *node.Node) (*node.Nameplate, error) {
		return d.Nameplate.Nameplate(ctx, idle)
	}
	return cmp.Or(readOptional(ctx, o, what, patiently), plate)
}

func (o *Op) needsSerial(seen *node.Identity) bool {
	isExpected := node.Text(o.n.DriverInfo[node.ExpectedSerialKey]) != ""
	return isExpected || seen != nil && len(o.r.Holders(o.n, *seen)) > 0
}
