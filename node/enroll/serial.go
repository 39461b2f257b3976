// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"strings"

	"ferrite/internal/text/cell"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// serialOf returns the serial number in a row; "" = it has none, or only a word like TBD.
func serialOf(values map[string]any) string {
	serial := strings.TrimSpace(words(values["serial"]))
	if placeholder.MatchString(strings.ToLower(serial)) {
		return ""
	}
	return serial
}

// Agreement is the result of comparing the serial number in a file with that of a machine.
type Agreement int

// Serial numbers that cannot be compared neither agree nor differ.
const (
	NotComparable Agreement = iota // the machine's is not known, or a spreadsheet has rounded the file's
	Agree
	Differ
)

// CompareSerials compares the serial number in a file with the one that a BMC has reported, which may be "".
func CompareSerials(given, reported string) Agreement {
	switch {
	case cell.Spells(given, reported):
		return Agree
	case cell.Contradicts(given, reported):
		return Differ
	}
	return NotComparable
}

// RowsOfSerials returns the names of machines by their serial numbers.
func RowsOfSerials(machines []*Machine) wire.RowOfSerial {
	rows := wire.RowOfSerial{}
	for _, m := range machines {
		rows[strings.ToLower(m.Serial)] = m.Name
	}
	return rows
}

// SerialIsAdvisory reports whether a serial number that differs is only a warning. Such a file was read without that column before 0.4.0.
func (m *Machine) SerialIsAdvisory() bool { return m.file != nil && m.file.lenient }

func (m *Machine) ignoresSerial() bool { return m.file != nil && m.file.leftOut["serial"] }

// renewExpectedSerial lets a row correct the number that the node's verification has yet to compare.
func (r *rowUpdate) renewExpectedSerial(wanted map[string]any) {
	const key = "driver_info." + node.ExpectedSerialKey
	if given := serialOf(r.record.Values); given != "" && r.cells[key] != "" {
		wanted[key] = given
	}
}

// keepSerial stores the serial number of a new node as a note, because its BMC may not report any. That of an export is the BMC's own.
func (m *Machine) keepSerial(r Record) {
	extra, isObject := m.Body["extra"].(map[string]any)
	if m.Serial != "" && r.Values[StampColumn] == nil && extra["serial"] == nil && (isObject || m.Body["extra"] == nil) {
		m.Body["extra"] = node.With(extra, "serial", m.Serial)
	}
}
