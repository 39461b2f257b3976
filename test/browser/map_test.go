// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
)

func TestShiftAndDragSelects(t *testing.T) {
	s := newSite(t, 1).enroll(80, 0)
	p := browse(t, s.url()+"/ui/")
	p.sees("#total", "^80 nodes")
	centre := func(name string) []float64 {
		p.sees(".tooltip", "^"+name+"$")
		return eval[[]float64](p, `["left", "top"].map(side => parseFloat($(".tooltip").style[side]) + $("canvas").getBoundingClientRect()[side])`)
	}
	p.press("l")
	from := centre("r1n1")
	p.press("lljj")
	to := centre("r1n11")
	for _, event := range []input.DispatchMouseEventParams{
		{Type: "mousePressed", X: from[0], Y: from[1]}, {Type: "mouseMoved", X: to[0], Y: to[1]}, {Type: "mouseReleased", X: to[0], Y: to[1]},
	} {
		event.Button, event.Modifiers = "left", 8 // Shift
		_, err := chromedp.Call(p.ctx, input.DispatchMouseEvent, event)
		require.NoError(t, err)
	}
	p.sees(".selection", "^9 selected")
	p.press("m")
	p.click("Set maintenance")
	p.fill("[name=reason]", "new cables"+kb.Enter)
	p.counts("maintenance", "9")
	p.sees(".recent", "and 8 more: maintenance set")
	assert.Equal(t, 1, eval[int](p, `$$(".recent li").length`))
	p.audit("map-selection")
}

func TestADenseDisplayIsSharpAtRest(t *testing.T) {
	p := browse(t, newSite(t, 1).enroll(40, 0).url()+"/ui/")
	p.do(chromedp.EmulateViewport(1200, 800, chromedp.EmulateScale(2)))
	const ratio = `$("canvas").width / $("canvas").clientWidth`
	p.until(ratio + " === 2")
	assert.Equal(t, 1, eval[int](p, `new Promise(done => { $("[aria-label='Zoom in']").click(); requestAnimationFrame(() => done(%s)); })`, ratio))
	p.until(ratio + " === 2")
	p.screenshot("dense")
}

func TestSilentBMCsAndBrokenPartsNeedAttention(t *testing.T) {
	s := newSite(t, 1, "--sync-power-state-interval", "1s", "--power-state-sync-max-retries", "1", "--health-check-interval", "2s").enroll(12, 6)
	for i := range 6 {
		s.machines.BMC(i).Break("")
		s.machines.BMC(i).SetDead(i < 3)
	}
	s.machines.BMC(4).Break("", sim.LostSupply)
	p := browse(t, s.url()+"/ui/#map?colour=freshness")
	p.sees(".entry", `r1n5[^]*Power supply 2: input lost`)
	p.counts("failed", "3")
	p.sees(".entry", `3 nodes[^]*BMCs are in 127\.1\.0\.0/24`)
	p.audit("attention")

	p.press("/", "127.1.0.1") // not 127.1.0.10
	p.sees("#total", "^1 of 12")
	p.press(kb.Enter)
	p.sees("h1", "^r1n1$")
}

func TestFakeHardwareHasNoAge(t *testing.T) {
	s := newSite(t, 1).enroll(1, 1)
	s.call("POST", "nodes", map[string]any{"name": "fake", "driver": "fake-hardware"})
	s.call("PUT", "nodes/fake/states/power", map[string]any{"target": "power on"})
	testwait.Within(s.t, patience, "it is on", func() bool {
		n, err := s.api.GetNode(t.Context(), "fake")
		return err == nil && n.PowerState == "power on"
	})
	p := browse(t, s.url()+"/ui/#nodes?q=!age:unknown")
	p.sees("tbody", "r1n1")
	p.sees("#total", "^1 of 2")
}
