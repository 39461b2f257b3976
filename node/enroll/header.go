// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"ferrite/internal/text/cell"
	"ferrite/node/inventory/wire"
)

// maxTitleRows is how many rows may precede the header.
const maxTitleRows = 20

// header names the columns of a table.
type header struct {
	row
	keys  []string // by Key; "" = the column has no heading
	known int      // how many of them are known

	ignoresOthers bool
}

// otherNames are the headings that mean "name" in a table which has no better one.
var otherNames = []string{"host", "server", "node", "machine"}

// addressLike matches an IP address, a MAC address or a URL, which no heading is.
var addressLike = regexp.MustCompile(`(?i)\d+\.\d+\.\d+\.\d+|[0-9a-f]{2}([:-][0-9a-f]{2}){5}|[0-9a-f]::|://`)

func newHeader(r row, mapping Mapping) *header {
	h := &header{row: r, keys: make([]string, len(r.cells)), ignoresOthers: mapping.IgnoreOthers}
	for i, heading := range r.cells {
		name, _ := cell.Heading(heading)
		if h.keys[i] = mapping.key(name); isKnown(h.keys[i]) || usualColumns[h.keys[i]] != "" {
			h.known++
		}
	}
	if i := slices.IndexFunc(h.keys, func(key string) bool { return slices.Contains(otherNames, key) }); i >= 0 && h.known > 0 && !h.has("name") && !h.has("uuid") {
		h.keys[i] = "name"
		h.known++
	}
	return h
}

func (h *header) has(key string) bool { return slices.Contains(h.keys, key) }

func (h *header) holdsJSON(column int) bool {
	_, holds := cell.Heading(h.cell(column))
	return holds
}

func (h *header) namesMachines() bool { return h.has("name") || h.has("uuid") }

// column returns the index of the column that holds the value of a key like bmc, under whichever heading; -1 = there is none.
func (h *header) column(short string) int {
	return slices.IndexFunc(h.keys, func(key string) bool {
		member, inInfo := strings.CutPrefix(key, "driver_info.")
		_, ending, _ := strings.Cut(member, "_")
		return cmp.Or(usualColumns[key], key) == short || inInfo && ending != "" && ending == loginKeys[short]
	})
}

func (h *header) check() error {
	seen := map[string]bool{}
	for i, key := range h.keys {
		if key == leftOut || h.ignoresOthers && !isUsable(key) && usualColumns[key] == "" && key != "status" {
			continue
		} else if h.holdsJSON(i) {
			key += cell.JSONSuffix
		}
		if key == "mac" && seen[key] {
			return fmt.Errorf(`line %d: the header has the column "mac" twice: number them, like mac1 and mac2`, h.line)
		}
		if key != "" && seen[key] {
			return fmt.Errorf("line %d: the header has the column %.40q twice", h.line, key)
		}
		seen[key] = true
	}
	return nil
}

// headerAt reads the next row as a header, with the separator that gives the most known headings, and then the most cells.
func headerAt(r *rows) *header {
	var best *header
	for _, comma := range separators {
		if best != nil && !bytes.ContainsRune(r.firstLine(), comma) {
			continue
		}
		next, err := r.peek(comma)
		if err != nil || r.rest[0] == '#' {
			next = r.peekLine(comma)
		}
		if h := newHeader(next, r.mapping); best == nil || h.known > best.known || h.known == best.known && len(h.keys) > len(best.keys) {
			best = h
		}
	}
	if best.comment && best.namesMachines() && !isKnown(best.keys[0]) { // no comment, but a first heading like # or #id
		best.comment, best.keys[0] = false, r.mapping.key("#"+best.cell(0))
	}
	return best
}

// errNoHeader marks a file that may be something else than CSV.
var errNoHeader = errors.New(`wanted a CSV header with the column "name", like name,bmc,mac, or a list of machines in YAML or JSON`)

// findHeader reads up to the first row that has a name or uuid column, and returns the rows above it as titles.
func findHeader(r *rows) (h *header, titles []row, err error) {
	var likeliest *header
	for len(titles) < maxTitleRows && r.more() {
		h = headerAt(r)
		r.skip(h.text)
		if h.namesMachines() && !h.comment {
			return h, titles, h.check()
		}
		if likeliest == nil || h.known > likeliest.known || likeliest.known == 0 && len(likeliest.filled()) < 2 && len(h.filled()) > 1 {
			likeliest = h
		}
		titles = append(titles, h.row)
	}
	if likeliest == nil {
		return nil, nil, errors.New("the file is empty")
	}
	return nil, nil, fmt.Errorf("%w; %s", errNoHeader, likeliest.describe())
}

// describe says what a row is that is no usable header. It quotes only headings, because a machine's row may hold a password.
func (h *header) describe() string {
	cells := h.filled()
	headings := h.column("bmc") >= 0 || h.has("mac") || !bytes.ContainsAny(h.text, "0123456789=")
	switch {
	case len(cells) == 0:
		return fmt.Sprintf("line %d is empty", h.line)
	case h.comment && h.namesMachines():
		return fmt.Sprintf("the headings on line %d are a comment: remove the #", h.line)
	case len(cells) > 1 && addressLike.Match(h.text):
		return fmt.Sprintf("line %d looks like a machine: add a header above it", h.line)
	case len(cells) > 1 && headings:
		return fmt.Sprintf("line %d has the headings %s: map the one with the names to name", h.line, quoted(cells, 12))
	default:
		return fmt.Sprintf("line %d begins with %.40q", h.line, strings.FieldsFunc(cells[0]+" ?", func(r rune) bool { return r == ' ' || r == '=' })[0])
	}
}

// followedBy returns the header of another table if the next row is one, as in files that were joined. next is that row as a machine.
// A machine's user and password may well be "user" and "password", so the cells under name and bmc decide.
func (h *header) followedBy(r *rows, next row) *header {
	name, address := next.cell(max(slices.Index(h.keys, "name"), slices.Index(h.keys, "uuid"))), next.cell(h.column("bmc"))
	if len(next.cells) > 1 && (r.isValue(name) || r.isValue(address)) && !strings.ContainsAny(name, separators) || addressLike.Match(r.firstLine()) {
		return nil
	}
	other := headerAt(r)
	isHeading := func(text string) bool { // a machine may well be called dns or gateway
		return isKnown(r.mapping.key(text)) && !isDerived(r.mapping.key(text)) && !isReadOnly(r.mapping.key(text))
	}
	switch {
	case slices.Equal(other.keys, h.keys):
		return other
	case other.known < 2:
		return nil
	case isHeading(name) || isHeading(address) || other.namesMachines() && (other.column("bmc") >= 0 || other.comma != h.comma):
		return other
	}
	return nil
}

// isValue reports whether a cell has a digit or a dot, as the names and addresses of machines do, and is no heading.
func (r *rows) isValue(text string) bool {
	if len(r.mapping.fields) == 0 && wire.IsUUID(text) { // saves the rules of headings in each row of an export
		return strings.ContainsAny(text, "0123456789")
	}
	return strings.ContainsAny(text, "0123456789.") && !strings.Contains(text, " ") && !isKnown(r.mapping.key(text))
}
