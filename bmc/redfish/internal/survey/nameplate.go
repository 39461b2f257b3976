// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
	"ferrite/node/placeholder"
)

// enclosures are the types of chassis that stand for a whole machine. The others are parts, which have serial numbers of their own.
var enclosures = []string{"RackMount", "Blade", "Sled", "StandAlone", "Shelf", "Drawer", "Cartridge"}

// fact returns a text of a resource; "" = it has none, or a placeholder.
func fact(o object, keys ...string) string { return placeholder.Drop(resource.Clip(o.Text(keys...))) }

// Nameplate describes a machine. Most systems do that themselves; for the others it reads on, for at most limit.
func Nameplate(m Machine, limit time.Duration) *node.Nameplate {
	s, system := &survey{Machine: m, until: time.Now().Add(limit)}, m.System()
	p := s.identity()
	if strings.HasPrefix(strings.ToLower(p.Vendor), "dell") { // the service tag is on the label, and SMBIOS has it as the serial number
		p.Serial = cmp.Or(fact(system, "SKU"), p.Serial)
	}
	if strings.HasPrefix(strings.ToLower(p.Vendor), "supermicro") { // many of its boards have one generic model
		for _, chassis := range s.each("chassis", system.Links("Links", "Chassis")) {
			p.BoardID = cmp.Or(p.BoardID, fact(chassis, "Oem", "Supermicro", "BoardID"))
		}
	}
	if threads, _ := system.Number("ProcessorSummary", "LogicalProcessorCount"); threads > 0 && threads < 1<<20 {
		p.CPUs = int(threads)
	}
	p.MemoryMB, p.Missing = int(memoryMB(system)), resource.Clip(strings.Join(s.gaps, "; "))
	return &p
}

// memoryMB returns the size of a system's memory; 0 = unknown.
func memoryMB(system object) float64 {
	if gib, _ := system.Number("MemorySummary", "TotalSystemMemoryGiB"); gib > 0 && gib < 1<<20 {
		return math.Round(gib * 1024)
	}
	return 0
}

// identity takes vendor, model and serial number from the system, else from its enclosure, else from its baseboard. After a failure
// it tries no further source, because a machine's serial number must not depend on what could be read.
func (s *survey) identity() (p node.Nameplate) {
	failures := s.failures
	fillFrom := func(o object) {
		if p.Model == "" {
			p.PartNumber = cmp.Or(p.PartNumber, fact(o, "PartNumber"))
		}
		p.Vendor, p.Model, p.Serial = cmp.Or(p.Vendor, fact(o, "Manufacturer")), cmp.Or(p.Model, fact(o, "Model")), cmp.Or(p.Serial, fact(o, "SerialNumber"))
	}
	done := func() bool {
		return !slices.Contains([]string{p.Vendor, p.Model, p.Serial}, "") || s.failures > failures
	}
	if fillFrom(s.System()); done() {
		return p
	}
	all := s.allChassis()
	if i := slices.IndexFunc(all, s.encloses); i >= 0 {
		fillFrom(all[i])
	}
	for _, board := range s.systems().baseboards {
		if !done() {
			fillFrom(board)
			p.Model, p.Board = cmp.Or(p.Model, fact(board, "PartNumber")), true
		}
	}
	return p
}

// encloses reports whether a chassis is the enclosure of this machine and of no other.
func (s *survey) encloses(chassis object) bool {
	if !slices.Contains(enclosures, chassis.Text("ChassisType")) {
		return false
	}
	inside := chassis.Links("Links", "ComputerSystems")
	if len(inside) == 1 && hasPath(inside, s.System().Link()) {
		return true
	}
	return s.systems().alone && (hasPath(inside, s.System().Link()) || hasPath(s.System().Links("Links", "Chassis"), chassis.Link()))
}
