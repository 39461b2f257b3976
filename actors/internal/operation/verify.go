// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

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
	if !d.Caps.Looks {
		return o.learn(ctx, d, state), true
	}

	inLook := bmc.WithLook(ctx, o.look)
	done := o.learn(inLook, d, state)
	switch err := o.closeLook(inLook, ctx, d); {
	case o.r.Waits.Err() != nil:
		return node.Done{}, false
	case errors.Is(err, bmc.ErrOtherMachine):
		return node.Done{ReadErr: "another machine has begun to answer at the BMC's address: check the address, and try again"}, true
	case err != nil && o.needsSerial(nil): // F6: a verification is the only comparison
		return node.Done{ReadErr: "the serial number could not be confirmed, so try again: " + err.Error()}, true
	case err != nil: // the login works, but nothing shows whose settings these are
		o.r.Logger.Info("the BMC did not show its machine again, so its settings are dropped", "node", o.n.UUID, "error", err)
		return node.Done{State: state, Learned: &node.Learned{}}, true
	}
	return done, true
}

// closeLook returns nil if a fresh reading shows the machine with which a look has begun (I2).
func (o *Op) closeLook(inLook, fresh context.Context, d *bmc.Driver) error {
	first, err := d.Identifier.ReadIdentity(inLook, o.n)
	if err != nil {
		return err
	}
	last, err := d.Identifier.ReadIdentity(fresh, o.n)
	switch {
	case err != nil || last == first:
		return err
	case !first.Admits(last):
		return bmc.ErrOtherMachine
	default: // a value has come or gone, so the driver must compare it with the node's
		_, err = d.Power.PowerState(fresh, o.n)
		return err
	}
}

// learn reads what verification caches (spec power.md section 8).
func (o *Op) learn(ctx context.Context, d *bmc.Driver, state node.PowerState) node.Done {
	l := &node.Learned{}
	done := node.Done{State: state, Learned: l}
	var parts sync.WaitGroup
	read := func(part func()) {
		if d.Caps.Looks {
			parts.Go(part)
		} else {
			part()
		}
	}

	read(func() {
		boot := o.readBootSettings(ctx)
		l.BootMode, l.SecureBoot = boot.BootMode, boot.SecureBoot
	})
	if d := o.r.Driver(o.n, "bios"); d != nil && d.BIOS != nil {
		read(func() { l.BIOS = readOptional(ctx, o, "BIOS settings", d.BIOS.BIOSSettings) })
	}
	if d := o.r.Driver(o.n, "firmware"); d != nil && d.Firmware != nil {
		read(func() { l.Firmware = readOptional(ctx, o, "firmware versions", d.Firmware.FirmwareComponents) })
	}
	read(func() { o.learnMachine(ctx, d, &done) })
	if d.Inventory != nil {
		read(func() { l.Inventory = readOptional(ctx, o, "firmware inventory", d.Inventory.FirmwareInventory) })
	}
	parts.Wait()
	return done
}

// learnMachine reads vendor, identity and nameplate.
func (o *Op) learnMachine(ctx context.Context, d *bmc.Driver, done *node.Done) {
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
