// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"cmp"
	"path"
	"slices"
	"time"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// Logs interprets what a BMC says in words; package eventlog implements it.
type Logs interface {
	Standing() ([]health.Fault, error)                  // the BMC's own list of present faults
	FaultOf(condition object) (_ health.Fault, is bool) // a condition has the form of a log entry
}

// faultSurvey is one search for the broken parts of a machine.
type faultSurvey struct {
	sensorSurvey
	health.Findings
}

// Faults reads the state of a machine's parts within the limit. Memory modules and cards are many and take a request each, so they are
// read only if the system does not vouch for them.
func Faults(m Machine, logs Logs, limit time.Duration) (health.Findings, error) {
	s := &faultSurvey{sensorSurvey{survey: survey{Machine: m}, ids: map[string]int{}}, health.Findings{Parts: map[string]bool{}, Witnesses: map[string]bool{}}}
	s.found = s.sensor
	system := m.System()
	began := time.Now()
	s.until = began.Add(limit / 2)
	s.strictly(func() {
		s.systems()
		s.allChassis()
	})
	s.readAllChassis(limit - time.Since(began))
	s.storage()
	for _, chassis := range s.allChassis() {
		s.enclosure(chassis)
	}
	isOff := system.Text("PowerState") != "On" // many BMCs then leave out drives and cards
	s.processorsIn(system, processorsPart)
	inDoubt := severityOf(system) != "" || isOff || s.failures > 0
	if inDoubt || !vouchesForMemory(system) {
		s.memoryIn(system, memoryPart)
	}
	for _, board := range s.systems().baseboards {
		s.baseboard(board)
	}
	if severityOf(system) != "" {
		s.try("the list of faults", func() error {
			listed, err := logs.Standing()
			s.merge(listed)
			return err
		})
		s.cards()
	}
	for _, o := range slices.Concat([]object{system}, s.systems().baseboards, s.allChassis()) {
		s.conditions(o, logs)
	}
	if system.Text("Oem", "Dell", "DellSystem", "SELRollupStatus") == "Error" {
		s.Faults = append(s.Faults, health.Fault{
			ID: "log", Kind: health.EventLog, Condition: "holds critical entries", Severity: node.HealthWarning, Text: "SELRollupStatus: Error",
		})
	}
	s.Parts["system"] = isRated(system) && s.failures == 0 // it does not speak for parts that fail to answer
	s.Partial = s.failures > 0 || isOff
	if s.lost != nil && len(s.Faults) == 0 {
		return health.Findings{}, s.lost
	}
	// By the standard, a system's rollup includes its parts. It does not include another system, and a BMC that is gone vouches for nothing.
	// Some rollups stay OK with a dead processor.
	rolledUp := system.Text("Status", "HealthRollup") != "" && s.lost == nil
	for _, gap := range s.unread {
		switch gap.What {
		case systemsPart, baseboardPart, processorsPart:
		case memoryPart:
			gap.Covered = rolledUp || s.lost == nil && vouchesForMemory(system)
		default:
			gap.Covered = rolledUp
		}
		s.Gaps = append(s.Gaps, gap)
	}
	return s.Findings, nil
}

// part notes a part, and its fault if it has one. An empty bay is no fault, although some BMCs give it a warning.
func (s *faultSurvey) part(id string, kind health.Kind, o object) *health.Fault {
	s.Parts[id] = o.IsAbsent() || o.Text("Status", "Health") != ""
	if s.Parts[id] && !o.IsAbsent() {
		s.Witnesses[string(kind)] = true
	}
	f, broken := describe(kind, o)
	if f.ID = id; !broken || o.IsAbsent() {
		return nil
	}
	s.Faults = append(s.Faults, f)
	return &s.Faults[len(s.Faults)-1]
}

func (s *faultSurvey) parts(kind health.Kind, all []object) {
	for _, o := range all {
		s.part(o.Link(), kind, o)
	}
}

var sensorParts = map[string]health.Kind{"Fan": health.Fan, "Temperature": health.Temperature, "Voltage": health.Voltage}

// sensor notes a fan, a power supply or a measured value.
func (s *faultSurvey) sensor(x node.Sensor, o object) {
	id, kind := x.Type+" "+x.ID, cmp.Or(sensorParts[x.Type], health.Sensor)
	switch {
	case x.Type == powerSensor.name && o.Text("ReadingType") == "":
		if f := s.part(id, health.PowerSupply, o); f != nil {
			describeSupply(f, o)
		}
	case x.Unit == "" && kind != health.Fan: // a DPU calls the temperature of an empty port critical
		s.Parts[id] = o.IsAbsent()
	default:
		if f := s.part(id, kind, o); f != nil && x.Unit != "" {
			describeReading(f, x)
		}
	}
}

