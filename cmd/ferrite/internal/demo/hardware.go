// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"fmt"

	"ferrite/sim"
)

// These are the BIOS versions of the compute nodes. The site serves an update to the newer one.
const (
	oldBIOS  = "2.9.4"
	newBIOS  = "2.10.1"
	biosFile = "bios-" + newBIOS + ".bin"
)

// The machines from staleFrom up to staleTo have the old BIOS. They speak Redfish, so they can be updated.
const staleFrom, staleTo = rackSize - 2, rackSize

// demoHardware describes machine i. Every fifth rack has GPU servers, and a few machines have missed a firmware update.
func demoHardware(i int) sim.Hardware {
	rack, unit := i/rackSize+1, i%rackSize+1
	h := sim.Hardware{
		Vendor: "Acme", Model: "C100", Serial: fmt.Sprintf("AC%06d", i+1), CPUs: 64, MemoryMB: 256 << 10, BIOS: newBIOS, BMC: "7.10",
		Switch: fmt.Sprintf("leaf%02d", rack), SwitchPort: fmt.Sprint("Ethernet", unit),
	}
	if rack%5 == 0 {
		h.Model, h.CPUs, h.MemoryMB, h.GPUs, h.BIOS = "G400", 128, 1024<<10, 4, "1.6.0"
	}
	if i >= staleFrom && i < staleTo {
		h.BIOS = oldBIOS
	}
	if i%47 == 2 {
		h.BMC = "7.02"
	}
	return h
}

// logFaults fills a BMC's event log with the faults that its sensors report (IPMI 32.1).
func logFaults(b *sim.BMC) {
	const systemEvent = 0x02
	b.LogEvent(systemEvent, [13]byte{4: 0x20, 0, 4, 0x04, 0x31, 0x01, 0x52, 3, 4})       // a fan is below its critical speed
	b.LogEvent(systemEvent, [13]byte{4: 0x20, 0, 4, 0x08, 0x86, 0x6f, 0x03, 0xff, 0xff}) // a power supply has lost its input
}
