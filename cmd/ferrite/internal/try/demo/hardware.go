// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"fmt"

	"ferrite/internal/sim"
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

// demoDefects are the broken machines by their index. Four neighbours share a dead socket strip, and one of the others speaks Redfish.
var demoDefects = map[int][]sim.Defect{
	0:              {sim.StoppedFan, sim.LostSupply},
	2*rackSize + 4: {sim.LostSupply}, 2*rackSize + 5: {sim.LostSupply}, 2*rackSize + 6: {sim.LostSupply}, 2*rackSize + 7: {sim.LostSupply},
	4*rackSize - 3: {sim.HotInlet, sim.LostSupply},
	5*rackSize + 2: {sim.OpenChassis},
}

// healthTurns is the interval of the health checks in turns of the power sync. A machine's first check comes after a fifteenth of it.
const healthTurns = 12
