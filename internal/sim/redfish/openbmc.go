// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"maps"
	"net/http"
	"net/netip"
)

// The faults of OpenBMC's bmcweb while one of the daemons behind it fails.
const (
	PartialSystem   Fault = "partial-system"
	PartialNameless Fault = "partial-nameless"
)

// PassesOff is how OpenBMC restarts a machine gracefully.
const PassesOff Fault = "passes-off"

// restartThroughOff begins such a restart, which no shutdown ends.
func (c *call) restartThroughOff(from netip.AddrPort) {
	c.after(transitionTime, func() {
		if c.machine.Control("soft off", from) {
			c.machine.SetPower(false) // a profile's shutdown would outlast the start below
		}
	})
	c.after(3*transitionTime, func() { c.machine.Control("power on", from) })
}

func (v *vendor) openBMCRoutes(r routes) {
	whole := r.find(v.system)[http.MethodGet]
	r.get(v.system, func(c *call) answer {
		a := whole(c)
		if c.fault != PartialSystem && c.fault != PartialNameless {
			return a
		}

		partial := failure(http.StatusInternalServerError, "Base.1.19.InternalError", "A part of the system cannot be read.")
		maps.Copy(partial.body, a.body)
		if c.fault == PartialNameless {
			delete(partial.body, "UUID")
			delete(partial.body, "SerialNumber")
		}
		return partial
	})
}
