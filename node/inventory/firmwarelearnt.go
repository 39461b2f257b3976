// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"slices"
	"time"

	"ferrite/node"
)

// Learnt returns a copy of x, which may be nil, with all that a driver has reported.
func (x *Firmware) Learnt(uuid string, l *node.Learned, now time.Time) *Firmware {
	y := x.Merge(uuid, l.Firmware, now)
	if l.Nameplate != nil {
		y.SetNameplate(*l.Nameplate, now)
	}
	if l.Inventory != nil {
		y.SetInventory(*l.Inventory, now)
	}
	wholeMachine := l.Nameplate != nil && len(l.Firmware) > 0 // a step may report only what it has flashed
	for i, c := range y.Components {
		listed := slices.ContainsFunc(l.Firmware, func(r node.FirmwareComponent) bool { return r.Component == c.Component })
		y.Components[i].Unlisted = !listed && (wholeMachine || c.Unlisted)
	}
	return y
}
