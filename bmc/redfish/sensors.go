// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"path"
	"strings"

	"ferrite/node"
)

// sensorKind says how a Redfish object becomes a sensor with Ironic's fields (spec redfish-driver.md section 5).
type sensorKind struct {
	name, reading, unit string
	fields              string // pairs of Ironic's name and the Redfish property
}

var (
	fanSensor = sensorKind{
		"Fan", "Reading", "RPM",
		"identity=MemberId max_reading_range=MaxReadingRange min_reading_range=MinReadingRange reading=Reading reading_units=ReadingUnits " +
			"serial_number=SerialNumber physical_context=PhysicalContext",
	}
	temperatureSensor = sensorKind{
		"Temperature", "ReadingCelsius", "degrees C",
		"identity=MemberId max_reading_range_temp=MaxReadingRangeTemp min_reading_range_temp=MinReadingRangeTemp reading_celsius=ReadingCelsius " +
			"physical_context=PhysicalContext sensor_number=SensorNumber",
	}
	powerSensor = sensorKind{
		"Power", "LastPowerOutputWatts", "Watts",
		"power_capacity_watts=PowerCapacityWatts line_input_voltage=LineInputVoltage last_power_output_watts=LastPowerOutputWatts serial_number=SerialNumber",
	}
	driveSensor = sensorKind{name: "Drive", fields: "name=Name model=Model capacity_bytes=CapacityBytes"}

	sensorStatus = map[string]string{"OK": "ok", "Warning": "Non-Critical", "Critical": "Critical"}
	thresholds   = map[string]string{
		"LowerThresholdNonCritical": "Lower non-critical", "LowerThresholdCritical": "Lower critical", "LowerThresholdFatal": "Lower non-recoverable",
		"UpperThresholdNonCritical": "Upper non-critical", "UpperThresholdCritical": "Upper critical", "UpperThresholdFatal": "Upper non-recoverable",
	}
)

func (k sensorKind) sensor(id string, o object) node.Sensor {
	s := node.Sensor{
		ID: id, Name: cmp.Or(o.Text("Name"), o.Text("FanName"), id), Type: k.name, Entity: o.Text("PhysicalContext"),
		Status: sensorStatus[o.Text("Status", "Health")], Limits: map[string]float64{},
	}
	if s.Value, s.Known = o.Number(k.reading); s.Known {
		s.Unit = cmp.Or(o.Text("ReadingUnits"), k.unit)
	} else if s.Known = s.Status != "" && (k.reading == "" || s.Status != "ok"); !s.Known { // a broken part counts without a reading too
		s.Reason = "the BMC reports no value"
	}
	for property, name := range thresholds {
		if v, ok := o.Number(property); ok {
			s.Limits[name] = v
		}
	}
	for pair := range strings.FieldsSeq(k.fields + " state=Status/State health=Status/Health") {
		name, property, _ := strings.Cut(pair, "=")
		_, number := o.Number(property)
		if value := o.Text(strings.Split(property, "/")...); value != "" {
			s.Fields = append(s.Fields, node.Field{Name: name, Value: value, Number: number})
		}
	}
	return s
}

// Sensors reads fans, temperatures, power supplies and drives.
func (d driver) Sensors(ctx context.Context, n *node.Node) (node.Sensors, error) {
	return query(ctx, d, n, "get sensors", func(m *machine) (out node.Sensors, _ error) {
		chassis, chassisErr := m.chassis()
		thermal, thermalErr := m.optional(chassis.Link("Thermal"))
		power, powerErr := m.optional(chassis.Link("Power"))
		storage, storageErr := m.storage()
		for _, err := range []error{chassisErr, thermalErr, powerErr, storageErr} {
			if err != nil {
				out.Missing = append(out.Missing, err.Error())
			}
		}
		add := func(k sensorKind, all []object, key, suffix string) {
			for _, o := range all {
				out.All = append(out.All, k.sensor(cmp.Or(o.Text(key), o.Text("Name"), o.Text("FanName"))+suffix, o))
			}
		}
		at := "@" + chassis.Text("Id")
		add(fanSensor, thermal.Objects("Fans"), "MemberId", at)
		add(temperatureSensor, thermal.Objects("Temperatures"), "MemberId", at)
		add(powerSensor, power.Objects("PowerSupplies"), "MemberId", ":"+power.Text("Id")+at)
		for _, s := range storage {
			add(driveSensor, s.drives, "Name", ":"+s.Text("Id")+"@"+path.Base(m.system.Link()))
		}
		out.Extra = map[string]string{"Manufacturer": m.system.Text("Manufacturer"), "Model": m.system.Text("Model"), "UUID": m.system.Text("UUID")}
		return out, nil
	})
}
