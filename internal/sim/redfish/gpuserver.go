// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"ferrite/internal/sim"
)

const firmwareInventory = root + "/UpdateService/FirmwareInventory"

// partKind is the parts of a GPU server that take one image, whose file name begins with the kind: gpu-96.00.99.00.01.bin.
type partKind struct {
	kind, id, version string // id has a place for the number
	count             int    // 0 = one for each GPU
	readOnly          bool
}

var partKinds = []partKind{
	{kind: "gpu", id: "HGX_FW_GPU_SXM_%d", version: "96.00.89.00.01"},
	{kind: "erot", id: "HGX_FW_ERoT_GPU_SXM_%d", version: "00.02.0150.0000_n00"},
	{kind: "inforom", id: "HGX_InfoROM_GPU_SXM_%d", version: "G520.0200.00.05", readOnly: true},
	{kind: "retimer", id: "HGX_FW_PCIeRetimer_%d", version: "2.7.20"},
	{kind: "cx7", id: "CX7_%d", version: "28.39.1002"},
	{kind: "nvme", id: "NVMe_%d", version: "GDC5602Q", readOnly: true},
	{kind: "nvswitch", id: "HGX_FW_NVSwitch_%d", version: "96.10.4A.00.01", count: 4},
	{kind: "psu", id: "PSU_%d", version: "2.4.1", count: 6},
	{kind: "cpld", id: "CPLD_%d", version: "0.2.1.8", count: 2},
	{kind: "fpga", id: "HGX_FW_FPGA_%d", version: "2.37", count: 1},
	{kind: "tpm", id: "TPM_%d", version: "nil", count: 1, readOnly: true},
}

func (b *BMC) isGPUServer() bool { return b.hardware().GPUModel != "" }

// partVersion returns where the version of the parts that an image's file name stands for is kept; nil = it names none.
func (b *BMC) partVersion(image string) *string {
	kind, _, _ := strings.Cut(image, "-")
	i := slices.IndexFunc(partKinds, func(k partKind) bool { return k.kind == kind })
	if i < 0 || !b.isGPUServer() {
		return nil
	}
	if b.partVersions == nil {
		for _, k := range partKinds {
			b.partVersions = append(b.partVersions, k.version)
		}
		b.partVersions[0] = cmp.Or(b.hardware().GPUFirmware, b.partVersions[0])
	}
	return &b.partVersions[i]
}

// firmwareEntries lists the running images among those that do not run. Dell's IDs change with the version.
func (c *call) firmwareEntries() (all []object) {
	add := func(state, id, version string, readOnly bool) {
		name := id
		if c.name == "dell" {
			id = fmt.Sprintf("%s-0-%s__%s", state, version, id)
		} else if state != "Installed" {
			id += "-Backup"
		}
		all = append(all, object{"@odata.id": firmwareInventory + "/" + id, "Id": id, "Name": name, "Version": version, "Updateable": !readOnly, "Status": status("OK")})
	}
	add("Installed", "BIOS", c.biosVersion, false)
	add("Previous", "BIOS", "0.9", false)
	add("Installed", "BMC", c.bmcVersion, false)
	add("Previous", "BMC", "0.9", false)
	if !c.isGPUServer() {
		return all
	}
	for _, k := range partKinds {
		for i := range cmp.Or(k.count, c.hardware().GPUs) {
			add("Installed", fmt.Sprintf(k.id, i+1), *c.partVersion(k.kind), k.readOnly)
		}
	}
	return all
}

// gpuServerRoutes adds the firmware inventory, and what a GPU server has. With a baseboard, the GPUs are its processors.
func (v *vendor) gpuServerRoutes(r routes) {
	r.list(firmwareInventory, (*call).firmwareEntries)
	list := r[firmwareInventory][http.MethodGet]
	r.get(firmwareInventory, func(c *call) answer {
		if c.fault == NoFirmwareList {
			return failure(http.StatusInternalServerError, "Base.1.8.InternalError", "The request failed because of an internal error.")
		}
		return list(c)
	})
	r.amend(root+"/UpdateService", func(_ *call, o object) { o["FirmwareInventory"] = link(firmwareInventory) })
	owner := v.system
	if v.baseboard {
		owner = baseboard
		r.list(owner+"/Processors", func(*call) []object { return nil })
		r.amendIf(owner, (*BMC).isGPUServer, func(_ *call, o object) { o["Processors"] = link(owner + "/Processors") })
	}
	r.amendIf(owner+"/Processors", (*BMC).isGPUServer, func(c *call, o object) {
		members, _ := o["Members"].([]object)
		for i := range c.hardware().GPUs {
			members = append(members, link(fmt.Sprintf("%s/GPUs/GPU_SXM_%d", owner, i+1)))
		}
		o["Members"], o["Members@odata.count"] = members, len(members)
	})
	r.get(owner+"/GPUs/*", func(c *call) answer {
		health := "OK"
		if _, dead := c.machine.Broken(sim.DeadGPU, ""); dead && c.id == "GPU_SXM_1" {
			health = "Critical"
		}
		return found(object{"ProcessorType": "GPU", "Name": "Processor", "Manufacturer": "NVIDIA", "Model": c.hardware().GPUModel, "Status": status(health)})
	})
	v.namelessRoutes(r)
}

// namelessRoutes moves a machine's identity from its system to its chassis.
func (v *vendor) namelessRoutes(r routes) {
	nameless := func(b *BMC) bool { return b.fault == NamelessSystem }
	r.amendIf(v.system, nameless, func(_ *call, o object) {
		for _, key := range []string{"Manufacturer", "Model", "SerialNumber", "SKU"} {
			delete(o, key)
		}
	})
	r.amendIf(v.chassis, nameless, func(c *call, o object) {
		h := c.hardware().OrPlain(c.index)
		o["Manufacturer"], o["Model"], o["SerialNumber"] = h.Vendor, h.Model, h.Serial
	})
}

// amendIf is amend for the BMCs to which something applies.
func (r routes) amendIf(p string, applies func(*BMC) bool, change func(*call, object)) {
	r.amend(p, func(c *call, o object) {
		if applies(c.BMC) {
			change(c, o)
		}
	})
}
