// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"reflect"
	"slices"

	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/inventory"
)

// textsKey holds, in one of a record's objects, the text fields that have a URL with a login or a signature. The fields themselves are
// stored masked. Every version seals, keeps and reseals the value of such a key, whereas older ones would not open a sealed text field.
const textsKey = "ferrite_secret_texts"

// texts are the indexes of a struct's text fields.
type texts []int

var nodeTexts = textsOf(reflect.TypeFor[node.Node]())

// identifiers are the text fields that go into unique keys. They stay as they are: a backup is checked against those without the cluster key.
var identifiers = []string{"Name", "Type", "ConnectorID"}

func textsOf(t reflect.Type) (all texts) {
	for i := range t.NumField() {
		if f := t.Field(i); f.Type == reflect.TypeFor[string]() && !slices.Contains(identifiers, f.Name) {
			all = append(all, i)
		}
	}
	return all
}

// hide masks the texts of x, a copy, and moves those that had secrets to an object of x.
func (all texts) hide(x reflect.Value, object *map[string]any) {
	var whole map[string]any
	for _, i := range all {
		f := x.Field(i)
		if masked := redact.URLSecrets(f.String()); masked != f.String() {
			whole = node.With(whole, x.Type().Field(i).Name, f.String())
			f.SetString(masked)
		}
	}
	if whole != nil {
		*object = node.With(*object, textsKey, whole)
	}
}

// restore is hide's inverse, for a freshly decoded x. A text that an older version has changed meanwhile stays.
func (all texts) restore(x reflect.Value, object *map[string]any) {
	whole, ok := (*object)[textsKey].(map[string]any)
	if !ok {
		return
	}
	for _, i := range all {
		if text, ok := whole[x.Type().Field(i).Name].(string); ok && redact.URLSecrets(text) == x.Field(i).String() {
			x.Field(i).SetString(text)
		}
	}
	if delete(*object, textsKey); len(*object) == 0 {
		*object = nil
	}
}

// withoutSecrets masks the records that only report, whose secrets nobody needs again, and the digest of a secret in a node. It returns a copy, or v itself.
func withoutSecrets(v any) any {
	switch x := v.(type) {
	case *node.Node:
		return x.WithoutSourceDigest()
	case *node.Entry:
		y := *x
		y.Event = redact.URLSecrets(x.Event)
		return &y
	case *inventory.JobItem:
		y := *x
		y.Error = redact.URLSecrets(x.Error)
		return &y
	case *inventory.TimelineRecord:
		if !slices.ContainsFunc(x.Events, func(e inventory.TimelineEvent) bool { return redact.URLSecrets(e.Text) != e.Text }) {
			return x
		}
		y := *x
		y.Events = slices.Clone(x.Events)
		for i, e := range y.Events {
			y.Events[i].Text = redact.URLSecrets(e.Text)
		}
		return &y
	case *inventory.BIOS:
		y := *x
		y.Settings = slices.Clone(x.Settings)
		for i, s := range y.Settings {
			y.Settings[i] = s.WithoutSecret()
		}
		return &y
	}
	return v
}
