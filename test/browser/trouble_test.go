// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCorrectAMistypedBMCPassword(t *testing.T) {
	s := newSite(t, 1)
	s.simulate(3)
	p := browse(t, s.url()+"/ui/#enroll?from=file")
	p.fill("[name=bmc_user]", "admin")
	p.fill("[name=bmc_password]", "mistyped")
	p.fill("[name=bmc_port]", fmt.Sprint(s.machines.Addr(0).Port()))
	p.click("Form")
	p.fill("[name=names]", "r1n[1-3]")
	require.Equal(t, []string{"bmc_password"}, eval[[]string](p, `$$("input").filter(e => e.value === "mistyped").map(e => e.name)`))
	p.fill("[name=bmcs]", "127.1.0.[1-3]"+kb.Enter)
	p.click("Enroll 3 machines")
	p.sees("[role=alert]", "Verification failed for 3 nodes")

	setLogin := func(selector, count string) {
		p.visit("nodes?q=" + selector)
		p.sees("#total", "^"+count+" of 3")
		p.press("a", "m")
		p.click("Set BMC login")
		p.fill("[name=username]", "admin")
		p.fill("[name=password]", "password")
	}
	setLogin("r1n1", "1")
	p.press(kb.Enter)
	p.sees(".notice", "accepted")
	setLogin("r1n2,r1n3", "2")
	p.audit("bmc-login")
	p.fill("[name=count]", "2"+kb.Enter)
	p.sees(".notice", "job started")
	p.visit("jobs")
	p.sees("main", "2 succeeded")
	assert.NotContains(t, fmt.Sprint(s.call("GET", "x/bulk", nil)), "value:password")

	for i := range 3 {
		require.NoError(t, s.api.SetProvision(t.Context(), nameOf(i), "manage"))
	}
	p.visit("nodes")
	p.counts("off", "3")
}

func TestALostQuorumIsNamed(t *testing.T) {
	s := newSite(t, 3)
	p := browse(t, s.url()+"/ui/")
	p.sees("#connection", "live")
	s.conductors[1].kill()
	s.conductors[2].kill()
	p.sees("[role=alert]", "^No quorum")
}

func TestOwnershipFollowsATakeover(t *testing.T) {
	s := newSite(t, 3).enroll(90, 0)
	p := browse(t, s.url()+"/ui/#cluster")
	p.sees("main", "Survives the loss of 1 conductor")
	const shares = `$$(".ownership div").map(e => Math.sign(e.style.flexGrow)).join() === %q` // the last share has no conductor
	p.until(shares, "1,1,1,0")
	p.click("Cordon")
	p.sees("dialog", "Cordon c1")
	p.click("Cordon")
	p.sees("[aria-label='Conductor c1']", "cordoned")

	s.conductors[2].kill()
	p.until(shares, "1,1,0,0")
	p.sees("header", "2 of 3 conductors")
	p.screenshot("cluster-after-takeover")
	p.visit("nodes?q=conductor:c1,c2")
	p.sees("#total", "^90 of 90")
}
