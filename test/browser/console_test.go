// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// The conductor that dies has issued the cookie, serves the page and holds the serial line.
func TestConsoleSurvivesItsConductor(t *testing.T) {
	s := newSite(t, 3, withUsers(t)...).enroll(1, 1)
	s.set("r1n1", "console_interface", "ipmitool-socat")
	placement, err := s.api.Owner(t.Context(), "r1n1")
	require.NoError(t, err)
	i := slices.IndexFunc(s.conductors, func(c conductor) bool { return c.name == placement.Placed })
	owner, survivor := s.conductors[i], s.conductors[(i+1)%3]

	front := newProxy(t, httptest.NewTLSServer, owner.url)
	p := browse(t, front.url+"/ui/#node=r1n1?tab=console").signIn("admin")
	p.click("Enable console")
	echo := func(word string) {
		p.sees("#console-state", "you may type")
		p.fill(".xterm textarea", "echo "+word+kb.Enter)
		p.sees(".xterm-rows", "^"+word+" *$")
	}
	echo("before")

	owner.kill()
	front.route(survivor.url)
	p.sees(".xterm-rows", "took over from "+owner.name)
	echo("after")
	assert.Equal(t, []string{"echo before", "echo after"}, eval[[]string](p, `$(".xterm-rows").innerText.replaceAll("\xa0", " ").match(/echo \w+/g)`))
	p.audit("takeover")

	p.click("Cluster")
	p.sees("main", "Lost "+owner.name+", and cannot survive another loss")
	p.sees("[aria-label='Conductor "+owner.name+"']", "gone")
	p.click("Drain")
	p.sees("dialog", "Drain c")
	p.click("Drain")
	p.sees(".members", "draining")
	p.audit("degraded-cluster")
}

func TestGraphicalConsole(t *testing.T) {
	s := newSite(t, 1, withUsers(t)...).enroll(1, 1)
	p := browse(t, s.enableConsole("r1n1", "fake-graphical")) // not signed in
	p.sees("[role=status]", "^Connected")
	const background = `$("main canvas").getContext("2d").getImageData(639, 399, 1, 1).data.join() === %q`
	p.until(background, "18,58,107,255")

	before := eval[string](p, `$("main canvas").toDataURL()`)
	p.press("hello")
	p.until(`$("main canvas").toDataURL() !== %q`, before)
	p.audit("vnc")

	require.NoError(t, s.api.SetPower(t.Context(), "r1n1", node.PowerOff, 0))
	p.until(background, "0,0,0,255")
	s.call("PUT", "nodes/r1n1/states/console", map[string]any{"enabled": false})
	p.sees("[role=status]", "console was disabled")
}
