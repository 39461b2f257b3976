// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
)

var fastChecks = []string{"--sync-power-state-interval", "1s", "--health-check-interval", "2s"}

// activate presses Enter on the button with this label for screen readers.
func (p *tab) activate(label string) {
	p.t.Helper()
	p.until(`$$("button").some(e => e.ariaLabel === %q && (e.focus(), e === document.activeElement))`, label)
	p.press(kb.Enter)
}

// notes returns the note of each acknowledged problem by its node and cause.
func (s *site) notes() map[string]string {
	report, err := s.api.Problems(s.t.Context(), client.ProblemQuery{Selector: "*", Limit: 100})
	require.NoError(s.t, err)
	notes := map[string]string{}
	for _, cause := range report.Causes {
		for _, p := range cause.Problems {
			if p.Acknowledged != nil {
				notes[p.Name+" "+cause.Cause] = p.Acknowledged.Note
			}
		}
	}
	return notes
}

func TestProblemsAreListedAcknowledgedAndClosed(t *testing.T) {
	const supply, memory = "Power supply 2: input lost", "Memory: uncorrectable error"
	s := newSite(t, 1, append(withUsers(t), fastChecks...)...).enroll(6, 5)
	for i := range 6 {
		s.machines.BMC(i).Break("")
	}
	p := browse(t, s.url()+"/ui/#problems").signIn("operator")
	p.counts("ok", "5")
	p.sees("main", `Unknown: 1 in maintenance, in state enroll[^]*No problem is known, but the health of 1 node is unknown`)

	s.machines.BMC(0).Break("<img src=x>", sim.LostSupply)
	s.machines.BMC(1).Break("", sim.LostSupply)
	s.machines.BMC(3).Break("", sim.OpenChassis, sim.BadMemory)
	p.sees(".cause", supply+`\s+2 machines\s+r1n\[1-2\]`)
	p.sees(".badge", "^4 unacknowledged$")
	p.click(supply)
	p.sees(".cause li", `r1n1\s+<img src=x>[^]*First seen`)

	p.activate("Acknowledge “" + supply + "” of r1n1")
	p.fill("[name=note]", markup)
	p.audit("problems-acknowledge")
	p.press(kb.Enter)
	p.sees(".acknowledgement", "by operator on .*: "+regexp.QuoteMeta(markup))
	p.sees(".badge", "^3 unacknowledged$")
	p.audit("problems")
	p.auditOnPhone("problems")

	// The first note stays, and a machine that breaks while the dialog is open is not acknowledged unseen.
	p.activate("Acknowledge “" + supply + "”")
	p.fill("[name=note]", "ticket 7")
	s.machines.BMC(2).Break("", sim.LostSupply)
	p.sees(".cause", `3 machines`)
	p.click("Acknowledge 1 problem")
	p.sees(".cause", "2 of 3 acknowledged")
	assert.Equal(t, map[string]string{"r1n1 " + supply: markup, "r1n2 " + supply: "ticket 7"}, s.notes())
	assert.True(t, eval[bool](p, `$(".cause").innerText.includes(%q)`, supply), "the newest comes first")

	p.until(`$("[name=unacknowledged]").click() ?? true`)
	p.sees(".cause", supply+`\s+1 machine\s+r1n3$`)
	p.click("On the map")
	p.sees("#total", "^1 of 6")
	p.counts("critical", "1")
	p.until(`$$("[aria-label='Needs attention'] strong").map(e => e.innerText).sort().join() === "r1n3,r1n4"`)
	p.sees("[aria-label='Needs attention'] h2 span", "^2 nodes$")
	p.sees(".legend .stripe", "^needs attention$")
	p.sees(".entry", `r1n3[^]*`+supply)

	p.visit("node=r1n4")
	p.sees("#health", "critical")
	p.sees(".node-problems", memory+`[^]*Chassis: open`)
	p.audit("node-problems")
	p.auditOnPhone("node-problems")
	p.activate("Close “" + memory + "” of r1n4")
	p.click("Close 1 problem")
	p.sees("#health", "warning")

	p.visit("map?colour=health")
	p.counts("warning", "1")
	p.audit("map-health")
	p.finds("health!=critical", "r1n4 r1n5 r1n6")
	p.column("Health", "warning|ok|unknown")
	p.sees(".remark", "^Chassis: open$")
	p.visit("nodes")
	p.audit("table-health")

	p.press("g", "p")
	p.fill("[name=nodes]", "r1n[2-3]"+kb.Enter)
	p.sees(".cause", "1 of 2 acknowledged")
	p.activate("Take back “" + supply + "”")
	p.click("Take back 1 problem")
	p.sees(".notice", "1 problem no longer acknowledged")
	assert.Equal(t, map[string]string{"r1n1 " + supply: markup}, s.notes())

	p.click("operator · operator")
	eval[bool](p, "window.stale = true")
	p.click("Sign out")
	p.until("!window.stale")
	p.signIn("reader").click(supply)
	p.sees(".cause li", "r1n2")
	assert.Zero(t, eval[int](p, `$$(".cause .buttons").length`), "a reader changes nothing")
}

