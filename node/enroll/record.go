// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
	"ferrite/internal/text/textfile"
	"ferrite/node/enroll/internal/leases"
	"ferrite/node/enroll/internal/workbook"
)

const (
	maxRecords   = 100_000
	maxFileBytes = 512 << 20 // the export of a node with many ports and members has 4 KB
	maxYAMLBytes = 64 << 20  // its parser holds a tree of many times the size
)

// Record describes one machine as the user wrote it.
type Record struct {
	Source string         // like "rack.csv:7"
	Values map[string]any // by the names that Key returns
	Origin *Origin        // nil unless it comes from Ironic

	header    string         // where the columns are named, like "rack.csv:1"; empty unless it comes from CSV
	columns   []string       // the keys of that header, those of empty cells included
	markCells map[string]any // the cells of a table that can show use, whichever way their columns are mapped; nil = Values has them
	warnings  []string
	file      *input         // nil unless it comes from a file
	assumed   map[string]any // see foreign.Machine
	noBMC     string         // see foreign.Format
	leases    leases.Table   // nil = BMCs are not looked up

	settled, agrees bool // a Sieve has found it equal to its node, and its serial number equal to the BMC's
}

// input is what the records of a file share.
type input struct {
	name     string
	warnings []string
	headings map[string]string // as the file spells them, by their keys
	leftOut  map[string]bool   // the keys of the columns that are not read
	lenient  bool              // its unknown columns are left out, so a serial number that differs is only a warning
	uploaded bool              // to the API, so that advice about flags does not help
}

func (f *input) isUploaded() bool { return f != nil && f.uploaded }

// advice returns the words for a command line, or those for the dashboard and the API.
func advice(isUploaded bool, flags, uploaded string) string {
	if isUploaded {
		return uploaded
	}
	return flags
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
	addresses, err := expandAddresses(bmcs)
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

// bracketedIPv6 matches the host of a URL like https://[2001:db8::7]:8443. A range never has a colon in its brackets.
var bracketedIPv6 = regexp.MustCompile(`\[[^\]]*:`)

func expandAddresses(bmcs string) ([]string, error) {
	if bracketedIPv6.MatchString(bmcs) {
		return strings.Split(bmcs, ","), nil
	}
	return hostrange.Expand(bmcs, maxRecords)
}

// ReadFile reads a CSV, YAML or JSON file, or a workbook.
func (c Mapping) ReadFile(name string) ([]Record, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return c.Read(name, f)
}

// Read is ReadFile for an open file or a pipe. The format is known by the extension of the name, or else by the content.
func (c Mapping) Read(name string, r io.Reader) ([]Record, error) {
	content, err := io.ReadAll(io.LimitReader(r, maxFileBytes+1))
	if err != nil {
		return nil, err
	} else if len(content) > maxFileBytes {
		return nil, fmt.Errorf("%s: wanted at most %d MB: split the file", name, maxFileBytes>>20)
	}
	return c.records(name, content)
}

func (c Mapping) records(name string, content []byte) (records []Record, err error) {
	parse := c.parseWorkbook
	if !workbook.Is(content) {
		content = textfile.Decode(content)
		if err := textfile.CheckUTF8(name, content); err != nil {
			return nil, err
		}
		parse = c.parseText
	}
	l, err := parse(filepath.Base(name), content)
	switch {
	case err != nil:
	case len(l.records) == 0:
		err = fmt.Errorf("wanted 1 to %d machines, found 0", maxRecords)
	case len(l.records) > maxRecords:
		err = fmt.Errorf("wanted 1 to %d machines, found more", maxRecords)
	default:
		records, err = c.apply(l)
	}
	if err != nil {
		return nil, errors.New(prose.Visible(name + ": " + err.Error()))
	}
	file := &input{name: filepath.Base(name), warnings: l.warnings, headings: map[string]string{}, leftOut: l.leftOut, lenient: l.lenient, uploaded: c.uploaded}
	for _, heading := range l.headings {
		file.headings[Key(heading)] = heading
	}
	for i := range records {
		records[i].file = file
	}
	return records, nil
}

func (c Mapping) parseText(file string, text []byte) (*listing, error) {
	text = bytes.TrimRight(text, "\x1a") // the end-of-file mark of DOS
	ext := strings.ToLower(filepath.Ext(file))
	if ext == ".json" || ext == ".yaml" || ext == ".yml" || jsonStart.Match(text) {
		return parseYAML(file, text)
	}
	l, err := parseCSV(file, newRows(text, c))
	if errors.Is(err, errNoHeader) && yamlStart.Match(text) && ext != ".csv" {
		return parseYAML(file, text)
	}
	return l, err
}

func (c Mapping) parseWorkbook(file string, content []byte) (*listing, error) {
	text, sheets, err := workbook.FirstSheet(content)
	if err != nil {
		return nil, err
	}
	rows := newRows(text, c)
	rows.inWorkbook = true
	l, err := parseCSV(file, rows)
	if err != nil {
		return nil, fmt.Errorf("first sheet %.40q: %w", sheets[0], err)
	}
	l.mergesRows = workbook.MergesRows(content)
	if len(sheets) > 1 {
		l.warnings = append(l.warnings, fmt.Sprintf("only the first sheet, %.40q, was read, and not %s", sheets[0], quoted(sheets[1:], 8)))
	}
	return l, nil
}
