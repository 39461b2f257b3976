// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"slices"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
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
	p.click("Emergency stop")
	p.until(`document.activeElement.name === "keep_off"`)
	p.fill("[name=keep_off]", "cooling "+markup)
	p.fill("[name=force_after]", "2")
	p.until(`!$("dialog").innerText.includes("Working out")`)
	p.auditOnBoth("keep-off")
	p.fill("[name=count]", "3"+kb.Enter)
	s.awaitPower(false, false, false, true)

	p.visit("map")
	p.sees(".holds", `^Emergency stop\. 3 machines kept off\. Of these, none runs[^]*emergency stop: cooling .*\(3 nodes, since \w+ \d\d \d\d:`)
	p.sees("[aria-label='Needs attention']", `Emergency stop\s+3 machines`)
	p.counts(`"kept off"`, "3")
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
	p.click("Power on")
	p.sees("dialog .losses", "would refuse[^]*kept off")
	p.until(`$("dialog [type=submit]").disabled`)
	p.click("Cancel")
	p.press("p")
	p.click("Restore power")
	p.sees("dialog .cause:has(:checked)", "cooling")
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
	p.visit("jobs")
	p.sees(".entry", `^Emergency stop: 3 nodes[^]*cooling`)
}

func TestAMachineThatRefusesAPowerOffCanBeKeptOff(t *testing.T) {
	s := newSite(t, 1).enroll(1, 1)
	s.call("PUT", "nodes/r1n1/states/provision", object{"target": "clean", "clean_steps": []object{{"interface": "deploy", "step": "wait", "args": object{}}}})
	p := browse(t, s.url()+"/ui/#node=r1n1")
	p.sees("#provision", "clean wait")

	p.press("p")
	p.click("Power off")
	p.until(`$("dialog [type=submit]")?.disabled`)
	p.click("Cancel")
	p.press("p")
	p.click("Emergency stop")
	p.fill("[name=keep_off]", "a leak"+kb.Enter)
	p.sees(".holds", `^Emergency stop\. 1 machine kept off[^]*a leak`)
	s.awaitPower(false)

	p.press("p")
	p.click("Restore power")
	p.click("Restore power")
	p.until(`!$(".holds p")`)
}

// stopJob starts an emergency stop through the API.
func (s *site) stopJob(api *client.Client, selector, reason string, pace client.JobOptions) {
	s.t.Helper()
	_, err := api.CreateJob(s.t.Context(), client.JobRequest{
		Selector: selector, Verb: "power", Target: string(node.PowerOff), Args: object{"keep_off": reason}, JobOptions: pace,
	})
	require.NoError(s.t, err)
}

// as returns a client of another user.
func (s *site) as(user string) *client.Client {
	api := client.New(s.url(), client.WithVersion("latest"), client.WithBasicAuth(user, password))
	s.t.Cleanup(api.Close)
	return api
}

