// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"fmt"
	"strings"

	"ferrite/internal/sim"
)

// hardwareRoutes adds what inspection and sensors read.
func (v *vendor) hardwareRoutes(r routes) {
	r.static(root+"/Chassis", collection(v.chassis))
	r.get(v.chassis, func(c *call) answer {
		o := object{"ChassisType": "RackMount", "UUID": c.uuid(2), "Status": status(c.health())}
		if o["PhysicalSecurity"] = (object{"IntrusionSensor": "Normal"}); c.has(sim.OpenChassis) {
			o["PhysicalSecurity"] = object{"IntrusionSensor": "HardwareIntrusion"}
		}
		for _, name := range []string{"Thermal", "Power", "NetworkAdapters", "PCIeDevices"} {
			o[name] = link(v.chassis + "/" + name)
		}
		return found(c.withLED(o))
	})
	v.subsystemRoutes(r)
	r.patch(v.chassis, (*call).patchLED)
	r.get(v.chassis+"/Thermal", (*call).thermal)
	r.get(v.chassis+"/Power", func(c *call) answer {
		supplies := []object{{
			"MemberId": "0", "Name": "PSU 1", "PowerCapacityWatts": 800, "LineInputVoltage": 230, "LastPowerOutputWatts": c.whenOn(180+c.index%40, 8),
			"SerialNumber": fmt.Sprintf("PS%06d", c.index), "Status": status("OK"),
		}}
		if name, lost := c.machine.Broken(sim.LostSupply, "PSU 2"); lost {
			supplies = append(supplies, object{
				"MemberId": "1", "Name": name, "LineInputVoltage": 0, "LastPowerOutputWatts": 0, "SerialNumber": fmt.Sprintf("PT%06d", c.index), "Status": status("Critical"),
			})
		}
		return found(object{"PowerSupplies": supplies})
	})
	r.list(v.system+"/Processors", func(c *call) (all []object) {
		h := c.hardware()
		threads := cmp.Or(h.CPUs, 32) / 2
		for _, id := range []string{"CPU1", "CPU2"} {
			all = append(all, object{
				"Id": id, "ProcessorType": "CPU", "ProcessorArchitecture": "x86", "InstructionSet": "x86-64", "Model": cmp.Or(h.CPUModel, "Simulated CPU"),
				"MaxSpeedMHz": 3000, "TotalCores": threads / 2, "TotalThreads": threads, "Status": status("OK"),
			})
		}
		return all
	})
	r.list(v.system+"/EthernetInterfaces", func(c *call) []object {
		all := []object{
			{"Id": "NIC1", "MACAddress": strings.ToUpper(c.s.fleet.MAC(c.index)), "SpeedMbps": 25000, "Status": status("OK")},
			{"Id": "NIC2", "MACAddress": "", "Status": object{"State": "Disabled"}},
		}
		if v.name == "supermicro" { // the USB link to the BMC has this address in every machine
			related := object{"HostInterface": link(v.manager + "/HostInterfaces/1")}
			all = append(all, object{"Id": "ToManager", "MACAddress": "BE:3A:F2:B6:05:9F", "Status": status("OK"), "Links": related})
		}
		return all
	})
	functions := v.chassis + "/PCIeDevices/1/PCIeFunctions"
	device := object{"PCIeFunctions": link(functions)}
	if v.name == "dell" {
		device = object{"Links": object{"PCIeFunctions": links(functions + "/0")}}
	}
	v.gpuRoutes(r)
	r.static(v.chassis+"/PCIeDevices/1", device)
	r.list(functions, func(*call) []object {
		return []object{{"Id": "0", "ClassCode": "0x020000", "VendorId": "0x15b3", "DeviceId": "0x1015"}}
	})
	r.list(v.chassis+"/NetworkAdapters", func(c *call) []object {
		adapters := []object{{
			"Id": "NIC.1", "Manufacturer": "Example", "Model": "25G Adapter", "Controllers": []object{{"FirmwarePackageVersion": c.nicVersion}},
			"Ports": link(v.chassis + "/NetworkAdapters/NIC.1/Ports"),
		}}
		if c.fault == TwoMakes {
			adapters = append(adapters, object{"Id": "NIC.2", "Manufacturer": "Other", "Model": "1G Adapter", "Controllers": []object{{"FirmwarePackageVersion": "219.0"}}})
		}
		return adapters
	})
	r.list(v.chassis+"/NetworkAdapters/NIC.1/Ports", func(c *call) []object {
		lldp := object{"ChassisId": "02:00:00:00:00:01", "PortId": fmt.Sprint("Ethernet", c.index%48+1), "SystemName": fmt.Sprint("leaf", c.index/48)}
		if h := c.hardware(); h.Switch != "" {
			lldp["SystemName"], lldp["PortId"] = h.Switch, h.SwitchPort
		}
		if c.fault == EmptySockets {
			lldp = object{"ChassisId": "", "PortId": "", "ManagementVlanId": 4095}
		}
		return []object{{"Id": "NIC1", "Ethernet": object{"LLDPReceive": lldp}}}
	})
}

