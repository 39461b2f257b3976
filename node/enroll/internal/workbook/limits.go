// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package workbook

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"
)

const (
	maxBytes     = 32 << 20 // of all parts unpacked, and of the CSV
	maxColumns   = 1024
	maxSheets    = 1024
	maxTextBytes = 128 << 10 // of a shared string, which every cell of a row may repeat
)

// checkArchive applies the limits before the library unpacks anything. Package zip refuses a part that is longer than it claims.
func checkArchive(content []byte) error {
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return errUnreadable
	}
	left := uint64(maxBytes)
	for _, part := range archive.File {
		if part.UncompressedSize64 > left {
			return errTooLarge
		}
		left -= part.UncompressedSize64
	}
	for _, part := range archive.File {
		if name := strings.ToLower(part.Name); strings.HasPrefix(name, "xl") && strings.HasSuffix(name, ".xml") {
			if err := checkPart(part); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkPart also refuses broken XML, which the library would take for the end of the sheet.
func checkPart(part *zip.File) error {
	r, err := part.Open()
	if err != nil {
		return errUnreadable
	}
	defer r.Close()
	var values, sheets int
	var textStart int64
	for decoder := xml.NewDecoder(r); ; {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return errUnreadable
		}
		end, _ := token.(xml.EndElement)
		var tooLarge bool
		switch end.Name.Local {
		case "v":
			values++
		case "row":
			tooLarge, values = values > maxColumns, 0
		case "si":
			tooLarge, textStart = decoder.InputOffset()-textStart > maxTextBytes, decoder.InputOffset()
		case "sheet":
			sheets++
		}
		if tooLarge || sheets > maxSheets {
			return errTooLarge
		}
	}
}
