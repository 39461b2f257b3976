// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"context"
	"fmt"
	neturl "net/url"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// tab is one page in the browser. An exception or a violation of the content security policy in it fails the test.
type tab struct {
	t   *testing.T
	ctx context.Context // chromedp's handle of a tab
}

// browse starts Chromium with an empty profile. It resolves only names below .test, and those to loopback.
func browse(t *testing.T, url string) *tab {
	ctx, cancel := chromedp.NewExecAllocator(context.Background(), append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.DisableGPU, chromedp.StartTimeout(patience),
		chromedp.IgnoreCertErrors, // of the test's own proxy
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true), chromedp.Flag("no-proxy-server", true),
		chromedp.Flag("host-resolver-rules", "MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"),
	)...)
	t.Cleanup(cancel)
	return (&tab{t, ctx}).newTab(url)
}

// networkError matches what Chromium logs for a refused or broken request. Stories cause those on purpose.
var networkError = regexp.MustCompile(`^(Failed to load resource|WebSocket connection to|The Cross-Origin-Opener-Policy header has been ignored)`)

func (p *tab) newTab(url string) *tab {
	ctx, cancel := chromedp.NewContext(p.ctx, chromedp.WithNewWindow(true)) // a covered tab gets no animation frames
	opened, messages, done := &tab{p.t, ctx}, chromedp.Console(ctx), make(chan struct{})
	go func() {
		defer close(done)
		for m, err := range messages {
			if err != nil {
				return
			}
			if m.Type == chromedp.ConsoleException || m.Type == chromedp.ConsoleError && !networkError.MatchString(m.Text) {
				p.t.Errorf("the page logged: %s", m.Text)
			}
		}
	}()
	p.t.Cleanup(func() {
		defer func() { cancel(); <-done }()
		if p.t.Failed() {
			opened.screenshot("failed-" + p.t.Name())
		}
	})
	opened.do(chromedp.EmulateViewport(1440, 900), chromedp.Navigate(url))
	return opened
}

func try[T any](p *tab, action chromedp.Action[T]) (T, error) {
	ctx, cancel := context.WithTimeout(p.ctx, patience)
	defer cancel()
	return chromedp.Run(ctx, action)
}

func (p *tab) do(steps ...chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	_, err := try(p, chromedp.Steps(steps...))
	require.NoError(p.t, err)
}

// script is a JavaScript expression that may use await, $ and $$.
func script[T any](expression string) chromedp.Action[T] {
	return chromedp.Evaluate[T](`(async ($, $$) => (`+expression+`))(s => document.querySelector(s), s => [...document.querySelectorAll(s)])`, chromedp.EvalAwaitPromise)
}

func eval[T any](p *tab, format string, args ...any) T {
	p.t.Helper()
	value, err := try(p, script[T](fmt.Sprintf(format, args...)))
	require.NoError(p.t, err)
	return value
}

// until waits for an expression to be truthy. Errors count as false, since the page may be loading.
func (p *tab) until(format string, args ...any) {
	p.t.Helper()
	expression := fmt.Sprintf(format, args...)
	var err error
	if !testwait.Poll(patience, func() (holds bool) { holds, err = try(p, script[bool]("!!("+expression+")")); return holds }) {
		p.t.Fatalf("never true: %s (%v). The page shows: %.1500q", expression, err, eval[string](p, "document.body.innerText"))
	}
}

// sees waits for an element whose text matches a regular expression.
func (p *tab) sees(selector, pattern string) {
	p.t.Helper()
	p.until(`$$(%q).some(e => new RegExp(%q, "m").test(e.innerText.replaceAll("\xa0", " ").trim()))`, selector, pattern)
}

// counts waits for a state's number in the legend.
func (p *tab) counts(state, number string) {
	p.t.Helper()
	p.sees(".legend a[title="+state+"] strong", "^"+number+"$")
}

// click waits for an uncovered button or link with this text and activates it in the same task, so that it cannot move in between.
func (p *tab) click(text string) {
	p.t.Helper()
	p.until(`$$("button:enabled, a").some(e => {
		if (e.innerText.trim() !== %q) return false;
		const { x, y, width, height } = e.getBoundingClientRect();
		return e.contains(document.elementFromPoint(x + width / 2, y + height / 2)) && (e.focus(), e.click(), true);
	})`, text)
}

// fill replaces the text of a field by typing.
func (p *tab) fill(selector, keys string) {
	p.t.Helper()
	p.until(`$$(%q).some(e => (e.focus(), e.select(), e === document.activeElement))`, selector)
	p.typeKeys(keys)
}

