// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// auditOnBoth audits the page on a laptop and on a phone.
func (p *tab) auditOnBoth(name string) {
	p.t.Helper()
	p.do(chromedp.EmulateViewport(1280, 800))
	p.audit(name)
	p.auditOnPhone(name)
}

// losesAnswer lets the next request to a path reach the conductor, unless it is a dry run, and drops its answer.
func (p *tab) losesAnswer(path string) {
	eval[bool](p, `(real => !!(window.fetch = async (url, init) => {
		const answer = await real(url, init);
		if (init.method === "GET" || !url.endsWith(%q) || init.body.includes("dry_run")) return answer;
		window.fetch = real;
		throw new TypeError("Failed to fetch");
	}))(window.fetch.bind(window))`, path)
}

// ticks clicks the choice of a dialog that has a text.
func (p *tab) ticks(text string) {
	p.t.Helper()
	p.until(`$$("dialog .cause").some(e => e.innerText.includes(%q) && (e.click(), true))`, text)
}

func (s *site) switchOff(name string) {
	require.NoError(s.t, s.api.SetPower(s.t.Context(), name, node.PowerOff, 0))
	_, err := s.api.WaitPower(s.t.Context(), name, node.PowerOff)
	require.NoError(s.t, err)
}

// jobs waits for the end of all jobs, and returns their number.
func (s *site) jobs() (count int) {
	testwait.Within(s.t, patience, "the jobs end", func() bool {
		all, err := s.api.ListJobs(s.t.Context())
		count = len(all)
		return err == nil && (count == 0 || all[0].Finished())
	})
	return count
}

func TestOnePersonsMaintenanceLeavesAnothers(t *testing.T) {
	s := newSite(t, 1, withUsers(t)...).enroll(1, 1)
	s.call("PUT", "x/nodes/r1n1/suspicion", object{"reason": "In use when it was enrolled"})
	p := browse(t, s.url()+"/ui/#node=r1n1")
	set := func(reason string) {
		p.click("Maintenance")
		p.click("Set maintenance")
		p.fill("[name=reason]", reason+kb.Enter)
		p.until(`!$("dialog[open]")`)
	}
	p.signIn("operator")
	set("fan " + markup)
	p.signOut()
	p.signIn("admin")
	p.visit("node=r1n1")
	set("DIMM")
	set("")
	p.sees("[aria-label=Obstacles]", `may be in use: In use when[^]*set by operator: fan .*<img[^]*set by admin: DIMM\s+set by admin$`)
	p.sees("table", "new reason: DIMM[^]*new reason: fan")
	p.auditOnBoth("causes")

	p.click("Maintenance")
	p.click("Clear maintenance")
	p.until(`$$("dialog .cause").length === 4 && $("dialog [type=submit]").disabled`)
	p.ticks("DIMM")
	p.auditOnBoth("causes-dialog")
	p.click("End it")
	p.sees(".notice", "r1n1 stays in maintenance")
	p.sees("table", "ended: DIMM")
	assert.Equal(t, "In use when it was enrolled; fan "+markup, s.field("r1n1", "maintenance_reason"))
}

func TestOneReasonOfSeveralNodesEndsAlone(t *testing.T) {
	s := newSite(t, 1).enroll(2, 2)
	for name, reasons := range map[string][]string{"r1n1": {"fan", "switch"}, "r1n2": {"switch"}} {
		for _, reason := range reasons {
			require.NoError(t, s.api.InBatch().SetMaintenance(t.Context(), name, reason))
		}
	}
	p := browse(t, s.url()+"/ui/#nodes")
	p.sees("#total", "^2 nodes")
	p.press("a", "m")
	p.click("Clear maintenance")
	p.ticks("fan")
	p.sees("dialog .error", "^r1n1: The node stays in maintenance.*fan")
	p.click("Clear maintenance")
	p.sees(".notice", "job started")
	s.jobs()
	assert.Equal(t, []string{"fan", "false"}, []string{s.field("r1n1", "maintenance_reason"), s.field("r1n2", "maintenance")})
}

func TestEndingTheMaintenanceOfSeveralNodesChoosesTheUsersOwn(t *testing.T) {
	s := newSite(t, 1, withUsers(t)...).enroll(3, 3)
	for _, user := range []string{"admin", "operator"} {
		for name, reason := range map[string]string{"r1n1": "repair", "r1n2": "repair", "r1n3": ""} {
			require.NoError(t, s.as(user).InBatch().SetMaintenance(t.Context(), name, reason))
		}
	}
	p := browse(t, s.url()+"/ui/#nodes").signIn("operator")
	p.press("a", "m")
	p.click("Clear maintenance")
	p.until(`$$("dialog .cause:has(:checked)").map(e => e.innerText).join() === "set by operator: repair (2 nodes),set by operator (1 node)"`)
	p.auditOnBoth("own-causes")
	p.click("Clear maintenance")
	p.until(`!$("dialog[open]")`)

	for _, name := range []string{"r1n1", "r1n3"} {
		p.visit("node=" + name)
		p.sees("h1", name)
		p.until(`/set by admin/.test($(".node-obstacles").innerText) && !/operator/.test($(".node-obstacles dd").innerText)`)
	}

	p.visit("nodes")
	p.press("a", "m")
	p.click("Clear maintenance")
	p.until(`$$("dialog .cause").length === 3 && $("dialog [type=submit]").disabled`)
	p.ticks("All causes")
	p.sees("dialog .error", "because admin has set it.*would end that")
	p.audit("all-causes")
	p.click("Clear maintenance")
	p.counts("maintenance", "0")
}

