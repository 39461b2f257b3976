// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/heapprofiler"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/performance"
	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The bars are on counts and on the CPU time of the page's thread, which a busy machine hardly changes. Wall-clock figures are logged.
func TestFiftyThousandNodes(t *testing.T) {
	s := newSite(t, 1).enroll(50_000, 400)
	p := browse(t, s.url()+"/healthz")
	p.load("first visit, in a browser that has just started", s.url()+"/ui/")
	for range 3 {
		p.awaitLiveColumns(s)
		p.do(chromedp.Navigate(s.url() + "/healthz"))
		p.load("visit with an empty cache", s.url()+"/ui/")
	}
	p.awaitLiveColumns(s)
	assert.Equal(t, 50_000, eval[int](p, `$$(".legend a strong").reduce((sum, e) => sum + Number(e.innerText.replace(",", "")), 0)`))
	sizes := eval[[]int](p, `performance.getEntries().filter(e => e.name.includes("/v1/")).map(e => e.transferSize)`)
	t.Logf("bytes of each API answer: %v", sizes)
	assert.Less(t, len(sizes), 100, "no request for each node or rack")

	_, err := chromedp.Call(p.ctx, performance.Enable, performance.EnableParams{TimeDomain: "threadTicks"})
	require.NoError(t, err)
	const (
		zoom = `$("canvas").dispatchEvent(new WheelEvent("wheel", { deltaY: progress < 0.5 ? -17 : 17, clientX: 200 + 600 * progress, clientY: 400 }))`
		// The browser's own scroll event comes one frame late, and would leave every frame without lines to paint.
		scroll = `$(".node-table").scrollTop = progress * $(".node-table").scrollHeight; $(".node-table").dispatchEvent(new Event("scroll"))`
	)
	p.animate("map, quiet", 8, zoom)
	p.click("Nodes")
	p.sees("tbody", "r1n1")
	p.animate("table, quiet", 16, scroll)
	p.sees("tbody", "r1250n40")

	stop := s.churn()
	defer stop()
	p.animate("table, busy", 16, scroll)
	p.visit("nodes?columns=bmc,mac,ip,description&sort=-bmc")
	eval[int](p, `$(".node-table").scrollTop = 0`) // where the lines follow every change
	p.sees("tbody", "r1250n40")
	p.animate("table, busy, sorted by 50,000 values", 16, "")
	p.click("Map")
	p.click("Fit")
	p.animate("map, busy", 8, zoom)
	p.click("Health")
	p.animate("map of health, busy", 8, zoom)
	p.click("Power")
	stop()
	p.do(chromedp.EmulateViewport(1440, 900, chromedp.EmulateScale(2)))
	p.animate("map, 2880 x 1800 pixels", 12, zoom)
	p.do(chromedp.EmulateViewport(1440, 900))
	_, err = chromedp.Call(p.ctx, heapprofiler.CollectGarbage, cdp.Empty{})
	require.NoError(t, err)
	heap := p.metric("JSHeapUsedSize") / 1e6
	t.Logf("live heap: %.0f MB", heap)
	assert.Less(t, heap, 40.0, "MB of live heap")
	p.screenshot("fleet")

	p.visit("problems")
	p.click("Power supply 2: input lost") // which a simulated machine has until it is repaired
	p.sees(".cause .note", "the newest 100 of")
	assert.Less(t, eval[int](p, `$$("*").length`), 2000, "elements of an open cause")
	p.screenshot("problems-many")

	p.click("Map")
	p.click("Fit")
	powerOffOnTheMap(s, p)
}

// load opens the map without cached files and logs when it was painted. The page waits by itself, because polling would slow it.
func (p *tab) load(name, url string) {
	_, err := chromedp.Call(p.ctx, network.ClearBrowserCache, cdp.Empty{})
	require.NoError(p.t, err)
	p.do(chromedp.Navigate(url))
	usable := eval[float64](p, `new Promise(done => {
		const check = () => $("#total") && requestAnimationFrame(() => requestAnimationFrame(() => done(performance.now())));
		check() || new MutationObserver((_, observer) => check() && observer.disconnect()).observe(document, { subtree: true, childList: true });
	})`)
	p.sees("#total", "^50,000 nodes")
	fleet := eval[[]float64](p, `performance.getEntries().filter(e => e.name.includes("x/fleet")).flatMap(e => [e.startTime, e.responseStart, e.responseEnd])`)
	p.t.Logf("%s: usable after %.0f ms (fleet requested at %.0f, answered at %.0f, received at %.0f)", name, usable, fleet[0], fleet[1], fleet[2])
}

// awaitLiveColumns waits for the columns that follow the first paint, by finding a BMC's address.
func (p *tab) awaitLiveColumns(s *site) {
	p.visit("map?q=" + s.machines.Addr(49_999).Addr().String())
	p.sees("#total", "^1 of ")
	p.visit("map")
}

// churn puts nodes into maintenance, up to 1,000 a second, until stop is called.
func (s *site) churn() (stop func()) {
	ctx, cancel := context.WithCancel(s.t.Context())
	var workers sync.WaitGroup
	var changes atomic.Int64
	began, pace := time.Now(), time.Tick(time.Millisecond)
	for range 16 {
		workers.Go(func() {
			for ctx.Err() == nil {
				<-pace
				assert.NoError(s.t, s.api.SetMaintenance(s.t.Context(), nameOf(400+int(changes.Add(1))*7919%49_600), "churn"))
			}
		})
	}
	return sync.OnceFunc(func() {
		cancel()
		workers.Wait()
		s.t.Logf("meanwhile %.0f changes/s", float64(changes.Load())/time.Since(began).Seconds())
	})
}

// animate runs a statement in each frame, with progress from 0 to 1. Budget is the script time that a frame may take, in milliseconds.
func (p *tab) animate(name string, budget float64, statement string) {
	const frames = 180
	scriptBefore, threadBefore := p.metric("ScriptDuration"), p.metric("ThreadTime")
	seconds := eval[float64](p, `new Promise(done => requestAnimationFrame(began => {
		const step = frame => requestAnimationFrame(now => { const progress = frame / %d; %s; progress < 1 ? step(frame + 1) : done((now - began) / 1000); });
		step(1);
	}))`, frames, statement)
	script, thread := (p.metric("ScriptDuration")-scriptBefore)*1000/frames, (p.metric("ThreadTime")-threadBefore)*1000/frames
	elements, heap := eval[int](p, `$$("*").length`), p.metric("JSHeapUsedSize")/1e6
	p.t.Logf("%s: %.1f frames/s; a frame takes %.1f ms of script, %.1f ms with layout and paint; %d elements, %.0f MB of heap", name, frames/seconds, script, thread, elements, heap)
	assert.True(p.t, script > 0 && script < budget, "%s: %.1f ms of script a frame, wanted less than %.0f", name, script, budget)
	assert.Less(p.t, elements, 2000, name)
}

func (p *tab) metric(name string) float64 {
	all, err := chromedp.Call(p.ctx, performance.GetMetrics, cdp.Empty{})
	require.NoError(p.t, err)
	for _, m := range all.Metrics {
		if m.Name == name {
			return m.Value
		}
	}
	p.t.Fatalf("Chromium has no metric %s", name)
	return 0
}
