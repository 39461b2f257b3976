// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"strings"
)

// gpuChassis is a chassis that the system does not link to. Only a BMC with the fault Subsystems has it.
const gpuChassis = root + "/Chassis/GPU_0"

// subsystemRoutes adds the resources that replace Thermal and Power on newer BMCs.
func (v *vendor) subsystemRoutes(r routes) {
	sensor := func(id, kind, unit string, reading any, health string) object {
		return object{"Id": id, "ReadingType": kind, "ReadingUnits": unit, "Reading": reading, "Status": status(health)}
	}
	r.list(v.chassis+"/Sensors", func(c *call) []object {
		return []object{
			merged(sensor("Inlet_Temp", "Temperature", "Cel", 21+c.index%4, "OK"), object{"Thresholds": object{"UpperCritical": object{"Reading": 42}}}),
			merged(sensor("Riser_Temp", "Temperature", "Cel", nil, ""), object{"Status": object{"State": "Absent", "Health": "Critical"}}),
			sensor("Tach_1", "Rotational", "RPM", c.whenOn(5400, 0), "OK"),
			sensor("P12V", "Voltage", "V", 12.1, "OK"),
		}
	})
	fans, supplies := v.chassis+"/ThermalSubsystem/Fans", v.chassis+"/PowerSubsystem/PowerSupplies"
	r.static(v.chassis+"/ThermalSubsystem", object{"Fans": link(fans)})
	r.list(fans, func(c *call) []object {
		return []object{
			{"Id": "Fan1", "SpeedPercent": object{"DataSourceUri": v.chassis + "/Sensors/Tach_1"}, "Status": status("OK")},
			{"Id": "Fan2", "SpeedPercent": object{"Reading": c.whenOn(45, 0)}, "Status": status("OK")},
		}
	})
	r.static(v.chassis+"/PowerSubsystem", object{"PowerSupplies": link(supplies)})
	r.list(supplies, func(*call) []object {
		return []object{{"Id": "PSU1", "PowerCapacityWatts": 800, "Metrics": link(supplies + "/PSU1/Metrics"), "Status": status("OK")}}
	})
	r.get(supplies+"/PSU1/Metrics", func(c *call) answer {
		return found(object{"InputVoltage": object{"Reading": 230}, "OutputPowerWatts": object{"Reading": c.whenOn(180, 8)}})
	})
	r.static(gpuChassis, object{"ChassisType": "Module", "Sensors": link(gpuChassis + "/Sensors")})
	r.list(gpuChassis+"/Sensors", func(c *call) []object {
		return []object{sensor("GPU_Temp", "Temperature", "Cel", c.whenOn(55, nil), "OK")}
	})
}

// distort applies the faults that change what inspection and sensors read to the answer of a GET.
func (c *call) distort(a answer) answer {
	o := a.body
	switch {
	case c.fault == NoStorageLicense && strings.HasPrefix(c.path, c.system+"/Storage"):
		return failure(http.StatusForbidden, "SMC.1.0.OemLicenseNotPassed", "Not licensed to perform this request.")
	case c.fault == Paged && o["Members"] != nil:
		members, _ := o["Members"].([]object)
		skip, _ := strconv.Atoi(c.r.URL.Query().Get("$skip")) // 0 for the first page
		if members = members[min(max(skip, 0), len(members)):]; len(members) > 1 {
			members, o["Members@odata.nextLink"] = members[:1], fmt.Sprint("?$skip=", skip+1)
		}
		o["Members"] = members
	case c.fault != Subsystems:
	case c.path == root+"/Chassis":
		maps.Copy(o, collection(c.chassis, gpuChassis))
	case c.path == c.chassis:
		delete(o, "Thermal")
		delete(o, "Power")
		for _, name := range []string{"Sensors", "ThermalSubsystem", "PowerSubsystem"} {
			o[name] = link(c.chassis + "/" + name)
		}
	case c.path == c.system:
		o["ProcessorSummary"] = object{"Count": 2, "Model": "ARMv9"}
	case strings.HasPrefix(c.path, c.system+"/Processors/"):
		delete(o, "InstructionSet")
		delete(o, "ProcessorArchitecture")
	}
	return a
}
