// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/internal/text/cell"
	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// rowUpdate compares one row with its node, and fills the Change.
type rowUpdate struct {
	*Change
	updater *updater
	record  *Record
	stamp   cell.Stamp // nil = the row is from no export

	cells   map[string]string // of the node
	reach   node.Reach        // of the power interface that the node will have
	emptied []string          // the cells that the node has and the row leaves empty
	moved   *Enrolled         // the node with its new BMC; nil = its power commands reach the same machine as before

	leased        bool // the row has its BMC's address from a lease
	withholdsMark bool // the row's retirement and maintenance are a mark of use that the node does not get
}

func (r *rowUpdate) refuse(format string, args ...any) {
	r.updater.found.add(fmt.Sprintf("%s (%s)", r.Source, r.Name), fmt.Sprintf(format, args...))
}

// risk refuses a change unless the user has allowed it.
func (r *rowUpdate) risk(risk Risk, format string, args ...any) {
	if !r.updater.allows(risk) {
		r.refuse("%s: if that is meant, add --allow %s", fmt.Sprintf(format, args...), risk)
	}
}

func (r *rowUpdate) note(format string, args ...any) {
	r.updater.notes.add(r.Name, fmt.Sprintf(format, args...))
}

func (r *rowUpdate) compare() error {
	r.cells = cellsOf(r.node.Fields)
	power := strings.ToLower(cmp.Or(textOf(r.record.Values, "power_interface"), r.node.Power))
	if err := r.checkDriver(power); err != nil {
		return err
	}
	r.reach = r.updater.Drivers.Of(&node.Node{Interfaces: map[string]string{"power": power}}, "power").Reach
	r.followLease()
	given := &Machine{Body: map[string]any{}}
	fields, err := given.read(r.record.writable(), r.reach)
	if err != nil {
		return err
	}
	wanted, err := r.wantedCells(fields)
	if err != nil {
		return err
	}
	r.renewExpectedSerial(wanted)
	r.findEmptied(wanted)
	r.keepURL(wanted)
	r.compareUse(given)
	for _, key := range slices.Sorted(maps.Keys(wanted)) {
		if !IsAddressKey(key) && key != "network_data" {
			r.compareCell(key, wanted[key])
		}
	}
	macs := r.comparePorts(given)
	if err := cmp.Or(r.compareNetwork(wanted, given.MACs(), macs), r.checkEdits(power)); err != nil {
		return err
	}
	r.compareReadOnly()
	r.compareSerial()
	r.expectSameMachine()
	r.guardUse()
	return nil
}

// wantedCells returns the values of the row by the keys of cellsOf.
func (r *rowUpdate) wantedCells(fields body) (map[string]any, error) {
	wanted := map[string]any{}
	for field, value := range fields {
		object, isObject := value.(map[string]any)
		switch {
		case field == "uuid":
		case slices.Contains(objectFields, field) && isObject:
			for member, value := range object {
				if !r.isPartOfMember(field, member, value) {
					wanted[field+"."+member] = value
				}
			}
		case field == "network_data" || slices.Contains(plainFields, field):
			wanted[field] = value
		case slices.Contains(objectFields, field):
			return nil, fmt.Errorf("%s: wanted a JSON object, or one column for each member", field)
		default:
			r.note("no file changes %s, so that column is ignored", field)
		}
	}
	for _, key := range append([]string{"maintenance_reason"}, addressKeys...) {
		if text := words(r.record.Values[key]); text != "" {
			wanted[key] = text
		}
	}
	traits, err := parseTraits(r.record.Values["traits"])
	if len(traits) > 0 {
		wanted["traits"] = traitsText(traits)
	}
	return wanted, err
}

// isPartOfMember reports whether a value only shows something inside one of the node's members, as a report's extra.bios.mode does.
func (r *rowUpdate) isPartOfMember(field, member string, value any) bool {
	object, _ := r.node.Fields[field].(map[string]any)
	name, _, dotted := strings.Cut(member, ".")
	stored, isObject := object[name].(map[string]any)
	if given, ok := value.(map[string]any); ok && !dotted { // columns like properties.root_device.serial have become an object
		fromParts := r.record.Values[field] == nil && r.record.Values[field+"."+member] == nil
		return isObject && fromParts && isSubset(given, func(key string) string { return cellText(stored[key]) })
	} else if !dotted || !isObject || object[member] != nil {
		return false
	}
	r.note("any edit of %s.%.60s is ignored: a column changes a whole member, like %[1]s.%.60[3]s", field, member, name)
	return true
}

// findEmptied adds the value nil for the empty cells that are to be cleared, and notes those that keep their values.
func (r *rowUpdate) findEmptied(wanted map[string]any) {
	_, hasDocument := wanted["network_data"]
	for _, column := range r.record.columns {
		key := cmp.Or(usualColumns[column], column)
		ignored := r.record.file.leftOut[column] || r.record.file.leftOut[key]
		if loginKeys[key] != "" {
			key = "driver_info." + infoKey(r.reach, key)
		}
		_, given := wanted[key]
		elsewhere := key == "network_data" && r.cells["ip"] != "" || IsAddressKey(key) && hasDocument // the other form says it
		if given || ignored || elsewhere || r.cells[key] == "" || !r.isClearable(key) {
			continue
		}
		switch r.emptied = append(r.emptied, key); {
		case r.changedSinceExport(key):
		case r.updater.ClearEmpty:
			wanted[key] = nil
		default:
			r.note("the empty cell of %s keeps its value; --clear-empty removes it", r.column(key))
		}
	}
}

