// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"cmp"
	"fmt"
)

// Hardware describes a machine to its BMC and its agent. For a zero field, each of them has a plain default.
type Hardware struct {
	Vendor, Model, Serial string
	CPUModel              string
	CPUs, MemoryMB        int    // CPUs counts threads
	BIOS, BMC, NIC        string // firmware versions at the start; IPMI can only report a BMC version like 2.14
	Switch, SwitchPort    string // what the network card receives by LLDP
	GPUs                  int
	GPUModel              string // makes it a GPU server, whose Redfish BMC names the GPUs and has a firmware inventory
	GPUFirmware           string // their version at the start
}

// OrPlain fills in what the FRU and the agent of machine i report by default.
func (h Hardware) OrPlain(i int) Hardware {
	h.Vendor, h.Model, h.Serial = cmp.Or(h.Vendor, "Ferrite"), cmp.Or(h.Model, "Simulated machine"), cmp.Or(h.Serial, fmt.Sprint("SIM-", i))
	h.CPUModel, h.CPUs, h.MemoryMB = cmp.Or(h.CPUModel, "Simulated CPU"), cmp.Or(h.CPUs, 4), cmp.Or(h.MemoryMB, 8192)
	h.BIOS, h.BMC = cmp.Or(h.BIOS, "1.0"), cmp.Or(h.BMC, "2.03")
	return h
}

// AsGPUServer turns a machine into the model G800: eight named GPUs, and about 70 entries in its firmware inventory.
func (h Hardware) AsGPUServer() Hardware {
	h.Model, h.CPUs, h.MemoryMB, h.GPUs, h.GPUModel = "G800", 224, 2048<<10, 8, "H100 80GB HBM3"
	h.GPUFirmware = cmp.Or(h.GPUFirmware, "96.00.89.00.01")
	return h
}

// Hardware describes machine i.
func (f *Fleet) Hardware(i int) (h Hardware) {
	if f.cfg.Hardware != nil {
		h = f.cfg.Hardware(i)
	}
	if i < len(f.bmcs) { // a chassis controller has no board
		h.Serial = cmp.Or(f.bmcs[i].Board().Serial, h.Serial)
	}
	return h
}

// MixedHardware is a fleet of two models that alternate every eight machines. Every fifth machine has an old BIOS, every seventh an old BMC.
// The last four of each 64 are GPU servers instead.
func MixedHardware(i int) Hardware {
	h := Hardware{
		Vendor: "Acme", Model: "C100", Serial: fmt.Sprintf("AC%06d", i), CPUs: 64, MemoryMB: 256 << 10, BIOS: "2.10.1", BMC: "7.10",
		Switch: fmt.Sprint("leaf", i/48), SwitchPort: fmt.Sprint("Ethernet", i%48+1),
	}
	if i/8%2 == 1 {
		h.Model, h.CPUs, h.MemoryMB, h.GPUs = "G400", 128, 1024<<10, 4
	}
	if i%64 >= 60 {
		h = h.AsGPUServer()
	}
	if i%5 == 1 {
		h.BIOS = "2.9.4"
	}
	if i%7 == 2 {
		h.BMC = "7.02"
	}
	return h
}
