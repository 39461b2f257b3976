// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strings"

	"ferrite/internal/text/cell"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/enroll/intake"
)

// isProtection reports whether a cell keeps Ferrite away from a machine. A file can set it, but never lift it (F2).
func isProtection(key string) bool {
	return slices.Contains([]string{"maintenance", "maintenance_reason", "retired", "retired_reason"}, key)
}

// isKept reports whether an edit is ignored because it would take a protection or an instance from the node, and notes that.
func (r *rowUpdate) isKept(key, text string) bool {
	marked := r.node.marked() || len(r.protection) > 0
	switch {
	case key == "instance_uuid":
		r.note("no file changes instance_uuid, so that cell is ignored")
	case (key == "retired" || key == "retired_reason") && marked:
		r.note("%s stays, because the machine is marked as in use", key)
	case isProtection(key) && r.withholdsMark: // compareUse has said why
	case isProtection(key) && text == "":
		r.note(`no file lifts %s: "ferrite node set NAME %[1]s=false" does`, key)
	default:
		return false
	}
	return true
}

// compareUse marks a machine that the row newly calls in use. m collects the requests, as for a row that is enrolled again.
func (r *rowUpdate) compareUse(m *Machine) {
	use := words(r.record.Values["in_use"])
	switch now := r.node.use(); {
	case MeansFree(use):
		if exported := r.stamp != nil && slices.Contains(r.record.columns, "in_use") && r.node.marked(); now != "" && (use != "" || exported) {
			r.note(`no file lifts in_use: undeploy the node, or release a marked one with "ferrite node set NAME retired=false maintenance=false"`)
		}
		return
	case r.stamp.Has("in_use", use):
		if now == "" {
			r.note("the machine was in use at the export and has been released since, so it stays free")
		}
		return
	case use == now, slices.Contains(workStates, node.State(use)): // a report shows what Ferrite itself was doing
		return
	}
	m.hold(fmt.Sprintf("%.200s", use))
	m.planProtection(&r.node.Enrolled, r.updater.allows(RiskMark))
	r.protection, r.refusal = m.Protection, m.Refusal
	if len(r.protection) > 0 || r.refusal != nil {
		r.Differences = append(r.Differences, Difference{Column: "in_use", New: m.InUse, key: "in_use"})
	}
	if m.notMarked != "" {
		r.withholdsMark = useInReason(textOf(r.record.Values, "retired_reason")) != ""
		r.note("%s", m.notMarked)
	}
	for _, warning := range m.Warnings {
		r.note("%s", warning)
	}
}

// workStates are those in which Ferrite works on a free machine.
var workStates = []node.State{node.Cleaning, node.CleanWait, node.CleanHold, node.Inspecting, node.InspectWait, node.Deleting}

// keepURL leaves a BMC's URL as it is if the row has only its host, as the list of an asset database does. In an export, that is an edit.
func (r *rowUpdate) keepURL(wanted map[string]any) {
	key := "driver_info." + r.reach.Address
	given, stored := textOf(wanted, key), r.cells[key]
	hasOtherURL := r.reach.URL && stored != "" && stored != given
	if !hasOtherURL || r.stamp != nil {
		return
	}
	if ip, err := netip.ParseAddr(given); err == nil {
		given = ip.String()
	}
	host, _, err := net.SplitHostPort(r.updater.Drivers.Endpoint(r.node.probe()))
	if err == nil && strings.EqualFold(given, host) {
		wanted[key] = stored
		r.note("bmc keeps its scheme and port, because the file has only its host; a whole URL changes them")
	}
}

// decidesMachine reports whether a cell says which cards, addresses or disks a node stands for, or how it is driven.
func decidesMachine(key string) bool {
	others := []string{"mac", "network_data", "driver", "power_interface", "properties.root_device", "properties.skip_block_devices"}
	return IsAddressKey(key) && key != "dns" || slices.Contains(others, key) || strings.HasPrefix(key, "instance_info.")
}

// guardUse refuses the changes after which a command for a machine in use could hit something else.
func (r *rowUpdate) guardUse() {
	var columns []string
	if r.moved != nil {
		columns = append(columns, "BMC")
	}
	for _, d := range r.Differences {
		if decidesMachine(d.key) && !slices.Contains(columns, d.Column) {
			columns = append(columns, d.Column)
		}
	}
	if len(columns) == 0 {
		return
	}
	r.onlyIfFree = !r.updater.allows(RiskInUse)
	use := r.node.use()
	if use == "" && len(r.protection) > 0 {
		use = "this row says so"
	}
	if use != "" {
		r.risk(RiskInUse, "the machine is in use (%s), and the file changes its %s", use, prose.And(columns))
	}
}

// compareReadOnly notes the read-only cells that differ from the node. They may have been edited, or be outdated.
func (r *rowUpdate) compareReadOnly() {
	for _, key := range slices.Sorted(maps.Keys(r.record.Values)) {
		if !isReadOnly(key) {
			continue
		}
		value, known := r.node.Fields[key]
		given, stored := strings.TrimPrefix(cellText(r.record.Values[key]), "power "), strings.TrimPrefix(cellText(value), "power ")
		switch {
		case !known:
			r.note("%.40s is read-only, so any edit of it is ignored", key)
		case !strings.EqualFold(given, stored) && !cell.Reformatted(stored, given) && (stored != "" || given != "unknown"):
			r.note("%s is read-only, so the file's other value is ignored", key)
		}
	}
}

// compareSerial compares the row's serial number with the one that the node's BMC has reported last.
func (r *rowUpdate) compareSerial() {
	given, reported := serialOf(r.record.Values), textOf(r.node.Fields, "serial")
	switch agreement := CompareSerials(given, reported); {
	case given == "":
	case r.moved != nil: // only the new BMC can tell
		r.Serial = given
	case agreement == Agree:
		r.updater.Agreeing++
	case reported == "":
		r.note(`the serial number is not compared, because Ferrite knows none: verify the node, or run "ferrite node inventory NAME --refresh"`)
	case agreement == NotComparable:
		r.note("the serial number is not compared, because a spreadsheet has reformatted it")
	case r.stamp.Has("serial", given):
		r.note("the BMC has reported another serial number since the export: check that this is still the machine that you mean")
	default:
		var other string
		if n := r.updater.bySerial[strings.ToLower(given)]; n != nil {
			other = " (the first is that of " + n.label() + ", so rows may be swapped)"
		}
		r.refuse("%s%s: correct the row, or add --ignore-columns serial", intake.SerialMismatch(given, reported), other)
	}
}
