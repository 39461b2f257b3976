// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/xuri/excelize/v2"
)

func TestAWorkbookWithOtherHeadingsIsMappedAndEnrolled(t *testing.T) {
	book, file := excelize.NewFile(), filepath.Join(t.TempDir(), "assets.xlsx")
	for at, row := range map[string][]string{
		"A1": {"Host", "Driver", "Card", "IP", "Traits", "In use", "<i>Notes</i>"},
		"A2": {"n1", "Fake-Hardware", "52:54:00:00:00:01", "192.0.2.7/24", "CUSTOM_GPU", "no", "loud"},
		"A3": {"n2", "Fake-Hardware", "52:54:00:00:00:02", "", "", "<img src=x>"},
	} {
		require.NoError(t, book.SetSheetRow("Sheet1", at, &row))
	}
	require.NoError(t, book.SaveAs(file))
	s := newSite(t, 1)
	p := browse(t, s.url()+"/ui/#enroll?from=file")
	p.sees("label", "JSON file")
	p.do(chromedp.SetUploadFiles(chromedp.CSS("[type=file]"), []string{file}))
	p.click("Check")
	p.sees("[role=alert]", `unknown columns "<i>notes</i>","card".*map a heading to its field`)

	p.click("Map a column")
	p.fill(`[name="mapping.heading"]`, "Card")
	p.fill(`[name="mapping.field"]`, "mac")
	p.fill("[name=gateway]", "192.0.2.1")
	p.until(`$$('[name="mapping.others"]').some(e => (e.click(), e.checked))`)
	p.audit("enroll-columns")
	p.until(`($("[type=submit]").scrollIntoView(), true)`)
	p.click("Check")
	p.sees("[role=alert]", `left out: "<i>notes</i>"`)
	p.sees("[role=alert]", `assets.xlsx:3: in use \(<img src=x>\)`)
	p.sees("td", "192.0.2.7/24")
	p.audit("enroll-in-use")
	p.click("Enroll 2 machines")
	p.sees("td", "manageable")
	p.sees("td", "enroll, in use")

	assert.Equal(t, []any{"CUSTOM_GPU"}, s.call("GET", "nodes/n1", nil)["traits"])
	assert.Subset(t, s.call("GET", "nodes/n2", nil), map[string]any{
		"provision_state": "enroll", "retired": true, "maintenance_reason": "In use when it was enrolled: <img src=x>",
	})
}
