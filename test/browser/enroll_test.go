// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/xuri/excelize/v2"

	"ferrite/internal/sim/simtest"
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

// checkFile chooses a file on the page, and has it checked.
func (p *tab) checkFile(file string) {
	p.t.Helper()
	p.sees("label", "JSON file")
	p.do(chromedp.SetUploadFiles(chromedp.CSS("[type=file]"), []string{file}))
	p.pressCheck()
}

func (p *tab) pressCheck() {
	p.t.Helper()
	p.until(`($("[type=submit]").scrollIntoView(), true)`)
	p.click("Check")
}

func TestEnrollShowsTheConductorsVerdictsWithTheFailuresFirst(t *testing.T) {
	s := newSite(t, 1)
	s.simulate(250)
	s.machines.BMC(230).SetPower(true)
	rows := "name,bmc,bmc_port,bmc_user,bmc_password,serial\n"
	for i := range 250 {
		at, login, serial := s.machines.Addr(i), "password", fmt.Sprint("SIM-", i)
		switch i {
		case 240:
			serial = "SIM-999"
		case 249:
			login = "mistyped"
		}
		rows += fmt.Sprintf("n%d,%s,%d,admin,%s,%s\n", i, at.Addr(), at.Port(), login, serial)
	}
	p := browse(t, s.url()+"/ui/#enroll?from=file")
	p.checkFile(writeFile(t, "rack.csv", rows))
	p.click("Enroll 250 machines")

	p.sees("[role=status]", "^Enrolled 248 of 250 machines, 1 with warnings, 2 failed.$")
	p.sees("tbody tr:nth-child(1)", `n240[^]*"SIM-999", but the BMC reports "SIM-240"; the node is in maintenance`)
	p.sees("tbody tr:nth-child(2)", `n249[^]*refused the login`)
	p.sees("tbody tr:nth-child(3)", `n230[^]*running when it was verified, and is not marked as in use`)
	p.sees("tbody tr:nth-child(4)", `n0[^]*Serial number confirmed`)
	p.audit("enroll-verdicts")
	p.auditOnPhone("enroll-verdicts")
}

func TestEnrollAgainWithACorrectedFile(t *testing.T) {
	s := newSite(t, 1)
	s.simulate(2)
	web := simtest.Redfish(t, s.machines, "dell")
	file := filepath.Join(t.TempDir(), "rack.csv")
	saves := 0
	save := func(heading, cell string) {
		rows := "name,driver,bmc,bmc_user,bmc_password" + heading + "\nn0,redfish," + web.URL(0) + ",admin,password" + cell
		require.NoError(t, os.WriteFile(file, []byte(rows), 0o600))
		saves++
		require.NoError(t, os.Chtimes(file, time.Time{}, time.Unix(int64(saves)*1e8, 0)))
	}

	save("", "")
	p := browse(t, s.url()+"/ui/#enroll?from=file")
	p.checkFile(file)
	p.click("Enroll 1 machine")
	p.sees("[role=status]", "^Enrolled 0 of 1 machine, 1 failed")
	p.sees("td", "redfish_verify_ca")

	save(",redfish_verify_ca,owner", ",false,lab")
	p.click("Correct the input")
	p.pressCheck()
	p.sees("[role=alert]", "^rack.csv has changed or moved since you chose it. Choose it again.$")
	p.checkFile(file)
	p.sees("[role=status]", "login again only if its verification has failed")
	p.sees("td", "Not changed, because the node is enrolled already: owner.$")
	p.click("Enroll 1 machine")
	p.sees("[role=status]", "^Enrolled 0 of 1 machine, 1 failed.$")
	p.sees("td", "keeps other values of owner: leave those columns out")
	assert.Equal(t, "manageable", s.field("n0", "provision_state"), "the other column has taken effect")

	p.click("Correct the input")
	p.click("Form")
	p.fill("[name=names]", "n1")
	p.choose("driver", "^redfish$")
	p.pressCheck()
	p.sees("[role=alert]", "address is missing: wanted a range of addresses, or the column bmc$")
	for name, value := range map[string]string{"bmcs": web.URL(1), "bmc_user": "admin", "bmc_password": "password"} {
		p.fill("[name="+name+"]", value)
	}
	p.until(`$$("[name=redfish_verify_ca]").some(e => (e.click(), e.checked))`)
	p.audit("enroll-form")
	p.auditOnPhone("enroll-form")
	p.pressCheck()
	p.click("Enroll 1 machine")
	p.sees("[role=status]", "^Enrolled 1 of 1 machine.$")
}

func TestEnrollOutlastsALostAnswer(t *testing.T) {
	s := newSite(t, 1, "--api-hosts", "proxy.test")
	var requests atomic.Int32
	front := newProxy(t, func(next http.Handler) *httptest.Server {
		return httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/x/enroll") && requests.Add(1) == 1 {
				next.ServeHTTP(httptest.NewRecorder(), r)
				w.WriteHeader(http.StatusGatewayTimeout)
				return
			}
			next.ServeHTTP(w, r)
		}))
	}, s.url())
	p := browse(t, front.url+"/ui/#enroll?from=file")
	p.checkFile(writeFile(t, "rack.csv", "name,driver\nn1,fake-hardware\nn2,fake-hardware\nn3,fake-hardware\n"))
	p.click("Enroll 3 machines")
	p.sees("[role=status]", "^Enrolled 3 of 3 machines.$")

	front.answer("/v1/x/enroll", http.StatusBadGateway, "")
	p.click("Enroll more")
	p.pressCheck()
	p.click("Enroll 3 machines")
	p.sees("[role=alert]", "502.*Check the input again to see which machines are enrolled")
	assert.NotContains(t, eval[string](p, `$("main").innerText`), "failed")
}