// storage reads drives and controllers, and the volumes of a controller with trouble.
func (s *faultSurvey) storage() {
	var subsystems []resource.Storage
	s.try("drives", func() (err error) { subsystems, err = s.Storage(s.System()); return err })
	for _, st := range subsystems {
		for _, drive := range st.Drives {
			s.part(cmp.Or(drive.Link(), st.Link()+drive.Text("Name")), health.Disk, drive)
		}
		for _, c := range st.Objects("StorageControllers") {
			serial := fact(c, "SerialNumber")
			isDrive := serial != "" && slices.ContainsFunc(st.Drives, func(d object) bool { return fact(d, "SerialNumber") == serial }) // NVMe
			if !isDrive {
				s.part(st.Link()+"#"+c.Text("MemberId"), health.Controller, c)
			}
		}
		if severityOf(st.Properties) != "" {
			s.parts(health.Volume, s.listAtOnce("volumes", st.Link("Volumes")))
		}
	}
}

// enclosure reads the intrusion switch of a chassis, its voltages, the redundancy of its supplies and fans, and its leak detectors.
func (s *faultSurvey) enclosure(chassis object) {
	at := "@" + chassis.Text("Id")
	if state := chassis.Text("PhysicalSecurity", "IntrusionSensor"); state == "HardwareIntrusion" || state == "TamperingDetected" {
		s.Faults = append(s.Faults, health.Fault{
			ID: "intrusion" + at, Kind: health.Chassis, Condition: health.Open, Severity: node.HealthWarning, Text: "IntrusionSensor: " + state,
		})
	} else if state != "" {
		s.Parts["intrusion"+at] = true
	}
	if kind := chassis.Text("ChassisType"); kind == "Component" || kind == "Module" || s.late("chassis") {
		return
	}
	power := s.one("power supplies", chassis.Link("Power"))
	s.add(sensorKind{"Voltage", "ReadingVolts", "Volts", ""}, power.Objects("Voltages"), "MemberId", at)
	groups := map[health.Kind]object{health.PowerSupply: power, health.Fan: s.one("fans and temperatures", chassis.Link("Thermal"))}
	for kind, holder := range groups {
		for _, group := range holder.Objects("Redundancy") {
			if f := s.part(string(kind)+" redundancy "+group.Text("MemberId")+at, kind, group); f != nil {
				f.Condition = health.RedundancyLost
			}
		}
	}
	detection := s.one("leak detectors", s.one("leak detectors", chassis.Link("ThermalSubsystem")).Link("LeakDetection"))
	for _, detector := range s.listAtOnce("leak detectors", detection.Link("LeakDetectors")) {
		if f := s.part(detector.Link(), health.Liquid, detector); f != nil && health.Severity(detector.Text("DetectorState")) != "" {
			f.Condition = "leak"
		}
	}
}

// cards reads network adapters and then PCIe devices, while nothing else explains the system's health. A card warns of each port
// without a cable, so it is the last suspect.
func (s *faultSurvey) cards() {
	for _, kind := range []health.Kind{health.Network, health.PCIe} {
		system := health.Fault{Kind: health.Machine, Severity: severityOf(s.System())}
		if slices.ContainsFunc(s.Faults, func(f health.Fault) bool { return f.Explains(system) }) {
			return
		}
		for _, chassis := range s.each("chassis", s.System().Links("Links", "Chassis")) {
			s.parts(kind, s.listAtOnce("cards", chassis.Link(map[health.Kind]string{health.Network: "NetworkAdapters", health.PCIe: "PCIeDevices"}[kind])))
		}
	}
}

// conditions adds what the BMC says about a system or a chassis, unless a part has said the same.
func (s *faultSurvey) conditions(o object, logs Logs) {
	for _, condition := range o.Objects("Status", "Conditions") {
		f, broken := logs.FaultOf(condition)
		if f.Place = cmp.Or(f.Place, path.Base(cmp.Or(condition.Link("OriginOfCondition"), o.Link()))); !broken {
			continue
		}
		if !slices.ContainsFunc(s.Faults, func(known health.Fault) bool { return known.Text == f.Text }) {
			s.Faults = append(s.Faults, f)
		}
	}
}

// merge adds the BMC's own list of faults. An entry about a kind of part that is broken only once lends that fault its words.
func (s *faultSurvey) merge(listed []health.Fault) {
	found := len(s.Faults)
	for _, entry := range listed {
		var alike []*health.Fault
		for i := range s.Faults[:found] {
			if f := &s.Faults[i]; f.Kind == entry.Kind && (f.Condition == health.RedundancyLost) == (entry.Condition == health.RedundancyLost) {
				alike = append(alike, f)
			}
		}
		switch len(alike) {
		case 0:
			s.Faults = append(s.Faults, entry)
		case 1:
			if alike[0].Text = entry.Text; health.Worse(entry.Severity, alike[0].Severity) {
				alike[0].Severity = entry.Severity
			}
		}
	}
}
