// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"ferrite/internal/hostrange"
	"ferrite/internal/prose"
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

	header   string // where the columns are named, like "rack.csv:1"; empty unless it comes from CSV
	warnings []string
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

// ReadFile reads a CSV, YAML or JSON file.
func ReadFile(name string) ([]Record, error) {
	f, err := os.Open(name) //nolint:gosec // the operator names it
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return Read(name, f)
}

// Read is ReadFile for an open file or a pipe. The format is known by the extension of the name, or else by the content.
func Read(name string, r io.Reader) ([]Record, error) {
	content, err := io.ReadAll(io.LimitReader(r, maxFileBytes+1))
	if err != nil {
		return nil, err
	} else if len(content) > maxFileBytes {
		return nil, fmt.Errorf("%s: wanted at most %d MB: split the file", name, maxFileBytes>>20)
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
	text = bytes.TrimRight(text, "\x1a") // the end-of-file mark of DOS
	var records []Record
	switch ext, base := strings.ToLower(filepath.Ext(name)), filepath.Base(name); {
	case ext == ".json" || ext == ".yaml" || ext == ".yml" || jsonStart.Match(text):
		records, err = parseYAML(base, text)
	default:
		if records, err = parseCSV(base, text); errors.Is(err, errNoHeader) && yamlStart.Match(text) && ext != ".csv" {
			records, err = parseYAML(base, text)
		}
	}
	switch {
	case err != nil:
		return nil, errors.New(prose.Visible(name + ": " + err.Error()))
	case len(records) == 0:
		return nil, fmt.Errorf("%s: wanted 1 to %d machines, found 0", name, maxRecords)
	case len(records) > maxRecords:
		return nil, fmt.Errorf("%s: wanted 1 to %d machines, found more", name, maxRecords)
	}
	return records, nil
}