// gpuRoutes lists the PCI devices: the network adapter, and a board with one function for each GPU.
func (v *vendor) gpuRoutes(r routes) {
	devices := v.chassis + "/PCIeDevices"
	r.get(devices, func(c *call) answer { return found(collection(c.pciDevices()...)) })
	r.static(devices+"/GPU", object{"PCIeFunctions": link(devices + "/GPU/PCIeFunctions")})
	r.list(devices+"/GPU/PCIeFunctions", func(c *call) (all []object) {
		for i := range c.hardware().GPUs {
			all = append(all, object{"Id": fmt.Sprint(i), "ClassCode": "0x030200", "VendorId": "0x10de", "DeviceId": "0x2330"})
		}
		return all
	})
}

func (b *BMC) pciDevices() []string {
	all := []string{b.chassis + "/PCIeDevices/1"}
	if b.hardware().GPUs > 0 {
		all = append(all, b.chassis+"/PCIeDevices/GPU")
	}
	return all
}

func (b *BMC) hardware() sim.Hardware { return b.s.fleet.Hardware(b.index) }

// rebranded reports whether the system shows another brand than its BMC's. The service root then names the BMC's maker, as newer
// Supermicros do, because no client could tell otherwise which vendor's quirks it meets.
func (b *BMC) rebranded() bool { return b.hardware().Vendor != "" }

func (c *call) whenOn(on, off any) any {
	if c.machine.Power() {
		return on
	}
	return off
}

func (c *call) thermal() answer {
	fan := object{"MemberId": "0", "Name": "Fan 1", "Reading": c.whenOn(5400, 0), "ReadingUnits": "RPM", "PhysicalContext": "SystemBoard", "Status": status("OK")}
	if c.withDefect(fan, sim.StoppedFan, nil); c.fanStands() {
		fan["Reading"], fan["Status"] = 0, status("Critical")
	}
	temperatures := []object{
		{"MemberId": "0", "Name": "Inlet Temp", "ReadingCelsius": 21 + c.index%4, "SensorNumber": 1, "UpperThresholdCritical": 42, "PhysicalContext": "Intake", "Status": status("OK")},
		{"MemberId": "1", "Name": "CPU1 Temp", "ReadingCelsius": c.whenOn(48, nil), "SensorNumber": 2, "UpperThresholdCritical": 95, "PhysicalContext": "CPU", "Status": status("OK")},
	}
	c.withDefect(temperatures[0], sim.HotInlet, object{"ReadingCelsius": 40, "UpperThresholdNonCritical": 38, "Status": status("Warning")})
	if c.fault == EmptySockets {
		temperatures = append(temperatures, object{"MemberId": "2", "Name": "CPU3 Temp", "ReadingCelsius": 0, "Status": object{"State": "Absent"}})
	}
	return found(object{"Fans": []object{fan}, "Temperatures": temperatures})
}
