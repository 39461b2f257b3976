// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"time"

	"ferrite/node"
)

// Look reads the machine's power state and boot device. It sends no command, and leaves out what the BMC does not tell.
func (o *Op) Look() node.Sight {
	var v node.Sight
	d := o.r.Driver(o.n, "power")
	if d == nil || d.Power == nil {
		return v
	}
	b := o.newBudget(d, d.Caps.Finish)
	state, err := o.ask(d, b)
	if err != nil {
		return v
	}
	v.Power = state.Settled()
	if m := o.r.Driver(o.n, "management"); m != nil && m.Boot != nil {
		ctx, cancel := o.newBudget(d, d.Caps.Finish).context(o.r.Waits)
		defer cancel()
		bare := o.n.Clone()
		bare.DriverInternalInfo = nil // a driver would answer with a boot device that the record has stored
		boot, err := m.Boot.BootDevice(ctx, bare)
		v.BootsDisk = err == nil && boot.Persistent && boot.Device == "disk"
	}
	return v
}

// Reaches reports whether the machine shows a power state before end. It sends no command, and gives up at the first failed reading.
func (o *Op) Reaches(want node.PowerState, end time.Time) bool {
	d := o.r.Driver(o.n, "power")
	if d == nil || d.Power == nil {
		return false
	}

	for pause := o.r.FirstRead; ; pause *= 2 {
		var s reading
		s.read(o, d, time.Until(end))
		if s.state == want {
			return true
		}
		if s.err != nil || pause >= time.Until(end) || !o.r.Sleep(pause) {
			return false
		}
	}
}

// awaitOff reads the power state until the effect's time has passed. It reports "off" only after two such readings in a row, because some
// machines are off for a moment when they reboot.
func (o *Op) awaitOff(e node.Effect) (done node.Done, finished bool) {
	d, end := o.r.Driver(o.n, "power"), time.Now().Add(e.Timeout)
	for wasOff := false; wasOff || time.Now().Before(end); {
		if !o.r.Sleep(e.Pause) {
			return node.Done{}, false
		}
		if d == nil || d.Power == nil {
			continue
		}
		state, err := o.ask(d, o.newBudget(d, d.Caps.Finish))
		off := err == nil && state == node.PowerOff
		if off && wasOff {
			return node.Done{State: node.PowerOff}, true
		}
		wasOff = off
	}
	return node.Done{}, o.r.Waits.Err() == nil
}