// r1n1 has a second stop, r1n2 is under repair, and r1n5 is available.
func TestARestoreEndsOneReasonAndNamesWhatStaysOff(t *testing.T) {
	s := newSite(t, 1, withUsers(t)...).enroll(5, 5)
	s.move("r1n5", "provide", node.Available)
	for _, stop := range [][3]string{{"admin", "*", "cooling"}, {"operator", "r1n1", "smoke, never start"}, {"operator", "r1n1", "a leak"}} {
		s.stopJob(s.as(stop[0]), stop[1], stop[2], client.JobOptions{})
		s.jobs()
	}
	require.NoError(t, s.api.InBatch().SetMaintenance(t.Context(), "r1n2", "fan"))

	p := browse(t, s.url()+"/ui/").signIn("admin")
	p.sees(".holds", `stopped by admin: cooling \(5 nodes[^]*stopped by operator: smoke, never start \(1 node[^]*stopped by operator: a leak`)
	p.counts(`"kept off"`, "5")
	p.auditOnBoth("three-stops")

	p.visit("node=r1n5")
	p.sees(".node-heading", "kept off")
	assert.NotContains(t, eval[string](p, `$(".node-heading").innerText`), "maintenance")
	p.press("m")
	p.click("Clear maintenance")
	p.sees("dialog", `An emergency stop keeps r1n5 off[^]*Restore power`)
	p.audit("no-maintenance")
	p.click("Close")

	p.visit("map")
	p.click("Restore power…")
	p.until(`$$("dialog .cause").length === 3 && $("dialog [type=submit]").disabled`)
	p.ticks("cooling")
	p.sees("dialog .error", "^r1n1: .*stays kept off")
	p.sees("dialog .error", "^r1n2: .*maintenance")
	assert.NotContains(t, eval[string](p, `$("dialog").innerText`), "Nothing is lost")
	p.auditOnBoth("restore-one-reason")
	p.fill("[name=count]", "5"+kb.Enter)
	s.awaitPower(false, false, true, true)
	p.sees("[aria-label='Needs attention'] a", "^r1n2[^]*stayed off")
	p.sees(".holds", `^Emergency stop\. 1 machine kept off`)
	p.until(`!$(".holds").innerText.includes("cooling")`)
	p.audit("stayed-off")

	p.until(`$(".notice a") && ($(".notice a").click(), true)`)
	p.sees("tbody tr", `r1n1\s+succeeded \(kept off for another reason\)\s.*smoke`)
	p.sees("tbody tr", `r1n2\s+skipped \(ran, and stays off\)\s.*maintenance`)
	p.audit("left-off")

	s.call("POST", "x/bulk", object{"selector": "r1n2", "verb": "maintenance", "target": "off"})
	s.jobs()
	p.click("Retry 1 node")
	p.fill("[name=count]", "1"+kb.Enter)
	s.awaitPower(false, true, true, true)
}

// The UUIDs of so many nodes do not fit into a URL.
func TestTheRestoreOfARackListsItsReason(t *testing.T) {
	s := newSite(t, 1, withUsers(t)...).enroll(60, 60)
	s.stopJob(s.api, "*", "cooling", client.JobOptions{})
	s.jobs()
	p := browse(t, s.url()+"/ui/").signIn("reader")
	p.sees(".holds", `stopped by admin: cooling \(60 nodes`)
	assert.False(t, eval[bool](p, `!!$(".holds button")`))

	p.signOut()
	p.signIn("operator").click("Restore power…")
	p.sees("dialog .cause:has(:checked)", `cooling \(60 nodes`)
}

func TestAStopInWavesIsCanceledOnlyAfterAQuestion(t *testing.T) {
	s := newSite(t, 1).enroll(3, 3)
	s.stopJob(s.api, "*", "cooling", client.JobOptions{WaveSize: 1, Interval: 3600})
	p := browse(t, s.url()+"/ui/")
	p.sees(".holds", "yet to reach 2 machines")
	p.click("Skip the rest…")
	p.sees("dialog", "2 machines, which would not be switched off")
	p.audit("cancel-stop")
	p.click("Leave them running")
	p.sees(".holds", "1 machine kept off[^]*did not stop 2 other machines")
	p.audit("canceled-stop")
}

func TestARefusedStopSaysThatNothingWasStoppedOnlyIfThatIsKnown(t *testing.T) {
	s := newSite(t, 3).enroll(2, 2)
	p := browse(t, s.url()+"/ui/#nodes")
	p.sees("#total", "^2 nodes")
	stop := func() {
		p.press("a", "p")
		p.click("Emergency stop")
		p.fill("[name=keep_off]", "cooling")
		p.fill("[name=count]", "2"+kb.Enter)
	}
	p.losesAnswer("/x/bulk")
	stop()
	p.sees("dialog [role=alert]", "^The conductor did not answer")

	s.conductors[1].kill()
	s.conductors[2].kill()
	p.sees("[role=alert]", "^No quorum")
	p.click("Emergency stop")
	p.until(`$("dialog [role=alert]") && !$("dialog [role=alert]").innerText.includes("did not answer")`)
	assert.NotContains(t, eval[string](p, `$("dialog").innerText`), "No machine was stopped", "the first request has stopped them")

	p.click("Cancel")
	stop()
	p.sees("dialog [role=alert]", "^No machine was stopped")
	p.audit("stop-refused")
}
