// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"ferrite/internal/text/cell"
	"ferrite/node/inventory/wire"
)

// sheet collects the machines of a CSV file, which may hold several tables.
type sheet struct {
	listing
	file    string
	rows    *rows
	header  *header
	marks   []markColumn // of the header
	lone    []row        // the rows of the last records, as far as each has a single value: they are titles if a header follows
	skipped []string     // warnings for the next record
}

// parseCSV reads tables as spreadsheets save them: with any common separator, titles above the header, and empty rows and columns.
func parseCSV(file string, rows *rows) (*listing, error) {
	s := &sheet{file: file, rows: rows, listing: listing{table: true}}
	first, titles, err := findHeader(s.rows)
	if err != nil {
		return nil, err
	}
	s.use(first)
	for _, title := range titles {
		if !title.comment && len(title.filled()) > 1 && len(title.cells) == len(first.cells) && addressLike.Match(title.text) {
			s.skipped = append(s.skipped, fmt.Sprintf("line %d is above the header and was left out, but it looks like a machine", title.line))
		}
	}
	for len(s.records) <= maxRecords+maxTitleRows && s.rows.more() {
		if err := s.next(); err != nil {
			return nil, err
		}
	}
	if last := len(s.records) - 1; last >= 0 {
		s.records[last].warnings = append(s.records[last].warnings, s.skipped...)
	}
	return &s.listing, nil
}

func (s *sheet) use(h *header) {
	s.header, s.marks, s.lone = h, markColumnsOf(h), nil
	for _, heading := range h.filled() {
		name, _ := cell.Heading(heading)
		s.addHeading(name)
	}
	if bytes.HasPrefix(h.text, []byte("#")) {
		s.addHeading("#" + h.cell(0))
	}
}

// next reads one row: a comment, a header or a machine.
func (s *sheet) next() error {
	h := s.header
	if s.rows.rest[0] == '#' && h.keys[0] == "name" { // no name begins with #, but a password may
		return s.skipComment()
	}
	next, err := s.rows.peek(h.comma)
	if err != nil {
		next = s.rows.peekLine(h.comma) // a header with another separator may have quotes
	}
	if other := h.followedBy(s.rows, next); other != nil {
		return s.begin(other)
	} else if err != nil {
		return err
	}
	s.rows.skip(next.text)
	if len(next.filled()) == 0 {
		return nil
	}
	return s.add(next)
}

// skipComment refuses a comment that may be the header of the rows below it, because their passwords could end up in another column.
func (s *sheet) skipComment() error {
	comment := headerAt(s.rows)
	s.rows.skip(comment.text)
	if keys := comment.keys; comment.known > 1 && comment.namesMachines() && !addressLike.Match(comment.text) &&
		!slices.Equal(keys, s.header.keys[:min(len(keys), len(s.header.keys))]) {
		return fmt.Errorf("line %d is a comment with other columns than the header on line %d: remove the # if the rows below have these columns, "+
			"and the line if not", comment.line, s.header.line)
	}
	return nil
}

// begin starts another table.
func (s *sheet) begin(h *header) error {
	if !h.namesMachines() || h.comment {
		return fmt.Errorf(`line %d looks like a second header, but has no column "name": correct it, or split the file there`, h.line)
	}
	s.rows.skip(h.text)
	if len(s.lone) <= maxTitleRows {
		for _, title := range s.lone {
			last := len(s.records) - 1
			s.skipped = append(s.skipped, s.records[last].warnings...)
			s.records = s.records[:last]
			if name := title.filled()[0]; s.header.known > 1 && s.rows.isValue(name) {
				s.skipped = append(s.skipped, fmt.Sprintf("line %d, %.40q, was taken for a title and left out", title.line, name))
			}
		}
	}
	s.use(h)
	return h.check()
}

// values returns the cells of a row by their keys.
func (h *header) values(r row) (_ map[string]any, err error) {
	values := map[string]any{}
	for i, text := range r.cells {
		switch {
		case text == "" || i < len(h.keys) && h.keys[i] == leftOut:
		case i >= len(h.keys) || h.keys[i] == "":
			return nil, fmt.Errorf("line %d: column %d has a value and no heading: add one, or quote a value that contains %q", r.line, i+1, r.comma)
		case values[h.keys[i]] != nil && isUsable(h.keys[i]):
			return nil, fmt.Errorf("line %d: %.40q is given as text and as JSON: empty one of the cells", r.line, h.keys[i])
		case h.holdsJSON(i):
			if values[h.keys[i]], err = wire.Decode([]byte(cell.JSON(cell.Unprotect(text)))); err != nil {
				return nil, fmt.Errorf(`line %d: the column %.60q takes JSON, like 64, true or "text" with its quotes`, r.line, h.cells[i])
			}
			if _, isList := values[h.keys[i]].([]any); isList && h.keys[i] == "ports" {
				values["ports"] = packedPorts(text)
			}
		case text[0] == '\'' && !LooksSecret(h.keys[i]): // no export has a password, so its apostrophe belongs to it
			values[h.keys[i]] = cell.Unprotect(text)
		default:
			values[h.keys[i]] = text
		}
	}
	return values, nil
}

