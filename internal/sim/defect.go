// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Defect is a broken part of a machine, which its BMC shows.
type Defect string

// The defects.
const (
	LostSupply  Defect = "supply" // power supply 2 has no input. As on most real machines, IPMI's chassis status does not show that.
	StoppedFan  Defect = "fan"
	HotInlet    Defect = "heat"
	OpenChassis Defect = "open"
	BadMemory   Defect = "memory" // an uncorrectable error, which only the event log shows

	DeadProcessor Defect = "processor" // the generic "state asserted" of a sensor that has no record, in IPMI's log
	DeadDrive     Defect = "drive"     // a drive fault, likewise without a sensor
	GPUError      Defect = "xid"       // an entry in the log of a Redfish GPU baseboard
	DeadGPU       Defect = "gpu"       // the status of such a baseboard and of its first GPU
)

// GPUSensorType is the vendor's own sensor type under which a machine keeps the events of its GPUs.
const GPUSensorType = 0xc0

// defects has the sensor of each defect, its state while broken, its event, and its bit in the third byte of the chassis status.
var defects = map[Defect]struct {
	sensor        byte
	raw           byte
	states        uint16
	event         [6]byte // sensor type and number, event type, data
	chassisStatus byte
}{
	LostSupply:  {0x86, 0, 0x0b, [6]byte{0x08, 0x86, 0x6f, 0x03, 0xff, 0xff}, 0},
	StoppedFan:  {0x31, 3, 0, [6]byte{0x04, 0x31, 0x01, 0x52, 3, 4}, 1 << 3},
	HotInlet:    {0x05, 44, 0, [6]byte{0x01, 0x05, 0x01, 0x57, 44, 42}, 0},
	OpenChassis: {0x73, 0, 1, [6]byte{0x05, 0x73, 0x6f, 0x00, 0xff, 0xff}, 1 << 0},
	BadMemory:   {0x03, 0, 0, [6]byte{0x0c, 0x03, 0x6f, 0x31, 0xff, 5}, 0},

	DeadProcessor: {0xf0, 0, 0, [6]byte{0x07, 0xf0, 0x03, 0x01, 0xff, 0xff}, 0},
	DeadDrive:     {0xf1, 0, 0, [6]byte{0x0d, 0xf1, 0x6f, 0x01, 0xff, 0xff}, 0},
	GPUError:      {0xf2, 0, 0, [6]byte{GPUSensorType, 1, 0x70, 0x00, 0xff, 0xff}, 0},
	DeadGPU:       {0xf3, 0, 0, [6]byte{GPUSensorType, 2, 0x70, 0x00, 0xff, 0xff}, 0},
}

func validDefects(all []Defect) error {
	for _, d := range all {
		if _, known := defects[d]; !known {
			return fmt.Errorf("broken has %q: wanted supply, fan, heat, open, memory, processor, drive, xid or gpu", d)
		}
	}
	return nil
}

// sound is a machine without a defect.
var sound = newRepository(sensorsWith(nil, ""))

func sensorsWith(broken []Defect, label string) []Sensor {
	all := StandardSensors()
	for i := range all {
		s := &all[i]
		switch s.Number {
		case 0x31:
			s.Raw = 55
		case 0x86:
			s.States = 1
		case 0x73:
			s.Off = false
		}
		for _, d := range broken {
			if how := defects[d]; how.sensor == s.Number {
				s.Raw, s.States, s.Name = how.raw, how.states, cmp.Or(label, s.Name)
			}
		}
	}
	return all
}

// Break gives the machine these defects and no others, and logs what changes. A label replaces the names of the broken parts.
func (b *BMC) Break(label string, broken ...Defect) {
	b.mu.Lock()
	before := b.defects
	b.defects, b.defectLabel, b.sdr = slices.Clone(broken), label, sound
	if len(broken) > 0 {
		b.sdr = newRepository(sensorsWith(broken, label))
	}
	b.sdrVersion++
	b.mu.Unlock()
	for _, d := range slices.Concat(before, broken) {
		began := !slices.Contains(before, d)
		onlyBegins := d == BadMemory || d == GPUError
		if ended := !slices.Contains(broken, d) && !onlyBegins; began || ended {
			event := [13]byte{4: 0x20, 0, 4}
			if copy(event[7:], new(defects[d].event)[:]); ended {
				event[9] |= 0x80
			}
			b.LogEvent(0x02, event)
		}
	}
}

// Broken reports whether the machine has a defect, and returns the name of its part.
func (b *BMC) Broken(d Defect, name string) (string, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if slices.Contains(b.defects, d) {
		return cmp.Or(strings.TrimSpace(b.defectLabel), name), true
	}
	return name, false
}

// defectStatus is the third byte of the chassis status.
func (b *BMC) defectStatus() (status byte) {
	for _, d := range b.defects {
		status |= defects[d].chassisStatus
	}
	return status
}
