// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package workbook

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"
)

var (
	errUnreadable = errors.New(`found a workbook or archive that is not a readable .xlsx: save the sheet as .xlsx without a password, or as "CSV UTF-8"`)
	errTooLarge   = fmt.Errorf(`wanted a workbook of at most %d MB unpacked and %d columns: save the sheet as "CSV UTF-8"`, maxBytes>>20, maxColumns)

	// exactInteger matches the numbers of which a spreadsheet keeps all digits, even if it shows 5.254E+11.
	exactInteger = regexp.MustCompile(`^\d{1,15}$`)
)

// Is reports whether a file is a workbook of any kind, or another ZIP archive.
func Is(content []byte) bool {
	return bytes.HasPrefix(content, []byte("PK\x03\x04")) || bytes.HasPrefix(content, []byte("\xd0\xcf\x11\xe0"))
}

// FirstSheet returns the first visible sheet, with one CSV record for each row, and the names of all visible sheets.
func FirstSheet(content []byte) (text []byte, sheets []string, err error) {
	if err := checkArchive(content); err != nil {
		return nil, nil, err
	}
	defer func() {
		if recover() != nil { // the library follows the file's indexes, and a conductor reads uploads
			err = errUnreadable
		}
	}()
	book, err := excelize.OpenReader(bytes.NewReader(content), excelize.Options{UnzipSizeLimit: maxBytes, UnzipXMLSizeLimit: maxBytes, ShortDatePattern: "yyyy-mm-dd"})
	if err != nil {
		return nil, nil, errUnreadable
	}
	defer func() { _ = book.Close() }() // it holds no file
	sheets = slices.DeleteFunc(book.GetSheetList(), func(name string) bool {
		visible, err := book.GetSheetVisible(name)
		return err == nil && !visible
	})
	if len(sheets) == 0 {
		return nil, nil, errUnreadable
	}
	text, err = sheetAsCSV(book, sheets[0])
	return text, sheets, err
}

func sheetAsCSV(book *excelize.File, sheet string) ([]byte, error) {
	shown, err := book.Rows(sheet)
	stored, storedErr := book.Rows(sheet)
	if cmp.Or(err, storedErr) != nil {
		return nil, errUnreadable
	}
	var text bytes.Buffer
	out, width := csv.NewWriter(&text), 0
	for row := 1; shown.Next() && stored.Next(); row++ {
		cells, err := shown.Columns()
		values, storedErr := stored.Columns(excelize.Options{RawCellValue: true})
		if cmp.Or(err, storedErr) != nil || row > excelize.TotalRows {
			return nil, errUnreadable
		}
		if width = max(width, len(cells), len(values)); len(values) > 0 {
			cells = append(cells, make([]string, width-len(cells))...) // a workbook omits the empty cells at the end
		}
		for i, value := range values {
			hidden := strings.Trim(cells[i], "* ") == "" // by a format, as passwords often are
			if hidden || strings.Contains(cells[i], "E+") && exactInteger.MatchString(value) {
				cells[i] = value
			}
		}
		if err := out.Write(cells); err != nil {
			return nil, err
		} else if text.Len() > maxBytes || width > maxColumns {
			return nil, errTooLarge
		}
	}
	if shown.Error() != nil {
		return nil, errUnreadable
	}
	out.Flush()
	return text.Bytes(), out.Error()
}
