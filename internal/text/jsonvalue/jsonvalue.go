// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jsonvalue

import (
	"encoding/json"
	"errors"
	"strconv"
	"strings"

	jsonv2 "github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	jsonv1 "github.com/go-json-experiment/json/v1"
)

// Unmarshal decodes JSON by encoding/json's rules with its successor's decoder, in half the time (ADR 8). If the text may hold
// an integer too long for a float64, all untyped numbers stay as they are written; Number and Settle convert them.
func Unmarshal(data []byte, v any) error {
	if !longNumber(data) {
		return jsonv1.Unmarshal(data, v)
	}
	return jsonv2.Unmarshal(data, v, keepNumbers)
}

// keepNumbers is UseNumber without a Decoder, which would copy the text and scan it once more. Every owned node comes this
// way, because its owner's incarnation is a long number.
var keepNumbers = jsonv2.JoinOptions(jsonv1.DefaultOptionsV1(), jsonv2.WithUnmarshalers(
	jsonv2.UnmarshalFromFunc(func(d *jsontext.Decoder, v *any) error {
		if d.PeekKind() != '0' {
			return errors.ErrUnsupported
		}
		text, err := d.ReadValue()
		*v = json.Number(text)
		return err
	})))

// longNumber reports whether data has 16 digits in a row: no shorter integer loses any in a float64. Any such run covers an index divisible
// by 16, so it scans only around digits at those indexes.
func longNumber(data []byte) bool {
	for i := 0; i < len(data); i += 16 {
		if !digit(data[i]) {
			continue
		}
		first, end := i, i+1
		for first > 0 && digit(data[first-1]) {
			first--
		}
		for end < len(data) && digit(data[end]) {
			end++
		}
		if end-first >= 16 {
			return true
		}
	}
	return false
}

func digit(c byte) bool { return '0' <= c && c <= '9' }

// Number gives a float64 as encoding/json would, unless that loses digits of an integer.
func Number(n json.Number) any {
	f, err := n.Float64()
	if err != nil {
		return n
	}
	if len(n) > 15 && !strings.ContainsAny(string(n), ".eE") && strconv.FormatFloat(f, 'f', -1, 64) != string(n) {
		return n
	}
	return f
}

// Settle applies Number to all numbers in a value, in place.
func Settle(v any) any {
	switch v := v.(type) {
	case json.Number:
		return Number(v)
	case map[string]any:
		for k := range v {
			v[k] = Settle(v[k])
		}
	case []any:
		for i := range v {
			v[i] = Settle(v[i])
		}
	}
	return v
}
