// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import "ferrite/node"

// Look reads the machine's power state and boot device. It sends no command, and leaves out what the BMC does not tell.
func (o *Op) Look() node.Sight {
	var v node.Sight
	d := o.r.Driver(o.n, "power")
	if d == nil || d.Power == nil {
		return v
	}
	b := newBudget(d, d.Caps.Finish)
	state, err := o.ask(d, b)
	if err != nil {
		return v
	}
	v.Power = state.Settled()
	if m := o.r.Driver(o.n, "management"); m != nil && m.Boot != nil {
		ctx, cancel := newBudget(d, d.Caps.Finish).context(o.r.Waits)
		defer cancel()
		bare := o.n.Clone()
		bare.DriverInternalInfo = nil // a driver would answer with a boot device that the record has stored
		boot, err := m.Boot.BootDevice(ctx, bare)
		v.BootsDisk = err == nil && boot.Persistent && boot.Device == "disk"
	}
	return v
}