func TestARedfishBMCsTextStaysText(t *testing.T) {
	s := newSite(t, 1, fastChecks...)
	s.enrollRedfish(sim.Hardware{Vendor: "Acme", Model: "R650"})
	s.machines.BMC(0).Break("")
	p := browse(t, s.url()+"/ui/#problems")
	p.sees("[role=status]", "^No hardware is broken")
	p.audit("problems-none")

	s.machines.BMC(0).Break("PSU 2 "+markup+"\u202e"+strings.Repeat("W", 300), sim.LostSupply)
	p.click("Power supply 2: input lost")
	p.sees(".cause li", regexp.QuoteMeta(markup)+`[^]*serial number PT000000`)
	p.audit("problems-hostile")
	p.auditOnPhone("problems-hostile")
}

func TestTheProblemsPageSaysWhyItHasNoList(t *testing.T) {
	s := newSite(t, 1, "--enable-health-monitoring=false", "--api-hosts", "proxy.test")
	front := newProxy(t, httptest.NewServer, s.url())
	p := browse(t, front.url+"/ui/#problems")
	p.sees("[role=status]", "^The checks are off")

	front.answer("/v1/x/problems", http.StatusForbidden, `{"error": {"message": "Not for you."}}`)
	p.visit("jobs")
	p.visit("problems")
	p.sees("[role=alert]", "^Not for you")
}

func TestTheProblemsPageBeginsWithFailuresAndCriticalCauses(t *testing.T) {
	s := newSite(t, 1, fastChecks...).enroll(2, 2)
	s.machines.BMC(0).Break("", sim.LostSupply)
	p := browse(t, s.url()+"/ui/#problems")
	p.sees(".causes", "Power supply")

	s.machines.BMC(1).Break("", sim.OpenChassis)
	p.sees(".causes", "Power supply[^]*Chassis")

	s.call("POST", "nodes", object{"name": "n1", "driver": "fake-hardware"})
	s.move("n1", "manage", "manageable")
	steps := []object{{"interface": "deploy", "step": "hold"}, {"interface": "raid", "step": "create_configuration"}}
	s.call("PUT", "nodes/n1/states/provision", object{"target": "clean", "clean_steps": steps})
	testwait.Within(t, patience, "the hold", func() bool { return s.field("n1", "provision_state") == "clean hold" })
	s.move("n1", "unhold", "clean failed")

	p.sees("[aria-label='Failed operations']", "clean failed: 1 node")
	p.audit("problems-failed")
	p.auditOnPhone("problems-failed")
	p.click("clean failed: 1 node")
	p.sees("#total", "^1 of 3")
}

func TestACountLeadsToTheMachinesThatItHasCounted(t *testing.T) {
	s := newSite(t, 1, fastChecks...).enroll(12, 12)
	for i := range 12 {
		s.machines.BMC(i).Break("")
	}
	for _, i := range []int{0, 1, 9} {
		s.machines.BMC(i).Break("", sim.LostSupply)
	}
	shows := func(p *tab, names string) {
		t.Helper()
		p.until(`$$("tbody a").map(e => e.innerText).join(" ") === %q`, names)
	}
	follow := func(p *tab, category, count string) {
		t.Helper()
		p.counts(category, count)
		p.until(`($(".legend a[title=%s]").click(), true)`, category)
	}

	// In a search, r1n1 would also find r1n10, and both terms would have to hold.
	const problems = "problems?nodes=r1n1+r1n[3-4]"
	p := browse(t, s.url()+"/ui/#problems")
	p.counts("critical", "3")
	p.visit(problems)
	p.sees(".cause", `1 machine\s+r1n1$`)
	p.click("In the table")
	shows(p, "r1n1")

	p.visit(problems)
	follow(p, "ok", "2")
	shows(p, "r1n3 r1n4")

	p.visit("map?colour=health&q=r1n1*")
	p.counts("critical", "2")
	p.audit("map-search")
	p.auditOnPhone("map-search")
	follow(p, "critical", "2")
	p.sees("#total", "^2 of 12")
	follow(p, "ok", "2")
	p.until(`$("#find").value === "r1n1* health:ok"`)
	p.sees("#total", "^2 of 12")
}
