// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"ferrite/internal/text/textfile"
)

// separators are those that spreadsheets and databases write.
const separators = ",;\t|"

// row is one record of a CSV file.
type row struct {
	cells   []string // without blanks around them
	text    []byte   // as written, with its line end; more than one line if a quoted cell has line breaks
	line    int      // where it begins
	comma   rune
	comment bool // it begins with #
}

// rows reads a CSV file record by record, because the tables of a joined file may differ in their separators.
type rows struct {
	rest   []byte
	line   int // of the beginning of rest
	buffer *bufio.Reader

	mapping    Mapping
	inWorkbook bool // line counts rows, whatever line breaks their cells have
}

func newRows(text []byte, mapping Mapping) *rows {
	return &rows{rest: text, line: 1, buffer: bufio.NewReader(nil), mapping: mapping}
}

// more skips empty lines and reports whether a row is left.
func (r *rows) more() bool {
	for len(r.rest) > 0 && len(bytes.TrimSpace(r.firstLine())) == 0 {
		r.skip(r.firstLine())
	}
	return len(r.rest) > 0
}

func (r *rows) firstLine() []byte {
	if end := bytes.IndexByte(r.rest, '\n'); end >= 0 {
		return r.rest[:end+1]
	}
	return r.rest
}

// skip moves past a text that the rest begins with.
func (r *rows) skip(text []byte) {
	lines := bytes.Count(text, []byte("\n"))
	if r.inWorkbook {
		lines = 1
	}
	r.rest, r.line = r.rest[len(text):], r.line+lines
	r.rest = bytes.TrimPrefix(r.rest, []byte(textfile.Mark)) // the next table may be a file that was appended
}

// peek reads the next row with a separator.
func (r *rows) peek(comma rune) (row, error) {
	cells, size, err := r.split(r.rest, comma, false)
	if errors.Is(err, csv.ErrBareQuote) { // a quote inside a cell is a character, as in 2.5" or in the JSON that mysql prints
		cells, size, err = r.split(r.rest, comma, true)
	}
	if errors.Is(err, csv.ErrQuote) {
		return row{}, fmt.Errorf(`line %d: a cell begins with a quote and does not end with one: close the quote, or write a value like "a as """a"`, r.line)
	} else if err != nil {
		return row{}, fmt.Errorf("line %d: %w", r.line, err)
	}
	return row{cells: cells, text: r.rest[:size], line: r.line, comma: comma}, nil
}

// peekLine reads the next line as a row of its own, without a # that it begins with. It takes any quotes.
func (r *rows) peekLine(comma rune) row {
	text := r.firstLine()
	rest, comment := bytes.CutPrefix(text, []byte("#"))
	cells, _, _ := r.split(rest, comma, true) // a lazy reader fails only on an empty line
	return row{cells: cells, text: text, line: r.line, comma: comma, comment: comment}
}

func (r *rows) split(text []byte, comma rune, lazy bool) (cells []string, size int64, err error) {
	r.buffer.Reset(bytes.NewReader(text))
	reader := csv.NewReader(r.buffer)
	reader.Comma, reader.TrimLeadingSpace, reader.LazyQuotes = comma, comma != '\t', lazy
	if cells, err = reader.Read(); errors.Is(err, io.EOF) {
		return nil, int64(len(text)), nil
	}
	for i := range cells {
		cells[i] = strings.TrimSpace(cells[i])
	}
	return cells, reader.InputOffset(), err
}

// lines returns the text of the row, line by line.
func (r row) lines() []string { return strings.Split(strings.TrimRight(string(r.text), "\r\n"), "\n") }

// filled returns the cells that are not empty.
func (r row) filled() []string {
	return slices.DeleteFunc(slices.Clone(r.cells), func(cell string) bool { return cell == "" })
}

// cell returns "" beyond the end of the row, and for the index -1 of a column that the table lacks.
func (r row) cell(i int) string {
	if i < 0 || i >= len(r.cells) {
		return ""
	}
	return r.cells[i]
}
