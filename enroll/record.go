// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"ferrite/internal/hostrange"
	"ferrite/internal/textfile"
)

const (
	maxRecords   = 100_000
	maxFileBytes = 64 << 20

	zipMagic = "PK\x03\x04" // also .xlsx and .ods
	xlsMagic = "\xd0\xcf\x11\xe0"
)

// Record describes one machine as the user wrote it.
type Record struct {
	Source string         // like "rack.csv:7"
	Values map[string]any // by the names that Key returns
	Origin *Origin        // nil unless it comes from Ironic

	header string // where the columns are named, like "rack.csv:1"; empty unless it comes from CSV
}

// FromRanges pairs names with the BMC addresses of a host range, in order. bmcs is empty for a driver without a BMC.
func FromRanges(names []string, bmcs string) ([]Record, error) {
	records := make([]Record, len(names))
	for i, name := range names {
		records[i] = Record{Source: name, Values: map[string]any{"name": name}}
	}
	if bmcs == "" {
		return records, nil
	}
	addresses, err := hostrange.Expand(bmcs, maxRecords)
	if err != nil {
		return nil, err
	}
	if len(addresses) != len(names) {
		return nil, fmt.Errorf("wanted one BMC for each of the %d names, found %d different addresses", len(names), len(addresses))
	}
	for i, address := range addresses {
		records[i].Values["bmc"] = address
	}
	return records, nil
}

// ReadFile reads a YAML or JSON file, known by its extension, or else a CSV file.
func ReadFile(name string) ([]Record, error) {
	if info, err := os.Stat(name); err == nil && info.Size() > maxFileBytes {
		return nil, fmt.Errorf("%s: wanted at most %d MB, found %d", name, maxFileBytes>>20, info.Size()>>20)
	}
	content, err := os.ReadFile(name) //nolint:gosec // the operator names it
	if err != nil {
		return nil, err
	}
	return parseFile(name, content)
}

func parseFile(name string, content []byte) ([]Record, error) {
	if bytes.HasPrefix(content, []byte(zipMagic)) || bytes.HasPrefix(content, []byte(xlsMagic)) {
		return nil, fmt.Errorf(`%s: wanted text, found a workbook or archive: save the sheet as "CSV UTF-8"`, name)
	}
	text, err := textfile.Decode(content)
	if err = cmp.Or(err, textfile.CheckUTF8(name, text)); err != nil {
		return nil, err
	}
	parse := parseCSV
	if ext := strings.ToLower(filepath.Ext(name)); ext == ".json" || ext == ".yaml" || ext == ".yml" {
		parse = parseYAML
	}
	records, err := parse(filepath.Base(name), bytes.TrimRight(text, "\x1a")) // the end-of-file mark of DOS
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: %w", name, err)
	case len(records) == 0 || len(records) > maxRecords:
		return nil, fmt.Errorf("%s: wanted 1 to %d machines, found %d", name, maxRecords, len(records))
	}
	return records, nil
}
