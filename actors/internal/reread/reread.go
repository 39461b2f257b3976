// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reread

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// Bounds of the pending values in a record.
const (
	maxPendingBytes = 32 << 10
	maxValueBytes   = 1024
)

// Settings adds a node's BIOS settings to a reading of its firmware. It reuses the stored descriptions of the settings, whose registry
// is large, while the BIOS has the same version and the same names.
func Settings(ctx context.Context, d *bmc.Driver, store persistence.Reader, n *node.Node, l *node.Learned) error {
	if d == nil || d.BIOSValues == nil {
		return nil
	}
	values, err := d.BIOSValues.BIOSValues(ctx, n)
	if err != nil || len(values.Current) == 0 { // a BMC may show none while the machine starts
		return err
	}
	stored, _ := persistence.One[inventory.BIOS](store, n.UUID)
	settings := withValues(stored, values.Current)
	if settings == nil || hasOtherBIOS(n, l) {
		if settings, err = d.BIOS.BIOSSettings(ctx, n); err != nil || len(settings) == 0 {
			return err
		}
	}
	l.BIOS, l.PendingBIOS = settings, pending(settings, values)
	return nil
}

func hasOtherBIOS(n *node.Node, l *node.Learned) bool {
	known, _ := n.Summary().Component("bios")
	return slices.ContainsFunc(l.Firmware, func(c node.FirmwareComponent) bool { return c.Component == "bios" && c.Version != known.Version })
}

// withValues returns the stored settings with the present values; nil = they have other names.
func withValues(stored *inventory.BIOS, values map[string]string) []node.BIOSSetting {
	if stored == nil || len(stored.Settings) != len(values) {
		return nil
	}
	settings := slices.Clone(stored.Settings)
	for i, s := range settings {
		value, ok := values[s.Name]
		if !ok {
			return nil
		}
		if s.Type != "Password" {
			settings[i].Value = value
		}
	}
	return settings
}

// pending returns the values that the next boot changes, without secrets.
func pending(settings []node.BIOSSetting, values bmc.BIOSValues) map[string]string {
	changes, size := map[string]string{}, 0
	for _, s := range settings {
		next, staged := values.Next[s.Name]
		if !staged || next == values.Current[s.Name] || len(next) > maxValueBytes {
			continue
		}
		if size += len(s.Name) + len(next); size > maxPendingBytes {
			break
		}
		s.Value = next
		changes[s.Name] = s.WithoutSecret().Value
	}
	return changes
}

// Unchanged reports whether storing a reading would change only times, and BIOS settings other than the named ones, of which some
// change at each boot.
func Unchanged(store persistence.Reader, n *node.Node, l *node.Learned, named []string) bool {
	old, ok := persistence.One[inventory.Firmware](store, n.UUID)
	if !ok || n.Hardware == nil || !n.Hardware.ReadAt.Equal(old.InventoryReadAt) { // a record of 0.3.0 lacks a part of the summary
		return false
	}
	next := old.Learnt(n.UUID, l, time.Time{})
	if !slices.Equal(old.Components, next.Components) || old.Nameplate != next.Nameplate || !reflect.DeepEqual(old.Inventory, next.Inventory) {
		return false
	}
	if l.BIOS == nil {
		return true
	}
	bios, ok := persistence.One[inventory.BIOS](store, n.UUID)
	return ok && maps.Equal(bios.Pending, l.PendingBIOS) && maps.Equal(valuesOf(bios.Settings, named), valuesOf(l.BIOS, named))
}

// valuesOf returns the values of the settings with these sorted names, as they are stored.
func valuesOf(settings []node.BIOSSetting, names []string) map[string]string {
	values := map[string]string{}
	for _, s := range settings {
		if _, named := slices.BinarySearch(names, s.Name); named {
			values[s.Name] = s.WithoutSecret().Value
		}
	}
	return values
}
