// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/node"
)

func TestARefusedActionIsDisabledAndATrippedLimitShowsOnEveryPage(t *testing.T) {
	s := newSite(t, 1, "--max-teardowns-per-hour", "1").enroll(3, 3)
	for _, name := range []string{"r1n1", "r1n2", "r1n3"} {
		s.move(name, "provide", node.Available)
		s.move(name, "active", node.Active)
	}
	s.move("r1n3", "deleted", node.Available)
	once := client.New(s.url(), client.WithVersion("latest"), client.WithRetry(0, 0))
	defer once.Close()
	require.Equal(t, http.StatusServiceUnavailable, client.Status(once.SetProvision(t.Context(), "r1n2", "deleted")))
	for _, name := range []string{"r1n1", "r1n2"} {
		s.set(name, "protected", true)
		s.set(name, "protected_reason", "payroll "+markup)
	}

	p := browse(t, s.url()+"/ui/#map")
	p.sees("[aria-label='Needs attention']", `Needs attention\s+the cluster[^]*Teardown limit`)
	p.audit("holds")
	for _, page := range []string{"jobs", "cluster", "nodes"} {
		p.visit(page)
		p.sees(".holds", "^Teardown limit since .*ferrite teardown-limit lift")
	}

	p.finds("state:active", "r1n1 r1n2")
	p.press("a")
	p.sees(".selection", "2 selected")
	p.press("v")
	p.click("Undeploy")
	p.sees("dialog .obstacles", "payroll[^]*ferrite node set NODE protected=false[^]*teardown limit")
	p.until(`$("dialog [type=submit]").disabled && !$("dialog [name=count]")`)
	p.audit("obstacles-of-several")
	p.click("Cancel")

	p.visit("node=r1n1")
	p.sees(".facts div", `Protected\s+yes: payroll`)
	p.sees("[aria-label=Obstacles]", "protected since[^]*payroll[^]*teardown limit since")
	p.auditOnPhone("obstacles")
	p.press("v")
	p.sees("[role=menuitem][aria-disabled=true]", `^Undeploy\s*protected, teardown limit$`)
	p.sees("[role=menuitem][aria-disabled=false]", "^Rescue$")
	p.audit("obstacles-menu")
	p.until(`$$("[role=menuitem]").some(e => e.innerText.startsWith("Undeploy") && (e.click(), true))`)
	p.sees("dialog", "r1n1 would refuse[^]*ferrite node set r1n1 protected=false")
	p.click("Close")

	s.set("r1n1", "protected", false)
	s.call("POST", "x/teardown-limit/lift", map[string]any{})
	p.until(`!$(".holds p") && !$("[aria-label=Obstacles]")`)
	p.press("v")
	p.click("Undeploy")
	p.sees("dialog", "Type r1n1 to confirm")
}
