// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"slices"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
)

// awaitPower waits until exactly these of the first machines run.
func (s *site) awaitPower(want ...bool) {
	s.t.Helper()
	testwait.Within(s.t, patience, "the machines have their power", func() bool {
		found := make([]bool, len(want))
		for i := range found {
			found[i] = s.machines.BMC(i).Power()
		}
		return slices.Equal(found, want)
	})
}

// r1n1 ignores its button, r1n3 is off already, and r1n4 is not selected.
func TestMachinesAreKeptOffAndRestored(t *testing.T) {
	s := newSite(t, 1, "--power-state-change-timeout", "10s").enroll(4, 4) // a start waits twice as long for an ignored shutdown
	require.NoError(t, s.machines.BMC(0).SetFault(sim.NoShutdown))
	s.switchOff("r1n3")

	p := browse(t, s.url()+"/ui/#nodes")
	p.finds("r1n[1-3]", "r1n1 r1n2 r1n3")
	p.press("a", "p")
	p.click("Soft power off")
	p.until(`document.activeElement.name === "count"`)
	p.fill("[name=keep_off]", "cooling "+markup)
	p.fill("[name=force_after]", "2")
	p.until(`!$("dialog").innerText.includes("Working out")`)
	p.auditOnBoth("keep-off")
	p.fill("[name=count]", "3"+kb.Enter)
	s.awaitPower(false, false, false, true)

	p.visit("map")
	p.sees(".holds", `^Kept off\. 3 machines: cooling .*All are off`)
	p.sees("[aria-label='Needs attention']", `Kept off\s+3 machines`)
	p.auditOnBoth("kept-off-banner")

	p.visit("node=r1n1")
	p.sees("[aria-label=Obstacles]", "kept off[^]*cooling[^]*ferrite node power restore")
	p.auditOnBoth("kept-off-node")
	p.press("p")
	p.sees("[role=menuitem][aria-disabled=true]", `^Power on\s*kept off$`)
	p.press(kb.Escape)

	p.until(`($(".holds a").click(), true)`)
	p.until(`$$("tbody a").map(e => e.innerText).join(" ") === "r1n1 r1n2 r1n3"`)
	p.sees("tbody tr", "r1n1[^]*cooling")
	p.press("a", "p")
	p.click("Restore power")
	p.until(`!$("dialog").innerText.includes("Working out")`)
	p.auditOnBoth("restore")
	p.fill("[name=count]", "3"+kb.Enter)
	s.awaitPower(true, true, false, true)
	p.until(`!$(".holds p")`)

	jobs, err := s.api.ListJobs(t.Context())
	require.NoError(t, err)
	p.visit("job=" + jobs[0].UUID)
	p.sees("tbody tr", `r1n3\s+succeeded\s+\S`)
	p.auditOnBoth("restored")
}

func TestAMachineThatRefusesAPowerOffCanBeKeptOff(t *testing.T) {
	s := newSite(t, 1).enroll(1, 1)
	s.call("PUT", "nodes/r1n1/states/provision", object{"target": "clean", "clean_steps": []object{{"interface": "deploy", "step": "wait", "args": object{}}}})
	p := browse(t, s.url()+"/ui/#node=r1n1")
	p.sees("#provision", "clean wait")

	p.press("p")
	p.until(`$$("[role=menuitem]").some(e => e.innerText.startsWith("Power off") && (e.click(), true))`)
	p.until(`$("dialog [type=submit]")?.disabled`)
	p.fill("[name=keep_off]", "a leak")
	p.click("Power off")
	p.sees(".holds", `^Kept off\. 1 machine: a leak`)
	s.awaitPower(false)

	p.press("p")
	p.click("Restore power")
	p.click("Restore power")
	p.until(`!$(".holds p")`)
}
