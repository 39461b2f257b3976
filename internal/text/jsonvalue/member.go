// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jsonvalue

import (
	"bytes"
	"slices"

	"github.com/go-json-experiment/json/jsontext"
)

// Members decodes some members of the object that the outermost one has under a name, and reads nothing after that object.
func Members(data []byte, object string, names []string) (map[string]any, error) {
	d := jsontext.NewDecoder(bytes.NewBuffer(data), jsontext.AllowDuplicateNames(true))
	if found, err := enter(d, object); !found {
		return nil, err
	}
	if start, err := d.ReadToken(); err != nil || start.Kind() != '{' {
		return nil, err
	}
	all := map[string]any{}
	for {
		key, err := d.ReadToken()
		if err != nil || key.Kind() == '}' {
			return all, err
		}
		if name := key.String(); slices.Contains(names, name) {
			all[name], err = next(d)
		} else {
			_, err = d.ReadValue()
		}
		if err != nil {
			return nil, err
		}
	}
}

// next decodes the value that comes next.
func next(d *jsontext.Decoder) (value any, _ error) {
	text, err := d.ReadValue()
	if err != nil {
		return nil, err
	}
	err = Decode(text, &value)
	return value, err
}

// enter reads an object up to the value of a name.
func enter(d *jsontext.Decoder, name string) (found bool, _ error) {
	if start, err := d.ReadToken(); err != nil || start.Kind() != '{' {
		return false, err
	}
	for {
		key, err := d.ReadToken()
		if err != nil || key.Kind() == '}' {
			return false, err
		}
		if key.String() == name {
			return true, nil
		}
		if _, err := d.ReadValue(); err != nil {
			return false, err
		}
	}
}
