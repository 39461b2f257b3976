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

// These are the other versions of the baselines. The site serves the images of the new ones.
const (
	gpuBIOS = "1.6.0"
	newBMC  = "7.10"
	bmcFile = "bmc-" + newBMC + ".bin"
	oldGPU  = "96.00.89.00.01"
	newGPU  = "96.00.99.00.01"
	gpuFile = "gpu-" + newGPU + ".bin"
)

// gpuDrift is the last machine of the first rack of GPU servers. It and the one before it have old GPU firmware, and it has a BIOS setting
// that somebody has changed.
const gpuDrift = 5*rackSize - 1

// The machines from staleFrom up to staleTo have the old BIOS. They speak Redfish, so they can be updated.
const staleFrom, staleTo = rackSize - 2, rackSize

// demoHardware describes machine i. Every fifth rack has GPU servers, and a few machines have missed a firmware update.
func demoHardware(i int) sim.Hardware {
	rack, unit := i/rackSize+1, i%rackSize+1
	h := sim.Hardware{
		Vendor: "Acme", Model: "C100", Serial: fmt.Sprintf("AC%06d", i+1), CPUs: 64, MemoryMB: 256 << 10, BIOS: newBIOS, BMC: newBMC,
		Switch: fmt.Sprintf("leaf%02d", rack), SwitchPort: fmt.Sprint("Ethernet", unit),
	}
	if rack%5 == 0 {
		h.BIOS, h.GPUFirmware = gpuBIOS, newGPU
		h = h.AsGPUServer()
	}
	if i == gpuDrift-1 || i == gpuDrift {
		h.GPUFirmware = oldGPU
	}
	if i >= staleFrom && i < staleTo {
		h.BIOS = oldBIOS
	}
	if i%47 == 2 || i == gpuDrift {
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
