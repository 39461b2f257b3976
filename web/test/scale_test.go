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
	"github.com/chromedp/cdproto/performance"
	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The bars are on counts and on the CPU time of the page's thread, which a busy machine hardly changes. Wall-clock figures are logged.
func TestFiftyThousandNodes(t *testing.T) {
	s := newSite(t, 1).enroll(50_000, 400)
	p := browse(t, s.url()+"/healthz")
	p.do(chromedp.Navigate(s.url() + "/ui/"))
	p.sees("#total", "^50,000 nodes")
	p.settle()
	t.Logf("usable after %.0f ms", eval[float64](p, "performance.now()"))
	assert.Equal(t, 50_000, eval[int](p, `$$(".legend a strong").reduce((sum, e) => sum + Number(e.innerText.replace(",", "")), 0)`))
	sizes := eval[[]int](p, `performance.getEntries().filter(e => e.name.includes("/v1/")).map(e => e.transferSize)`)
	t.Logf("bytes of each API answer: %v", sizes)
	assert.Less(t, len(sizes), 100, "no request for each node or rack")

	_, err := chromedp.Call(p.ctx, performance.Enable, performance.EnableParams{TimeDomain: "threadTicks"})
	require.NoError(t, err)
	stop := s.churn()
	defer stop()
	p.animate("map", `$("canvas").dispatchEvent(new WheelEvent("wheel", { deltaY: progress < 0.5 ? -17 : 17, clientX: 200 + 600 * progress, clientY: 400 }))`)
	p.screenshot("fleet")
	p.click("Nodes")
	p.sees("tbody", "r1n1")
	p.animate("table", `$(".node-table").scrollTop = progress * $(".node-table").scrollHeight`)
	p.sees("tbody", "r1250n40")
	stop()

	p.click("Map")
	p.click("Fit")
	powerOffOnTheMap(s, p)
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

// animate runs a statement in each frame, with progress from 0 to 1.
func (p *tab) animate(name, statement string) {
	const frames = 180
	before, began := p.metric("ScriptDuration"), time.Now()
	eval[bool](p, `new Promise(done => {
		const step = frame => requestAnimationFrame(() => { const progress = frame / %d; %s; progress < 1 ? step(frame + 1) : done(true); });
		step(1);
	})`, frames, statement)
	rate, script := frames/time.Since(began).Seconds(), (p.metric("ScriptDuration")-before)*1000/frames
	elements, heap := eval[int](p, `$$("*").length`), p.metric("JSHeapUsedSize")/1e6
	p.t.Logf("%s: %.0f frames/s, %.1f ms of script a frame, %d elements, %.0f MB of heap", name, rate, script, elements, heap)
	assert.True(p.t, script > 0 && script < 16, "%s: %.1f ms of script do not fit in a frame", name, script)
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
