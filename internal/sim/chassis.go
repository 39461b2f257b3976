// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"fmt"
	"net/netip"
)

// With Config.Blades, the BMCs have no network addresses. They sit on the buses of chassis controllers, which have the sessions and
// pass commands on (relay.go). A controller also obeys commands for itself, so that a test can see one that has missed its blade.
const (
	maxBlades    = 60
	firstSlot    = 0x82 // the bus address of a chassis' first blade; addresses are even
	bladeChannel = 7
	// With Config.Dual, the slots are transit controllers on transitChannel, and all blades have the same address behind them.
	transitChannel = 0
	dualAddress    = 0x72
	ownAddress     = 0x20
)

// hop is a controller on a bus.
type hop struct{ channel, address byte }

// controllers is the number of chassis controllers.
func (c Config) controllers() int {
	if c.Blades == 0 {
		return 0
	}
	return (c.BMCs + c.Blades - 1) / c.Blades
}

func (c Config) validateBlades() error {
	switch {
	case c.Blades < 0 || c.Blades > maxBlades:
		return fmt.Errorf("blades is %d: wanted 0 to %d in each chassis", c.Blades, maxBlades)
	case c.Blades == 0 && (c.Dual || len(c.BridgeFaults) > 0):
		return fmt.Errorf("dual bridging and bridge faults need blades: wanted 1 to %d in each chassis", maxBlades)
	default:
		return checkFaults(c.BridgeFaults)
	}
}

// Controller is the BMC that answers at Addr(i): the controller of blade i's chassis, or BMC i itself in a fleet without blades.
func (f *Fleet) Controller(i int) *BMC { return &f.front[i/max(f.cfg.Blades, 1)] }

// isController reports whether the BMC is a chassis controller. Their indexes follow those of the machines.
func (b *BMC) isController() bool { return b.index >= len(b.f.bmcs) }

// isBlade reports whether the BMC is reached through a chassis controller.
func (b *BMC) isBlade() bool { return b.f.cfg.Blades > 0 && !b.isController() }

// address is where the packets of the BMC's sessions come from.
func (b *BMC) address() netip.AddrPort {
	if b.isController() {
		return b.f.Addr((b.index - len(b.f.bmcs)) * b.f.cfg.Blades)
	}
	return b.f.Addr(b.index)
}

// path lists the hops from its chassis controller to blade i.
func (f *Fleet) path(i int) []hop {
	slot := byte(firstSlot + 2*(i%f.cfg.Blades))
	if f.cfg.Dual {
		return []hop{{transitChannel, slot}, {bladeChannel, dualAddress}}
	}
	return []hop{{bladeChannel, slot}}
}

// slot returns the blade of a controller's chassis whose path begins with a bus address, nil = the slot is empty.
func (b *BMC) slot(address byte) *BMC {
	f := b.f
	slot := (int(address) - firstSlot) / 2
	i := (b.index-len(f.bmcs))*f.cfg.Blades + slot
	inChassis := address >= firstSlot && address%2 == 0 && slot < f.cfg.Blades
	if !inChassis || i >= len(f.bmcs) {
		return nil
	}
	return &f.bmcs[i]
}

// Bridging returns the keys of driver_info that lead to blade i. It is empty in a fleet without blades.
func (f *Fleet) Bridging(i int) map[string]any {
	info := map[string]any{}
	if f.cfg.Blades == 0 {
		return info
	}
	put := func(role string, h hop) {
		info["ipmi_"+role+"_channel"], info["ipmi_"+role+"_address"] = fmt.Sprint(h.channel), fmt.Sprintf("%#x", h.address)
	}
	path := f.path(i)
	info["ipmi_bridging"] = "single"
	if put("target", path[len(path)-1]); f.cfg.Dual {
		info["ipmi_bridging"] = "dual"
		put("transit", path[0])
	}
	return info
}