func (s *sheet) add(r row) error {
	h := s.header
	if err := s.checkDittos(r); err != nil {
		return err
	}
	values, err := h.values(r)
	if err != nil {
		return err
	}
	if len(r.cells) == 1 && len(h.keys) > 1 && strings.ContainsAny(r.cells[0], separators) && addressLike.Match(r.text) {
		return fmt.Errorf("line %d: wanted cells separated by %q, as in the header on line %d", r.line, h.comma, h.line) // as a name, it would be quoted whole
	}
	warnings, err := s.doubts(r)
	if err != nil {
		return err
	}
	s.records = append(s.records, Record{
		Source: fmt.Sprintf("%s:%d", s.file, r.line), Values: values, header: fmt.Sprintf("%s:%d", s.file, h.line), warnings: append(s.skipped, warnings...),
		columns: h.keys, markCells: markCells(s.marks, r),
	})
	s.skipped = nil
	if len(r.filled()) == 1 && h.column("bmc") >= 0 {
		s.lone = append(s.lone, r)
	} else {
		s.lone = nil
	}
	return nil
}

// doubts looks for a row whose cells are not where its author meant them.
func (s *sheet) doubts(r row) (warnings []string, err error) {
	h := s.header
	user, password := h.column("bmc_user"), h.column("bmc_password")
	if password >= len(r.cells) && user == len(r.cells)-1 && r.cell(user) != "" {
		warnings = append(warnings, "the row ends before its password: if a cell is missing, the password became the BMC user, which the API shows")
	}
	if s.rows.inWorkbook || len(r.lines()) == 1 {
		return warnings, nil
	}
	if swallowed := s.swallowed(r); swallowed > 0 {
		last := r.line + len(r.lines()) - 1
		text := fmt.Sprintf("a quoted cell goes on to line %d, and takes in %d lines that look like machines: close the quote where the cell ends", last, swallowed)
		if swallowed == 1 {
			text = strings.Replace(text, "1 lines that look like machines", "a line that looks like a machine", 1)
		}
		if password >= 0 { // their passwords would be stored in a field that the API shows
			return nil, fmt.Errorf("line %d: %s", r.line, text)
		}
		warnings = append(warnings, text)
	}
	return warnings, nil
}

// checkDittos refuses a row in which one quote that stands for "the same as above" has opened a cell, and another has closed it.
func (s *sheet) checkDittos(r row) error {
	if s.rows.inWorkbook || !bytes.ContainsRune(r.text, '"') {
		return nil
	}
	dittos := func(line string) (count, cells int) {
		for text := range strings.SplitSeq(line, string(r.comma)) {
			if cells++; strings.TrimSpace(text) == `"` {
				count++
			}
		}
		return count, cells
	}
	const remedy = "if the quotes mean \"the same as above\", write the values out"
	lines := r.lines()
	opening, width := dittos(lines[0])
	closing, lastWidth := dittos(lines[len(lines)-1])
	switch {
	case len(lines) == 1 && opening > 1 && width == len(s.header.keys) && len(r.cells) < width:
		return fmt.Errorf("line %d: two cells hold a single quote, which makes one cell of them: %s", r.line, remedy)
	case len(lines) > 1 && opening > 0 && (closing > 0 && width == lastWidth || s.swallowed(r) > 0):
		return fmt.Errorf("line %d: a cell holds a single quote, which takes in everything up to the quote on line %d: %s", r.line, r.line+len(lines)-1, remedy)
	}
	return nil
}

var nameLike = regexp.MustCompile(`^"?[\w.:/~\[\]-]+"?$`)

// swallowed counts the further lines of a row that have a name and an address in the right places.
func (s *sheet) swallowed(r row) (count int) {
	name, address := slices.Index(s.header.keys, "name"), s.header.column("bmc")
	for _, line := range r.lines()[1:] {
		other := row{cells: strings.Split(line, string(r.comma))}
		fits := func(column int) bool {
			return column < 0 || nameLike.MatchString(strings.TrimSpace(other.cell(column)))
		}
		numbered := strings.ContainsAny(other.cell(name)+other.cell(address), "0123456789.") // unlike the words of a sentence
		if len(other.cells) > 1 && fits(name) && fits(address) && numbered {
			count++
		}
	}
	return count
}
