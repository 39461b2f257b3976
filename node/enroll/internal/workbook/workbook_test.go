// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package workbook

import (
	"archive/zip"
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/xuri/excelize/v2"
)

// withRows returns a workbook with one shared string and the XML of its rows.
func withRows(t *testing.T, shared, rows string) []byte {
	empty, err := excelize.NewFile().WriteToBuffer()
	require.NoError(t, err)
	archive, err := zip.NewReader(bytes.NewReader(empty.Bytes()), int64(empty.Len()))
	require.NoError(t, err)
	parts := map[string]string{
		"xl/worksheets/sheet1.xml": "<worksheet><sheetData>" + rows + "</sheetData></worksheet>",
		"xl/sharedStrings.xml":     `<sst xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"><si><t>` + shared + "</t></si></sst>",
	}
	var file bytes.Buffer
	out := zip.NewWriter(&file)
	for _, part := range archive.File {
		if parts[part.Name] == "" {
			require.NoError(t, out.Copy(part))
		}
	}
	for name, text := range parts {
		w, err := out.Create(name)
		require.NoError(t, err)
		_, err = io.WriteString(w, text)
		require.NoError(t, err)
	}
	require.NoError(t, out.Close())
	return file.Bytes()
}

func TestASmallFileCannotGrowWithoutBoundOrLoseRows(t *testing.T) {
	const cell = `<c t="s"><v>0</v></c>`
	const row = "<row>" + cell + "</row>"
	text, _, err := FirstSheet(withRows(t, "a", row+row))
	require.NoError(t, err)
	require.Equal(t, "a\na\n", string(text))

	for name, file := range map[string][]byte{
		"unpacked":      withRows(t, "a", strings.Repeat(" ", maxBytes)),
		"repeated text": withRows(t, strings.Repeat("a", 32_000), strings.Repeat(row, 1100)),
		"long text":     withRows(t, strings.Repeat("a", maxTextBytes), row),
		"many cells":    withRows(t, "a", "<row>"+strings.Repeat(cell, maxColumns+1)+"</row>"),
		"distant cell":  withRows(t, "a", `<row><c r="XFD1"><v>1</v></c></row>`),
	} {
		_, _, err := FirstSheet(file)
		require.ErrorIs(t, err, errTooLarge, name)
	}
	_, _, err = FirstSheet(withRows(t, "a", row+"<<"+row))
	require.ErrorIs(t, err, errUnreadable)
}
