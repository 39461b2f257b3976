// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// powerOffOnTheMap finds the second machine by keyboard, switches it off and watches its cell.
func powerOffOnTheMap(s *site, p *tab) {
	p.press("/", "name:r1n2")
	p.sees("#total", "^1 of ")
	p.until(`location.hash.includes("name:r1n2")`)
	p.until(`document.activeElement.blur() ?? true`)
	p.press(kb.ArrowRight)
	p.sees(".tooltip", "r1n2")
	p.press("++++++++++++") // until there is plain colour beside the name
	pixel := eval[string](p, `["left", "top"].map(side => parseFloat($(".tooltip").style[side]) + 25).join()`)
	const painted = `"rgb(" + $("canvas").getContext("2d").getImageData(%s, 1, 1).data.slice(0, 3).join(", ") + ")" ===
		(document.head.style.color = "var(--s-%s)", getComputedStyle(document.head).color)`
	p.until(painted, pixel, "on")

	p.press("x", "p")
	p.click("Power off")
	p.sees("dialog", "Power off: r1n2")
	p.press(kb.Enter)
	p.click("Clear")
	p.counts("off", "1")
	p.until(painted, pixel, "off")
	assert.Equal(s.t, []bool{true, false}, []bool{s.machines.BMC(0).Power(), s.machines.BMC(1).Power()})
}

func TestPowerOffChangesTheCell(t *testing.T) {
	s := newSite(t, 1).enroll(400, 3)
	p := browse(t, s.url()+"/ui")
	p.counts("on", "3")
	p.counts("unconfirmed", "397")
	size := eval[int](p, `(await document.fonts.ready, performance.getEntries().filter(e => e.name.includes("/ui")).reduce((sum, e) => sum + e.transferSize, 0))`)
	t.Logf("first page: %d bytes before data", size)
	assert.True(t, size > 10_000 && size <= 150_000, "the first page has %d bytes", size)
	powerOffOnTheMap(s, p)
}

// A browser opens six HTTP connections to a host, over all tabs.
func TestSevenTabsStayLive(t *testing.T) {
	s := newSite(t, 1).enroll(2, 0)
	tabs := []*tab{browse(t, s.url()+"/ui/#map")}
	for range 6 {
		tabs = append(tabs, tabs[0].newTab(s.url()+"/ui/#nodes"))
	}
	for _, p := range tabs {
		p.sees("#connection", "live")
	}
	require.Equal(t, 202, eval[int](tabs[6], `(await fetch("../v1/nodes/r1n1/maintenance", { method: "PUT", headers: { "X-OpenStack-Ironic-API-Version": "latest" } })).status`))
	committed := time.Now()
	for _, p := range tabs {
		p.counts("maintenance", "1")
	}
	t.Logf("on all seven pages after %s", time.Since(committed).Round(time.Millisecond))
}

func TestOfflineAndBack(t *testing.T) {
	s := newSite(t, 1, "--api-hosts", "proxy.test").enroll(3, 0)
	front := newProxy(t, httptest.NewServer, s.url())
	p := browse(t, front.url+"/ui/#nodes")
	p.sees("#connection", "live")

	front.route("")
	p.sees("#connection", "offline")
	require.NoError(t, s.api.Delete(t.Context(), "r1n3"))
	s.set("r1n1", "name", "renamed")
	p.sees("#total", "^3 nodes")
	p.audit("offline")

	front.route(s.url())
	p.sees("#connection", "live")
	p.sees("#total", "^2 nodes")
	p.sees("tbody", "renamed")
}

func TestEnrollThenStopABulkJob(t *testing.T) {
	s := newSite(t, 1)
	s.simulate(3)
	port := fmt.Sprint(s.machines.Addr(0).Port())
	p := browse(t, s.url()+"/ui/#nodes")
	p.click("Enroll")
	for name, value := range map[string]string{"names": "r1n[1-2]", "bmcs": "127.1.0.[1-2]", "bmc_user": "admin", "bmc_password": "password", "bmc_port": port} {
		p.fill("[name="+name+"]", value)
	}
	p.click("Check")
	p.sees("main", "2 new")
	p.audit("enroll-plan")
	p.click("Enroll 2 machines")
	p.click("Show nodes")
	p.counts("off", "2")

	p.visit("enroll?from=file")
	file := writeFile(t, "rack.csv", "name;bmc;bmc_user;bmc_password;bmc_port\r\nr1n3;127.1.0.3;admin;password;"+port)
	p.do(chromedp.SetUploadFiles(chromedp.CSS("[type=file]"), []string{file}))
	p.click("Check")
	p.click("Enroll 1 machine")
	p.click("Show nodes")
	p.counts("off", "3")

	p.press("a", "p")
	p.click("Power on")
	p.fill("[name=wave_size]", "2")
	p.audit("bulk-dialog")
	p.fill("[name=interval]", "3600"+kb.Enter)
	p.counts("on", "2")
	p.click("Jobs")
	p.sees("h1", "Jobs")
	p.click("Stop")
	p.sees("main", "2 succeeded · 1 skipped")
}

func TestAWaitingJobIsContinuedOnItsPage(t *testing.T) {
	s := newSite(t, 1).enroll(3, 1)
	job := s.call("POST", "x/bulk", map[string]any{"selector": "r1n[1-3]", "verb": "maintenance", "target": "on", "wave_size": 2, "wave_check": "after"})
	p := browse(t, fmt.Sprint(s.url(), "/ui/#job=", job["uuid"]))
	p.click("Continue with wave 1")
	p.sees("dialog", "r1n1, r1n2")
	p.auditOnBoth("job-continue")
	p.click("Continue")
	p.sees("main", "wave 2 of 2 waits to be continued · 2 succeeded")
	p.auditOnBoth("job-waiting")
}

// The page's pollers are off in a hidden tab, so only the watch can bring these changes.
func TestCommitsReachEveryPageWithoutPolling(t *testing.T) {
	s := newSite(t, 1).enroll(3, 1)
	p := browse(t, s.url()+"/ui/#jobs")
	p.sees("#connection", "live")
	p.until(`Object.defineProperty(document, "hidden", { value: true })`)
	job := fmt.Sprint(s.call("POST", "x/bulk", map[string]any{"selector": "r1n[2-3]", "verb": "maintenance", "target": "on", "wave_size": 1, "interval": 3600})["uuid"])
	p.sees("main", "wave 1 of 2 · 1 succeeded")
	p.visit("job=" + job)
	p.sees("tbody", "pending")
	s.call("POST", "x/bulk/"+job+"/cancel", nil)
	p.sees("tbody", "skipped")

	p.visit("node=r1n1")
	p.sees(".node-facts", "Machine")
	s.call("POST", "ports", map[string]any{"node_uuid": s.call("GET", "nodes/r1n1", nil)["uuid"], "address": "52:54:00:12:34:56"})
	p.sees(".node-facts", "52:54:00:12:34:56")
	s.set("r1n1", "description", "under the stairs")
	p.sees(".node-facts", "under the stairs")

	p.visit("consoles")
	p.sees("main", "No console is enabled")
	s.enableConsole("r1n1", "fake")
	p.sees(".tile", "r1n1")

	p.visit("map?colour=owner&q=owner:research")
	p.sees("#total", "^0 of 3")
	s.set("r1n3", "owner", "research")
	p.counts("research", "1")
	p.sees("#total", "^1 of 3")
}
