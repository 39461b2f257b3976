// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package workbook

import (
	"archive/zip"
	"bytes"
	"io"
	"regexp"
	"strings"
)

// mergedRange captures the first and the last row of merged cells.
var mergedRange = regexp.MustCompile(`mergeCell ref="[A-Z]+(\d+):[A-Z]+(\d+)"`)

// MergesRows reports whether a workbook that FirstSheet has read has cells that are merged over several rows, in any sheet. Only the first
// of those rows has the value. The library's own list would take memory for each cell of a range.
func MergesRows(content []byte) bool {
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return false
	}
	for _, part := range archive.File {
		if strings.HasPrefix(part.Name, "xl/worksheets/") && partMergesRows(part) {
			return true
		}
	}
	return false
}

func partMergesRows(part *zip.File) bool {
	r, err := part.Open()
	if err != nil {
		return false
	}
	defer r.Close()
	text, _ := io.ReadAll(r) // checkArchive has read it
	for _, rows := range mergedRange.FindAllSubmatch(text, -1) {
		if !bytes.Equal(rows[1], rows[2]) {
			return true
		}
	}
	return false
}
