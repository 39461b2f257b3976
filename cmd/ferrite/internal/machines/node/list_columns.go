// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/text"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/text/hostrange"
	"ferrite/node/inventory/selector"
	"ferrite/node/inventory/wire"
)

// fieldsHelp names the fields of selector's list.
func fieldsHelp() string {
	lines := strings.Split(text.WrapSoft("--select, --fields and --sort take "+selector.Names()+".", 128), "\n")
	for i := range lines {
		lines[i] = strings.TrimSpace(lines[i]) // WrapSoft pads them
	}
	return strings.Join(lines, "\n")
}

// isDerived reports whether Ironic's list of nodes lacks a field, so that its values come from the columns of the fleet.
func isDerived(name string) bool {
	if _, isIronics := wire.Nodes.Field(name); isIronics {
		return false
	}
	_, err := selector.Find(name)
	return err == nil || strings.Contains(name, ".")
}

// needsLatest reports whether one of Ironic's fields is newer than the client's usual microversion.
func needsLatest(name string) bool {
	f, isIronics := wire.Nodes.Field(name)
	usual, _ := wire.ParseVersion(client.DefaultVersion, "") // a constant
	return isIronics && f.Since > usual.Minor
}

// splitDerived returns Ironic's fields and the derived ones, each once.
func splitDerived(names []string) (plain, derived []string) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if isDerived(name) {
			derived = append(derived, name)
		} else {
			plain = append(plain, name)
		}
	}
	return plain, derived
}

// derivedColumns holds derived fields of the listed nodes. One request has read them, so their cost does not depend on the list's pages.
type derivedColumns struct {
	api    *client.Client
	fields []string
	fleet  *client.Fleet
	rows   map[string]int // by UUID
}

func readDerived(ctx context.Context, api *client.Client, fields []string, filter map[string]string) (*derivedColumns, error) {
	d := &derivedColumns{api: api, fields: fields}
	if len(fields) == 0 {
		return d, nil
	}
	var err error
	if d.fleet, err = api.Fleet(ctx, client.FleetQuery{Fields: fields, Filters: filter}); err != nil {
		return nil, explainDerived(err, fields)
	}
	d.rows = make(map[string]int, len(d.fleet.UUIDs))
	for i, id := range d.fleet.UUIDs {
		d.rows[id] = i
	}
	return d, nil
}

// explainDerived says what is wrong with a field that the conductor has refused.
func explainDerived(err error, fields []string) error {
	if client.Status(err) != http.StatusBadRequest {
		return err
	}
	for _, name := range fields {
		if _, wrong := selector.Find(name); wrong != nil {
			return cmdutil.Usagef("field %.80q: %w", name, wrong)
		}
	}
	return err
}

// addTo gives a node its derived fields.
func (d *derivedColumns) addTo(ctx context.Context, i item) error {
	if len(d.fields) == 0 {
		return nil
	}
	id, _ := i.fields["uuid"].(string)
	from := d
	if _, known := d.rows[id]; !known { // it was enrolled, or has begun to match, since they were read
		var err error
		if from, err = readDerived(ctx, d.api, d.fields, map[string]string{"selector": id}); err != nil {
			return err
		}
	}
	row, found := from.rows[id]
	for _, name := range d.fields {
		if i.fields[name] = nil; found && row < len(from.fleet.Columns[name]) {
			i.fields[name] = from.fleet.Columns[name][row]
		}
	}
	return nil
}

// joinDerived turns the lists in derived fields into words with blanks between them, for a cell.
func (i item) joinDerived(derived []string) {
	for _, name := range derived {
		list, _ := i.fields[name].([]any)
		words := make([]string, 0, len(list))
		for _, v := range list {
			if word, isText := v.(string); isText {
				words = append(words, word)
			}
		}
		if len(words) > 0 && len(words) == len(list) {
			i.fields[name] = strings.Join(words, " ")
		}
	}
}

// sortsHere reports whether the conductor cannot sort by one of selector's fields.
func sortsHere(name string) bool {
	if f, isIronics := wire.Nodes.Field(name); isIronics {
		_, err := selector.Find(name)
		return err == nil && f.Compare == nil
	}
	return isDerived(name)
}

// sortItems sorts as people expect: 10.0.0.9 before 10.0.0.10, and unknown values last in both directions.
func sortItems(items []item, field string, desc bool) {
	compareText := hostrange.Compare
	if f, _ := selector.Find(field); f.Kind == selector.MAC { // hexadecimal digits are no numbers within a name
		compareText = strings.Compare
	}
	type keyed struct {
		item
		key string
	}
	var known []keyed
	var unknown []item
	for _, i := range items {
		if i.fields[field] == nil {
			unknown = append(unknown, i)
		} else {
			known = append(known, keyed{i, i.text(field)})
		}
	}
	slices.SortFunc(known, func(a, b keyed) int {
		if desc {
			a, b = b, a
		}
		if order := compareText(a.key, b.key); order != 0 {
			return order
		}
		return hostrange.Compare(a.name(), b.name())
	})
	for k, i := range known {
		items[k] = i.item
	}
	copy(items[len(known):], unknown)
}