// isClearable reports whether an empty cell can remove a value. An export leaves out the secrets, and a maintenance that Ferrite has set.
func (r *rowUpdate) isClearable(key string) bool {
	needed := slices.Contains([]string{"name", "driver", "ip_mac", "driver_info." + r.reach.Address}, key) || slices.Contains(plainFields, key) && strings.HasSuffix(key, "_interface")
	return !needed && !isProtection(key) && !r.isSecret(key)
}

// isSecret reports whether a cell is named like a secret, or the node's value holds one.
func (r *rowUpdate) isSecret(key string) bool {
	field, member, _ := strings.Cut(key, ".")
	object, _ := r.node.Fields[field].(map[string]any)
	named := member != "" && (LooksSecret(member) || shownSecret("extra", member, object[member]) != "")
	return named || strings.Contains(r.cells[key], node.Masked) || redact.HasURLSecret(r.cells[key])
}

// changedSinceExport reports whether the node has a value that it did not have when the row was exported.
func (r *rowUpdate) changedSinceExport(key string) bool {
	return r.stamp != nil && r.cells[key] != "" && isStamped(key) && !r.isSecret(key) && !r.stamp.Has(key, r.cells[key])
}

// isEdited reports whether a person has given a cell another text than the node has. It notes why a difference does not count.
func (r *rowUpdate) isEdited(key, text string) bool {
	switch old := r.cells[key]; {
	case text == old, text == node.Masked:
	case r.stamp.Has(key, text):
		r.note("%s has changed since the export and is not edited in the file, so it stays", r.column(key))
	case cell.Reformatted(old, text) && !r.updater.allows(RiskReformatted):
		r.note("%s stays, because it only looks reformatted by a spreadsheet; --allow %s stores the file's spelling", r.column(key), RiskReformatted)
	case strings.Contains(old, node.Masked) && !r.updater.allows(RiskSecret):
		r.note("%s stays, because a secret cannot be compared; --allow %s stores the file's", r.column(key), RiskSecret)
	default:
		return true
	}
	return false
}

func (r *rowUpdate) compareCell(key string, value any) {
	if cellText(value) == r.cells[key] || isQuoted(value, r.cells[key]) {
		return
	}
	value, text, err := r.typed(key, value)
	switch {
	case err == nil && !r.isEdited(key, text):
	case err != nil:
		r.refuse("%s", err)
	case r.isKept(key, text):
	case strings.Contains(text, node.Masked):
		r.refuse("%s is masked, as in an answer of the API: wanted the real value, or an empty cell", r.column(key))
	case cell.Damaged(text) && !r.updater.allows(RiskReformatted):
		r.risk(RiskReformatted, "%s is %q, which a spreadsheet has rounded or computed, unless the column is formatted as text", r.column(key), r.shown(key, text))
	default:
		r.edits = append(r.edits, edit{key: key, old: r.cells[key], text: text, value: value})
		r.differ(key, text)
	}
}

// isQuoted reports whether a value is a text as JSON, which is how a report writes one with line breaks.
func isQuoted(value any, text string) bool {
	given, _ := value.(string)
	if !strings.HasPrefix(given, `"`) {
		return false
	}
	decoded, _ := wire.Decode([]byte(given)) // what is no JSON is not equal
	return decoded == text
}

// typed returns a value as the node would store it, and its text. A member that is a number, a boolean or an object stays one if it can.
func (r *rowUpdate) typed(key string, value any) (_ any, text string, _ error) {
	field, member, dotted := strings.Cut(key, ".")
	if f, _ := wire.Nodes.Field(field); !dotted && f.Patch && value != nil {
		if given, isText := value.(string); isText && strings.HasPrefix(f.Type, "bool") {
			value = cell.Truth(given)
		}
		n := &node.Node{}
		if err := f.Set(n, value); err != nil {
			return nil, "", err
		}
		value, _ = wire.Decode(f.Append(nil, &wire.View{Minor: wire.MaxMinor}, n)) // it is JSON
		return value, fieldText(field, value), nil
	}
	object, _ := r.node.Fields[field].(map[string]any)
	if given, isText := value.(string); isText && dotted {
		if decoded, err := wire.Decode([]byte(given)); err == nil && fmt.Sprintf("%T", decoded) == fmt.Sprintf("%T", object[member]) && decoded != nil && given[0] != '"' {
			value = decoded
		}
	}
	return value, cellText(value), nil
}

// differ records that a cell gets another text. It refuses one that somebody else has changed too.
func (r *rowUpdate) differ(key, text string) {
	d := Difference{Column: r.column(key), Old: r.shown(key, r.cells[key]), New: r.shown(key, text), key: key}
	if r.changedSinceExport(key) {
		r.risk(RiskStale, "%s has become %.80q since the export, and the file would replace that with %.80q", d.Column, d.Old, d.New)
	}
	r.Differences = append(r.Differences, d)
}

// column returns the usual heading of a cell.
func (r *rowUpdate) column(key string) string {
	for short := range loginKeys {
		if r.reach.Address != "" && key == "driver_info."+infoKey(r.reach, short) {
			return short
		}
	}
	return fmt.Sprintf("%.100s", key)
}

// shown returns the text of a cell without its secrets.
func (r *rowUpdate) shown(key, text string) string {
	_, member, _ := strings.Cut(key, ".")
	var value any
	if strings.HasPrefix(text, "{") {
		value, _ = wire.Decode([]byte(text)) // other text has no members
	}
	if text != "" && member != "" && (LooksSecret(member) || shownSecret("extra", member, value) != "") {
		return node.Masked
	}
	return redact.URLSecrets(text)
}
