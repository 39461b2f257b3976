// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package export

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf16"

	"ferrite/internal/text/cell"
	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
)

// maxColumns keeps the file linear in size if each node has members of its own. Further ones go into a column like extra:json.
const maxColumns = 200

const maxHeadingBytes = 80

var (
	firstColumns = []string{"name", "bmc", "bmc_port", "bmc_user", "mac", "ip", "gateway", "dns", "ip_mac", "in_use", "driver", "resource_class", "traits"}

	// innerFormula matches what begins a formula in a spreadsheet that splits lines at semicolons.
	innerFormula = regexp.MustCompile(`;[\s"]*[` + strings.ReplaceAll(cell.FormulaSigns, "-", `\-`) + `]`)
)

// Sheet collects the rows of a CSV file.
type Sheet struct {
	drivers node.Catalog
	report  []string
	index   map[string]int // of each heading in a row
	rows    [][]string
}

// NewSheet begins a file for enrollment. With fields, it is instead a report with one column for each.
func NewSheet(drivers node.Catalog, fields []string) *Sheet {
	return &Sheet{drivers: drivers, report: fields, index: map[string]int{"name": 0, "bmc": 1}}
}

// Add appends the row of a node.
func (s *Sheet) Add(n map[string]any, ports []Port) {
	s.rows = append(s.rows, make([]string, 0, len(s.index)))
	if s.report != nil {
		for _, field := range s.report {
			if text, _ := encode(n[field]); n[field] != nil && n[field] != "" {
				s.put(field, text)
			}
		}
		return
	}
	values := columnsOf(n, ports, s.drivers)
	for _, column := range sortedKeys(values) {
		if slices.Contains(objectFields, column) {
			s.putMembers(column, objectOf(values[column]))
		} else {
			text, suffix := encode(values[column])
			s.put(column+suffix, text)
		}
	}
}

// putMembers gives a column to each member whose name makes a plain heading.
func (s *Sheet) putMembers(field string, object map[string]any) {
	rest := map[string]any{}
	for _, key := range sortedKeys(object) {
		text, suffix := encode(object[key])
		heading := field + "." + key + suffix
		if _, known := s.index[heading]; known && !strings.Contains(key, ":") || len(s.index) < maxColumns && len(key) <= maxHeadingBytes && plainMember.MatchString(key) {
			s.put(heading, text)
		} else {
			rest[key] = object[key]
		}
	}
	if len(rest) > 0 {
		text, suffix := encode(rest)
		s.put(field+suffix, text)
	}
}

// put fills a cell of the last row.
func (s *Sheet) put(heading, text string) {
	i, known := s.index[heading]
	if !known {
		i = len(s.index)
		s.index[heading] = i
	}
	row := &s.rows[len(s.rows)-1]
	*row = append(*row, make([]string, max(0, len(s.index)-len(*row)))...)
	(*row)[i] = text
}

// Cell returns a text as the cell of a report, in which no spreadsheet finds a formula.
func Cell(text string) string {
	if text != "" {
		text, _ = encode(text)
	}
	return text
}

// encoded is a value that is JSON already.
type encoded string

func jsonOf(value any) string {
	if text, ok := value.(encoded); ok {
		return string(text)
	}
	if quick, err := jsonvalue.Append(nil, value); err == nil && !bytes.Contains(quick, []byte(`\u00`)) { // it escapes HTML
		return string(quick)
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // it was decoded from JSON
	return strings.TrimSuffix(text.String(), "\n")
}

func isHidden(r rune) bool { return (r < ' ' || r > '~') && !unicode.IsGraphic(r) }

func needsEscape(r rune) bool { return r == ';' || isHidden(r) }

// staysAsItIs reports whether a cell keeps a text.
func staysAsItIs(text string) bool {
	hasFormula := strings.Contains(text, ";") && innerFormula.MatchString(text)
	return text == strings.TrimSpace(text) && !strings.ContainsFunc(text, isHidden) && !hasFormula
}

// encode returns a cell, and the suffix of its heading. A text is written as JSON too if a cell would not keep it as it is.
func encode(value any) (text, suffix string) {
	if text = textOf(value); text != "" && staysAsItIs(text) {
		return cell.Protect(text), ""
	}
	if text = jsonOf(value); !strings.ContainsFunc(text, needsEscape) {
		return cell.Protect(text), cell.JSONSuffix
	}
	var out strings.Builder
	for _, r := range text {
		if !needsEscape(r) {
			out.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&out, `\u%04x`, unit)
		}
	}
	return cell.Protect(out.String()), cell.JSONSuffix
}

// rank orders the headings: what people edit comes first.
func rank(heading string) int {
	column := strings.TrimSuffix(heading, cell.JSONSuffix)
	switch i := slices.Index(firstColumns, column); {
	case i >= 0:
		return i
	case slices.Contains(sheetColumns, column):
		return len(firstColumns)
	case column == "uuid" || strings.HasSuffix(column, "_interface"):
		return len(firstColumns) + 2
	default:
		return len(firstColumns) + 1
	}
}

// Write prints the header and the rows.
func (s *Sheet) Write(w io.Writer) error {
	headings := s.report
	if headings == nil {
		headings = slices.SortedFunc(maps.Keys(s.index), func(a, b string) int { return cmp.Or(rank(a)-rank(b), cmp.Compare(a, b)) })
	}
	out := csv.NewWriter(w)
	_ = out.Write(headings) // Error reports it
	for _, row := range s.rows {
		cells := make([]string, len(headings))
		for k, heading := range headings {
			if i, known := s.index[heading]; known && i < len(row) {
				cells[k] = row[i]
			}
		}
		_ = out.Write(cells)
	}
	out.Flush()
	return out.Error()
}
