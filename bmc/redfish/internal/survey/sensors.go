// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"cmp"
	"fmt"
	"path"
	"strings"
	"time"

	"ferrite/bmc/redfish/resource"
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

// maxSensors bounds the sensors of one machine.
const maxSensors = 2048

func (k sensorKind) sensor(id string, o object) node.Sensor {
	s := node.Sensor{
		ID: id, Name: cmp.Or(strings.TrimSpace(cmp.Or(o.Text("Name"), o.Text("FanName"))), id), Type: k.name, Entity: o.Text("PhysicalContext"),
		Status: sensorStatus[o.Text("Status", "Health")], Limits: map[string]float64{},
	}
	state := o.Text("Status", "State")
	idle := state == "Absent" || state == "Disabled" || state == "UnavailableOffline"
	if idle { // its reading is a placeholder, often 0
		o = node.Without(o, k.reading)
	}
	value, measured := o.Number(k.reading)
	switch {
	case state == "Absent": // some BMCs call an empty socket critical
		s.Status, s.Reason = "", "the part is absent"
	case measured:
		s.Value, s.Known, s.Unit = value, true, cmp.Or(o.Text("ReadingUnits"), k.unit)
	case s.Status != "" && (k.reading == "" || s.Status != "ok"): // a broken part counts without a reading too
		s.Known = true
	case idle:
		s.Reason = "its state is " + state
	default:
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

// sensorSurvey is one reading of a machine's sensors.
type sensorSurvey struct {
	survey
	all []node.Sensor
	ids map[string]int // how often each type and id has been seen

	found func(s node.Sensor, o object) // is called for each sensor; nil = nothing
}

// add names each object by a key and the suffix.
func (s *sensorSurvey) add(k sensorKind, all []object, key, suffix string) {
	for _, o := range all {
		if len(s.all) == maxSensors {
			s.note("the BMC has more than %d sensors", maxSensors)
			return
		}
		name := cmp.Or(o.Text(key), o.Text("Name"), o.Text("FanName"))
		id := k.name + name + suffix
		if s.ids[id]++; s.ids[id] > 1 { // drives often share a name, and one would hide the others in the sensor data
			name += fmt.Sprint("#", s.ids[id])
		}
		if s.all = append(s.all, k.sensor(name+suffix, o)); s.found != nil {
			s.found(s.all[len(s.all)-1], o)
		}
	}
}

// readChassis prefers Thermal and Power, which hold everything in two answers, to the resources that replace them.
func (s *sensorSurvey) readChassis(chassis object) {
	at, kind := "@"+chassis.Text("Id"), chassis.Text("ChassisType")
	if (kind == "Component" || kind == "Module") && chassis.Link("Sensors") != "" && !hasPath(s.System().Links("Links", "Chassis"), chassis.Link()) {
		// GPU machines have dozens of such parts. Their subsystems are empty, and would triple the requests.
		chassis = node.Without(chassis, "ThermalSubsystem", "PowerSubsystem")
	}
	if s.lost == nil {
		s.Ahead(chassis.Link("Power"))
	}
	thermal := s.one("fans and temperatures", chassis.Link("Thermal"))
	fans, temperatures := thermal.Objects("Fans"), thermal.Objects("Temperatures")
	s.add(fanSensor, fans, "MemberId", at)
	s.add(temperatureSensor, temperatures, "MemberId", at)
	if len(fans)+len(temperatures) == 0 {
		s.readSensors(chassis, at)
	}
	power := s.one("power supplies", chassis.Link("Power"))
	supplies := power.Objects("PowerSupplies")
	for _, o := range supplies {
		if o["LastPowerOutputWatts"] == nil {
			o["LastPowerOutputWatts"] = o["PowerOutputWatts"]
		}
	}
	s.add(powerSensor, supplies, "MemberId", ":"+power.Text("Id")+at)
	if len(supplies) == 0 {
		s.readSupplies(chassis, at)
	}
}

// readAllChassis reads as many chassis as its time allows. Listing them may take half of it.
func (s *sensorSurvey) readAllChassis(limit time.Duration) {
	began := time.Now()
	s.until = began.Add(limit / 2)
	all := s.allChassis()
	s.until = began.Add(limit)
	for i, chassis := range all {
		if i > 0 && s.late("chassis") {
			return
		}
		s.readChassis(chassis)
	}
}

// Sensors reads the sensors of the machine's chassis, of as many as it can within the limit, and its drives.
func Sensors(m Machine, limit time.Duration) (node.Sensors, error) {
	s := &sensorSurvey{survey: survey{Machine: m}, ids: map[string]int{}}
	s.scout(func(s *survey) { _, _ = s.Storage(s.System()) })
	s.readAllChassis(limit)
	if len(s.all)+len(s.gaps) == 0 {
		s.note("the BMC shows no fan, temperature or power supply for this machine")
	}
	var subsystems []resource.Storage
	s.try("drives", func() (err error) { subsystems, err = s.Storage(s.System()); return err })
	for _, st := range subsystems {
		s.add(driveSensor, st.Drives, "Name", ":"+st.Text("Id")+"@"+path.Base(s.System().Link()))
	}
	if s.lost != nil {
		if len(s.all) == 0 {
			return node.Sensors{}, s.lost
		}
		s.gaps = append(s.gaps, "the BMC has stopped answering, so the remaining sensors were not read")
	}
	extra := map[string]string{"Manufacturer": s.System().Text("Manufacturer"), "Model": s.System().Text("Model"), "UUID": s.System().Text("UUID")}
	return node.Sensors{All: s.all, Missing: s.gaps, Extra: extra, Overall: severityOf(s.System())}, nil
}
