// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/errcode"
	"ferrite/internal/text/hostrange"
	"ferrite/node/inventory/selector"
)

// each calls fn for every node that is wanted, in the order of --sort. show are the fields that fn needs.
func (l *listing) each(ctx context.Context, show []string, fn func(item) error) error {
	_, derived := splitDerived(show)
	shown := map[string]bool{}
	for _, field := range show {
		shown[field] = true
	}
	emit := func(i item) error {
		if l.output == "table" || l.output == "csv" {
			i.joinDerived(derived)
		}
		if !l.long && l.output != "table" {
			maps.DeleteFunc(i.fields, func(k string, _ any) bool { return !shown[k] })
		}
		return fn(i)
	}
	key, desc := l.order()
	if l.byName {
		key = "name"
	} else if !sortsHere(key) {
		return l.read(ctx, show, emit)
	}
	var all []item
	err := l.read(ctx, append(slices.Clip(show), key), func(i item) error {
		all = append(all, i)
		return nil
	})
	sortItems(all, key, desc)
	for k := 0; k < len(all) && err == nil; k++ {
		err = emit(all[k])
	}
	return err
}

// read calls fn for every node that is wanted, page by page, in the conductor's order.
func (l *listing) read(ctx context.Context, show []string, fn func(item) error) error {
	plain, derived := splitDerived(slices.Concat(show, []string{"uuid", "name"}, stateFields, slices.Collect(maps.Keys(l.filter))))
	q := l.query(plain)
	var selected map[string]bool // of the named nodes; nil = all
	if l.names != nil && l.selector != "" {
		var err error
		if _, selected, err = batch.SelectNodes(ctx, l.flags, l.selector); err != nil {
			return err
		}
	}
	columns, err := readDerived(ctx, l.api, derived, q.Filter)
	if err != nil {
		return err
	}
	if l.names != nil && q.Filter == nil { // selectors and the fleet's columns have children without being asked
		q.Filter = map[string]string{"include_children": "true"}
	}
	return explainField(eachObject(ctx, l.api, "nodes", q, func(fields map[string]any) error {
		i := item{fields}
		if !l.asked(i) || selected != nil && !selected[i.name()] {
			return nil
		}
		if l.power != "" && i.power() != l.power {
			return nil
		}
		asWritten(fields)
		if err := columns.addTo(ctx, i); err != nil {
			return err
		}
		return fn(i)
	}))
}

// query begins a reading of Ironic's list of nodes.
func (l *listing) query(fields []string) client.Query {
	q := client.Query{Filter: maps.Clone(l.filter), Fields: fields}
	if l.selector != "" {
		q.Filter["selector"] = l.selector
	}
	if key, desc := l.order(); !sortsHere(key) {
		q.Sort, q.Desc = key, desc
	}
	if l.names != nil {
		q.Filter = cmdutil.OnlyNamed(l.names) // whether a node is there has nothing to do with its state
		l.found = make(map[string]bool, len(l.names))
		for _, n := range l.names {
			l.found[n] = false
		}
	}
	if l.long && l.output != "table" {
		q.Detail, q.Fields = true, nil
	}
	return q
}

func explainField(err error) error {
	answer, ok := errors.AsType[*client.Error](err)
	if !ok || client.CodeOf(err) != errcode.UnknownField {
		return err
	}

	const format = `%.120s Use one that "ferrite node show NODE --all" lists, %s`
	return cmdutil.Reword(err, fmt.Sprintf(format, answer.Text, selector.Names()))
}

// asked reports whether a node is among those that were named, if any were, and passes their filters.
func (l *listing) asked(i item) bool {
	if l.names == nil {
		return true
	}
	named := false
	for _, ident := range []string{ui.StringField(i.fields, "name"), ui.StringField(i.fields, "uuid")} {
		if _, ok := l.found[ident]; ok {
			l.found[ident], named = true, true
		}
	}
	for key, want := range l.filter {
		if named = named && fmt.Sprint(i.fields[key]) == want; !named {
			break
		}
	}
	return named
}

// missing is the error for names that the last poll did not find, nil = it found all.
func (l *listing) missing() error {
	gone := slices.DeleteFunc(slices.Clone(l.names), func(n string) bool { return l.found[n] })
	if len(gone) == 0 {
		return nil
	}
	return errcode.Mark(errcode.NotFound,
		fmt.Errorf("no node has such a name or UUID, %d of %d: %s", len(gone), len(l.names), ui.Plain(hostrange.Fold(gone))))
}

// order returns the field of --sort, and its direction.
func (l *listing) order() (field string, desc bool) {
	field, way, _ := strings.Cut(l.sort, ":")
	return field, way == "desc"
}
