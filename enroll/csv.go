// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// maxTitleRows is how many rows may precede the header.
const maxTitleRows = 20

// parseCSV reads a table as spreadsheets save it: with any common separator, titles above the header, and empty rows and columns.
func parseCSV(file string, text []byte) (records []Record, err error) {
	r, header := findHeader(text)
	if header == nil {
		return nil, errors.New(`wanted a CSV header with the column "name", like name,bmc,mac, or a file that ends in .yaml or .json`)
	}
	headerLine, _ := r.FieldPos(0)
	headerSource := fmt.Sprintf("%s:%d", file, headerLine)
	seen := map[string]bool{}
	for _, key := range header {
		if key == "mac" && seen[key] {
			return nil, errors.New(`the header has the column "mac" twice: number them, like mac1 and mac2`)
		}
		if key != "" && seen[key] {
			return nil, fmt.Errorf("the header has the column %q twice", key)
		}
		seen[key] = true
	}
	for {
		row, err := r.Read()
		if errors.Is(err, io.EOF) {
			return records, nil
		} else if err != nil {
			return nil, err
		}
		line, _ := r.FieldPos(0)
		values := map[string]any{}
		for i, cell := range row {
			switch trimmed := strings.TrimSpace(cell); {
			case trimmed == "":
			case i >= len(header) || header[i] == "":
				return nil, fmt.Errorf("line %d: column %d has a value and no heading: add one, or quote a value that contains %q", line, i+1, r.Comma)
			default:
				values[header[i]] = trimmed
			}
		}
		if len(values) > 0 && !slices.Equal(keys(row), header) { // joined files repeat the header
			records = append(records, Record{Source: fmt.Sprintf("%s:%d", file, line), Values: values, header: headerSource})
		}
	}
}

// findHeader returns the first row that has a name or uuid column under some separator, and a reader of the rows after it.
func findHeader(text []byte) (*csv.Reader, []string) {
	for _, comma := range ",;\t|" {
		r := csv.NewReader(bytes.NewReader(text))
		r.Comma, r.FieldsPerRecord, r.TrimLeadingSpace = comma, -1, comma != '\t'
		for range maxTitleRows {
			if row, err := r.Read(); err == nil && (slices.Contains(keys(row), "name") || slices.Contains(keys(row), "uuid")) {
				r.LazyQuotes = slices.Contains(keys(row), "driver_info") // mysql prints JSON text without quoting it
				if Key(row[0]) == "name" {                               // no name begins with #, but a password may
					r.Comment = '#'
				}
				return r, keys(row)
			}
		}
	}
	return nil, nil
}

func keys(row []string) []string {
	out := make([]string, len(row))
	for i, cell := range row {
		out[i] = Key(cell)
	}
	return out
}
