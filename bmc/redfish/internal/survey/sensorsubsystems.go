// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
)

// Newer BMCs have Sensors, ThermalSubsystem and PowerSubsystem in place of Thermal and Power. This file gives their values the older
// properties' names, so that a fan has the same fields and metrics on every BMC.

var (
	olderThresholds = map[string]string{
		"LowerCaution": "LowerThresholdNonCritical", "LowerCritical": "LowerThresholdCritical", "LowerFatal": "LowerThresholdFatal",
		"UpperCaution": "UpperThresholdNonCritical", "UpperCritical": "UpperThresholdCritical", "UpperFatal": "UpperThresholdFatal",
	}
	// unitNames are the units as IPMI's sensors spell them. Others stay as they are.
	unitNames = map[string]string{"Cel": "degrees C", "%": "Percent", "{rev}/min": "RPM", "W": "Watts", "V": "Volts", "A": "Amps", "J": "Joules"}
	// typeOfUnit serves sensors without a ReadingType.
	typeOfUnit = map[string]string{"Cel": "Temperature", "RPM": "Rotational", "{rev}/min": "Rotational", "%": "Percent", "W": "Power", "V": "Voltage", "A": "Current"}
)

// readSensors reads the Sensors of a chassis, and those of its fans and temperatures that are not among them.
func (s *sensorSurvey) readSensors(chassis object, at string) {
	sensors := s.listAtOnce("sensors", chassis.Link("Sensors"))
	subsystem := s.one("fans and temperatures", chassis.Link("ThermalSubsystem"))
	fans := s.listAtOnce("fans", subsystem.Link("Fans"))
	for _, o := range sensors {
		k := slices.IndexFunc(fans, func(fan object) bool { return measures(o, fan) })
		if k >= 0 {
			o["Status"] = map[string]any(worseStatus(o.Object("Status"), fans[k].Object("Status")))
			fans = slices.Delete(fans, k, k+1)
		}
		kind, older := olderSensor(o, k >= 0)
		s.add(kind, []object{older}, "MemberId", at)
	}
	for _, fan := range fans {
		fan["MemberId"], fan["Reading"], fan["ReadingUnits"] = fan["Id"], fan.Value("SpeedPercent", "SpeedRPM"), "RPM"
		if fan["Reading"] == nil {
			fan["Reading"], fan["ReadingUnits"] = fan.Value("SpeedPercent", "Reading"), "Percent"
		}
	}
	s.add(fanSensor, fans, "MemberId", at)
	if len(sensors) == 0 {
		s.readTemperatures(subsystem, at)
	}
}

// measures reports whether a sensor is the speed of a fan.
func measures(sensor, fan object) bool {
	if source := resource.Path(fan.Text("SpeedPercent", "DataSourceUri")); source != "" {
		return resource.SamePath(source, sensor.Link())
	}
	return sensor.Text("Id") == fan.Text("Id")
}

func worseStatus(a, b object) object {
	rank := func(o object) int { return slices.Index([]string{"OK", "Warning", "Critical"}, o.Text("Health")) }
	if rank(b) > rank(a) {
		return b
	}
	return a
}

// olderSensor returns the kind of a Sensor resource, and the resource with the properties that the kind reads.
func olderSensor(o object, ofFan bool) (sensorKind, object) {
	unit := o.Text("ReadingUnits")
	kind := cmp.Or(o.Text("ReadingType"), typeOfUnit[unit], "Other")
	o["MemberId"], o["ReadingUnits"] = o["Id"], cmp.Or(unitNames[unit], unit)
	o["MaxReadingRange"], o["MinReadingRange"] = o["ReadingRangeMax"], o["ReadingRangeMin"]
	for newer, older := range olderThresholds {
		o[older] = o.Value("Thresholds", newer, "Reading")
	}
	named := strings.Contains(strings.ToLower(o.Text("Id")+o.Text("Name")+o.Text("PhysicalContext")), "fan")
	switch {
	case kind == "Temperature":
		o["ReadingCelsius"], o["MaxReadingRangeTemp"], o["MinReadingRangeTemp"] = o["Reading"], o["ReadingRangeMax"], o["ReadingRangeMin"]
		return temperatureSensor, o
	case ofFan, kind == "Rotational" && o.Text("PhysicalContext") != "Pump", kind == "Percent" && named:
		return fanSensor, o
	default:
		return sensorKind{resource.Clip(kind), "Reading", "unspecified", "identity=MemberId reading=Reading reading_units=ReadingUnits physical_context=PhysicalContext"}, o
	}
}

// readTemperatures reads the summary of a ThermalSubsystem, which has neither health nor thresholds.
func (s *sensorSurvey) readTemperatures(subsystem object, at string) {
	all := s.one("temperatures", subsystem.Link("ThermalMetrics")).Objects("TemperatureReadingsCelsius")
	for i, o := range all {
		o["MemberId"], o["Name"], o["ReadingCelsius"] = fmt.Sprint("Temperature", i), o["DeviceName"], o["Reading"]
		if source := resource.Path(o.Text("DataSourceUri")); source != "" {
			o["MemberId"] = path.Base(source)
		}
	}
	s.add(temperatureSensor, all, "MemberId", at)
}

// readSupplies reads the power supplies of a PowerSubsystem.
func (s *sensorSurvey) readSupplies(chassis object, at string) {
	const part = "power supplies"
	subsystem := s.one(part, chassis.Link("PowerSubsystem"))
	supplies := s.listAtOnce(part, subsystem.Link("PowerSupplies"))
	for _, o := range supplies {
		if !o.IsAbsent() {
			metrics := s.one(part, o.Link("Metrics"))
			o["LastPowerOutputWatts"], o["LineInputVoltage"] = metrics.Value("OutputPowerWatts", "Reading"), metrics.Value("InputVoltage", "Reading")
		}
	}
	s.add(powerSensor, supplies, "Id", ":"+subsystem.Text("Id")+at)
}
