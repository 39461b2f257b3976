// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"

	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
	"ferrite/persistence"
)

// form is how the values of a kind are stored. Kinds of plain bytes have none.
type form struct {
	seal func(c *Codec, id string, v any) (any, error) // returns the value to encode; nil = the value itself, which holds no secrets
	open func(c *Codec, id string, data []byte) (any, error)
}

// forms follow from the table of kinds.
var forms = func() map[persistence.Kind]form {
	all := map[persistence.Kind]form{}
	for _, k := range persistence.Kinds() {
		switch info := k.Info(); {
		case k == persistence.KindNode:
			all[k] = form{sealNode, decodeNode}
		case k == persistence.KindFirmware:
			all[k] = firmwareForm(info)
		case info.Head != nil:
			all[k] = resourceForm(info)
		case info.Value.Kind() == reflect.Pointer:
			all[k] = form{open: func(_ *Codec, _ string, data []byte) (any, error) {
				v := reflect.New(info.Value.Elem()).Interface()
				return v, jsonvalue.Decode(data, v)
			}}
		}
	}
	return all
}()

// resourceForm is the form of a resource: its fields are stored under their Go names, secrets in its texts, in its objects and in the arguments of its
// steps sealed.
func resourceForm(info *persistence.Info) form {
	of := info.Value.Elem()
	stored, texts := stored(of), textsOf(of)
	first := slices.IndexFunc(reflect.VisibleFields(of), func(f reflect.StructField) bool { return f.Type == reflect.TypeFor[map[string]any]() })
	withTexts := func(x reflect.Value, do func(reflect.Value, *map[string]any)) {
		if first >= 0 { // a resource without an object has no text that users write
			do(x, x.Field(first).Addr().Interface().(*map[string]any))
		}
	}
	return form{
		seal: func(c *Codec, id string, v any) (any, error) {
			x := reflect.New(of)
			x.Elem().Set(reflect.ValueOf(v).Elem())
			if uuid := info.Head(x.Interface(), 0, 0); uuid != id {
				return nil, fmt.Errorf("its value is %s %q", info.Name, uuid)
			}
			withTexts(x.Elem(), texts.hide)
			for _, f := range objects(x.Elem()) {
				sealed, err := c.Ring.SealMap(id, f.name, *f.m)
				if err != nil {
					return nil, err
				}
				*f.m = sealed
			}
			return reflect.NewAt(stored, x.UnsafePointer()).Interface(), nil
		},
		open: func(c *Codec, id string, data []byte) (any, error) {
			x := reflect.New(of)
			if err := (jsonvalue.Decoder{Key: c.interned.decoder.Key}).Decode(data, x.Interface()); err != nil {
				return nil, err
			}
			for _, f := range objects(x.Elem()) {
				if err := c.open(id, f.name, *f.m); err != nil {
					return nil, err
				}
			}
			withTexts(x.Elem(), texts.restore)
			return x.Interface(), nil
		},
	}
}

// objects are the free-form parts of a struct: its objects and the arguments of its steps, whose slice is replaced by a copy.
func objects(x reflect.Value) []namedMap {
	var out []namedMap
	for i := range x.NumField() {
		name := x.Type().Field(i).Name
		switch f := x.Field(i).Addr().Interface().(type) {
		case *map[string]any:
			out = append(out, namedMap{name, f})
		case *[]node.StepSpec:
			*f = slices.Clone(*f)
			for i := range *f {
				out = append(out, namedMap{name + "/" + strconv.Itoa(i), &(*f)[i].Args})
			}
		}
	}
	return out
}