// typeKeys sends the text with the key, as a keyboard does. chromedp.KeyEvent sends it separately, which defeats preventDefault.
func (p *tab) typeKeys(keys string) {
	for _, key := range keys {
		events := kb.Encode(key)
		down, up := *events[0], *events[len(events)-1]
		down.Text = events[1].Text
		for _, event := range []input.DispatchKeyEventParams{down, up} {
			_, err := chromedp.Call(p.ctx, input.DispatchKeyEvent, event)
			require.NoError(p.t, err)
		}
	}
}

// settle lets the page render and run its effects, which install the shortcuts.
func (p *tab) settle() {
	eval[bool](p, `new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(done, 0, true))))`)
}

func (p *tab) press(keys ...string) {
	p.t.Helper()
	for _, key := range keys {
		p.settle()
		p.typeKeys(key)
	}
}

func (p *tab) visit(fragment string) {
	eval[string](p, "location.hash = %q", fragment)
	p.settle()
}

func (p *tab) signIn(user string) *tab {
	p.t.Helper()
	p.fill("[name=user]", user)
	p.fill("[name=password]", password+kb.Enter)
	p.sees("#connection", "live")
	return p
}

// signOut leaves by the user's menu, and waits for the reload, just before which the form may appear.
func (p *tab) signOut() {
	p.t.Helper()
	p.until(`$("header .menu > button") && ($("header .menu > button").click(), window.stale = true)`)
	p.click("Sign out")
	p.until("!window.stale")
}

// audit runs axe in both themes, and checks that no text has become markup.
func (p *tab) audit(name string) {
	p.t.Helper()
	assert.Zero(p.t, eval[int](p, `$$("[onerror], [src=x]").length`), name)
	if !eval[bool](p, `"axe" in window`) {
		axe, err := os.ReadFile("../../httpapi/web/third_party/axe-core/axe.min.js")
		require.NoError(p.t, err)
		_, err = try(p, chromedp.Evaluate[bool](string(axe)+";true"))
		require.NoError(p.t, err)
	}
	for _, theme := range []string{"dark", "light"} {
		p.useTheme(theme)
		p.screenshot(name + "-" + theme)
		violations := eval[[]string](p, `(await axe.run({ preload: false, resultTypes: ["violations"] })).violations.map(v => [v.id, v.nodes[0].html, v.nodes[0].failureSummary].join(" "))`)
		assert.Empty(p.t, violations, "%s, %s", name, theme)
	}
}

func (p *tab) useTheme(theme string) {
	_, err := chromedp.Call(p.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{
		{Name: "prefers-color-scheme", Value: theme}, {Name: "prefers-reduced-motion", Value: "reduce"},
	}})
	require.NoError(p.t, err)
	p.settle()
}

func (p *tab) screenshot(name string) {
	if dir := os.Getenv("SCREENSHOTS"); dir != "" {
		png, err := try(p, chromedp.CaptureScreenshot())
		require.NoError(p.t, err)
		require.NoError(p.t, os.WriteFile(filepath.Join(dir, regexp.MustCompile(`\W+`).ReplaceAllString(name, "-")+".png"), png, 0o600))
	}
}

// choose waits for the option of a list whose text matches a regular expression, and selects it.
func (p *tab) choose(list, pattern string) {
	p.t.Helper()
	p.until(`$$("[name=%s] option").some(e => new RegExp(%q).test(e.text) &&
		(e.selected = true, ["input", "change"].every(type => e.parentNode.dispatchEvent(new Event(type, { bubbles: true })))))`, list, pattern)
	p.settle()
}

// finds waits until a search shows exactly these nodes.
func (p *tab) finds(query, names string) {
	p.t.Helper()
	p.visit("nodes?q=" + neturl.QueryEscape(query))
	p.until(`$("#find").value === %q && $$("tbody a").map(e => e.innerText).join(" ") === %q`, query, names)
}

// auditOnPhone audits the page at a phone's width, to which it must fit.
func (p *tab) auditOnPhone(name string) {
	p.t.Helper()
	p.do(chromedp.EmulateViewport(390, 740))
	p.audit(name + "-phone")
	assert.Empty(p.t, eval[[]string](p, `$$("html, dialog, .sheet, .node-page, .node-table").filter(e => e.scrollWidth > e.clientWidth).map(e => e.className || e.tagName)`), name)
	p.do(chromedp.EmulateViewport(1440, 900))
}