func TestADialogsRepeatGetsTheFirstOutcome(t *testing.T) {
	s := newSite(t, 1).enroll(3, 3)
	s.switchOff("r1n3") // the repeat's plan would differ
	p := browse(t, s.url()+"/ui/#nodes")
	p.sees("#total", "^3 nodes")
	p.press("a")
	for jobs := 1; jobs <= 2; jobs++ { // a new dialog is a new request
		p.press("p")
		p.click("Reboot")
		p.sees("dialog", "affects 3 machines")
		p.losesAnswer("/x/bulk")
		p.fill("[name=count]", "3"+kb.Enter)
		p.sees("dialog [role=alert]", "did not answer")
		assert.Equal(t, jobs, s.jobs())
		if jobs == 2 {
			p.fill("[name=max_failures]", "1"+kb.Enter)
			p.sees("dialog [role=alert]", "The first request was carried out")
			p.fill("[name=max_failures]", kb.Backspace)
		}
		p.click("Reboot")
		p.until(`!$("dialog[open]")`)
		assert.Equal(t, jobs, s.jobs())
	}

	p.visit("node=r1n1")
	p.sees("#provision", "^manageable$")
	p.press("p")
	p.click("Reboot")
	p.losesAnswer("/states/power")
	p.click("Reboot")
	p.sees("dialog [role=alert]", "did not answer")
	_, err := s.api.WaitPower(t.Context(), "r1n1", node.PowerOn)
	require.NoError(t, err)
	p.click("Reboot")
	p.sees(".notice", "^Reboot of r1n1 is done")
	requests := 0
	for _, event := range s.call("GET", "x/nodes/r1n1/timeline?kind=request", nil)["events"].([]any) {
		requests += strings.Count(node.Text(event.(object)["text"]), "rebooting")
	}
	assert.Equal(t, 3, requests)
}

func TestARepeatedDeploymentShowsTheFirstOutcome(t *testing.T) {
	r := newRack(t, 1)
	r.move("r1n1", "provide", node.Available)
	p := browse(t, r.url()+"/ui/#node=r1n1")
	p.sees("#provision", "^available$")
	p.press("v")
	p.click("Deploy")
	p.choose("image", "^debian")
	p.fill("[name=ssh_keys]", publicKey)
	p.losesAnswer("/deploy")
	p.fill("[name=typed_name]", "r1n1"+kb.Enter)
	p.sees("dialog [role=alert]", "did not answer")
	p.sees("#provision", "^active$")
	p.fill("[name=typed_name]", "r1n1"+kb.Enter)
	p.sees("dialog", "The deployment has started")
}

func TestAnOpenDialogSparesANewerInstance(t *testing.T) { // J7
	s := newSite(t, 1).enroll(2, 2)
	for _, name := range []string{"r1n1", "r1n2"} {
		s.move(name, "provide", node.Available)
		s.move(name, "active", node.Active)
	}
	p := browse(t, s.url()+"/ui/#nodes")
	confirmLate := func(field, typed string) {
		p.press("v")
		p.click("Undeploy")
		p.sees(".losses", "instance will be removed")
		s.move("r1n1", "deleted", node.Available)
		s.move("r1n1", "active", node.Active)
		p.fill(field, typed+kb.Enter)
		p.sees("dialog [role=alert]", "node r1n1 has changed since the plan was shown")
		assert.Equal(t, "active", s.field("r1n1", "provision_state"))
	}
	p.finds("provision:active", "r1n1 r1n2")
	p.press("a")
	confirmLate("[name=count]", "2")
	assert.Zero(t, s.jobs())
	p.click("Cancel")

	p.visit("node=r1n1")
	p.sees("#provision", "^active$")
	confirmLate("[name=typed_name]", "r1n1")
	p.auditOnBoth("newer-instance")
	p.click("Undeploy") // the dialog now shows the new plan
	p.sees("#provision", "^available$")
}

func TestAPowerPlanNamesStartsAndRefusals(t *testing.T) {
	s := newSite(t, 1).enroll(6, 6)
	require.NoError(t, s.api.SetMaintenance(t.Context(), "r1n5", "chassis open"))
	s.switchOff("r1n4")
	s.switchOff("r1n5")
	s.call("PUT", "nodes/r1n6/states/provision", object{"target": "clean", "clean_steps": []object{{"interface": "deploy", "step": "wait", "args": object{}}}})
	p := browse(t, s.url()+"/ui/#nodes")
	p.finds(`provision:"clean wait"`, "r1n6")
	p.finds("", "r1n1 r1n2 r1n3 r1n4 r1n5 r1n6")
	p.press("a", "p")
	p.click("Power off")
	p.sees(".losses", `r1n6 would refuse[^]*The action "abort"`)
	p.click("Cancel")

	p.press("p")
	p.click("Reboot")
	p.sees("dialog", `affects 4 machines[^]*r1n4 will be started[^]*r1n\[5-6\] .* would refuse[^]*off and in maintenance`)
	assert.NotContains(t, eval[string](p, `$("dialog").innerText`), "Nothing is lost")
	p.auditOnBoth("reboot")
	p.fill("[name=count]", "6"+kb.Enter)
	p.sees(".notice", "job started")
	s.jobs()
	assert.Equal(t, []string{"power on", "power off"}, []string{s.field("r1n4", "power_state"), s.field("r1n5", "power_state")})
}
