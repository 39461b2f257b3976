// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"
	"go.yaml.in/yaml/v3"

	"ferrite/internal/text/jsonvalue"
)

// DecodeJSON reads JSON whose numbers shall be shown as they are: a serial number of 17 digits is more than a float64 holds.
func DecodeJSON(raw []byte, out any) error {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	return d.Decode(out)
}

// numbers converts JSON numbers, which the YAML library treats as strings, to YAML numbers.
func numbers(v any) any {
	switch v := v.(type) {
	case json.Number:
		tag := "!!int"
		if strings.ContainsAny(v.String(), ".eE") {
			tag = "!!float"
		}
		return &yaml.Node{Kind: yaml.ScalarNode, Tag: tag, Value: v.String()}
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, x := range v {
			out[key] = numbers(x)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, x := range v {
			out[i] = numbers(x)
		}
		return out
	}
	return v
}

// Encode prints a value as json or yaml. A struct keeps the order of its fields.
func Encode(out io.Writer, v any, form string) error {
	var b []byte
	var err error
	if form == "yaml" {
		b, err = safeYAML(numbers(v))
	} else if b, err = json.MarshalIndent(v, "", "  "); err == nil {
		b = append(SafeJSON(b), '\n')
	}
	if err == nil {
		_, err = out.Write(b)
	}
	return err
}

// PrintRaw prints a JSON document as json or yaml, with sorted keys.
func PrintRaw(out io.Writer, raw json.RawMessage, form string) error {
	var v any
	if err := DecodeJSON(raw, &v); err != nil {
		return err
	}
	return Encode(out, v, form)
}

// Print prints the JSON form of a value as json or yaml, with sorted keys.
func Print(out io.Writer, v any, form string) error {
	raw, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return PrintRaw(out, raw, form)
}

// Table is a table without lines.
type Table struct{ table.Writer }

// NewTable returns a table with this header; without arguments it has none.
func NewTable(header ...any) Table {
	w := table.NewWriter()
	s := table.StyleDefault
	s.Options = table.OptionsNoBordersAndSeparators
	s.Format.Header = text.FormatDefault
	s.Box.PaddingLeft, s.Box.PaddingRight = "", "  "
	w.SetStyle(s)
	w.SuppressTrailingSpaces()
	if len(header) > 0 {
		w.AppendHeader(header)
	}
	return Table{w}
}

// Add appends a row.
func (t Table) Add(cells ...any) { t.AppendRow(cells) }

// Print writes the table.
func (t Table) Print(out io.Writer) error {
	_, err := fmt.Fprintln(out, t.Render())
	return err
}

// Series writes a list of objects one by one.
type Series struct {
	w    io.Writer
	form string
	n    int

	indented bytes.Buffer // of the last object
}

// NewSeries begins a list in the format json or yaml.
func NewSeries(w io.Writer, form string) *Series { return &Series{w: w, form: form} }

// Add writes one object.
func (s *Series) Add(v map[string]any) (err error) {
	s.n++
	if s.form == "yaml" {
		return Encode(s.w, []any{v}, s.form)
	}
	compact, err := jsonvalue.Append(nil, v)
	if err != nil {
		return err
	}
	separator := ",\n"
	if s.n == 1 {
		separator = "[\n"
	}
	s.indented.Reset()
	if err = json.Indent(&s.indented, SafeJSON(compact), "  ", "  "); err == nil {
		_, err = fmt.Fprintf(s.w, "%s  %s", separator, s.indented.Bytes())
	}
	return err
}

// End closes the list.
func (s *Series) End() (err error) {
	switch {
	case s.n == 0:
		_, err = fmt.Fprintln(s.w, "[]")
	case s.form == "json":
		_, err = fmt.Fprint(s.w, "\n]\n")
	}
	return err
}

// StringField is a payload's string, "" for null and anything else.
func StringField(d map[string]any, key string) string {
	s, _ := d[key].(string)
	return s
}
