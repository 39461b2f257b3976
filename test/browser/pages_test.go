// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

const markup = `"><img src=x onerror=alert(1)>`

// everyPage puts markup wherever users can write, and calls check on each page once that shows its content.
func everyPage(t *testing.T, check func(p *tab, name string)) {
	s := newSite(t, 1).enroll(4, 3)
	for _, field := range []string{"description", "owner", "resource_class", "instance_info/display_name"} {
		s.set("r1n1", field, markup)
	}
	s.set("r1n1", "extra", map[string]string{"site": markup, "rack": markup, markup: markup})
	require.NoError(t, s.api.SetMaintenance(t.Context(), "r1n1", markup))
	s.set("r1n2", "console_interface", "fake")
	s.set("r1n2", "driver_info/fake_console_error", markup) // becomes last_error
	s.call("PUT", "nodes/r1n2/states/console", map[string]any{"enabled": true})
	s.enableConsole("r1n3", "fake")
	testwait.Within(s.t, patience, "the console takes input", func() bool {
		return s.api.Do(t.Context(), "POST", "/v1/x/nodes/r1n3/console", map[string]any{"text": "echo " + markup + "\r"}, nil) == nil
	})
	job := s.call("POST", "x/bulk", map[string]any{"selector": "r1n4", "verb": "maintenance", "target": "on", "args": map[string]any{"reason": markup}})

	p, text := browse(t, s.url()+"/ui/"), regexp.QuoteMeta(markup)
	for _, page := range []struct{ name, fragment, key, selector, shows string }{
		{"map", "map?q=name:r1n1", kb.ArrowRight, ".tooltip", text},
		{"nodes", "nodes?group=owner", "", "tbody", text},
		{"selection", "nodes", "a", ".selection", "4 selected"},
		{"node", "node=r1n1", "", ".node-facts", text},
		{"events", "node=r1n1?tab=events", "", "table", text},
		{"menu", "node=r1n1", "p", "[role=menu]", "Reboot"},
		{"node-error", "node=r1n2", "", ".progress, table", text}, // among the events once the power sync has cleared last_error
		{"sensors", "node=r1n2?tab=sensors", "", "[aria-label=sensors]", "rpm"},
		{"console", "node=r1n3", "", ".xterm-rows", text},
		{"no-such-node", "node=" + markup, "", "code", text},
		{"consoles", "consoles?grep=img", "", "mark", text},
		{"problems", "problems?nodes=" + markup, "", "[role=alert]", "Invalid selector"},
		{"cluster", "cluster", "", ".members", "c1"},
		{"jobs", "jobs", "", "main", "1 succeeded"},
		{"job", fmt.Sprint("job=", job["uuid"]), "", "table", "r1n4"},
		{"enroll", "enroll", "", "form", "BMC user"},
		{"tokens-without-users", "tokens", "", "main", "need auth_strategy http_basic"},
		{"help", "cluster", "?", "dialog", "Keys"},
	} {
		p.sees("#connection", "live")
		p.visit(page.fragment)
		p.press(page.key)
		p.sees(page.selector, page.shows)
		check(p, page.name)
	}
}

func TestUsersTextStaysText(t *testing.T) {
	everyPage(t, func(p *tab, name string) { assert.Zero(t, eval[int](p, `$$("[onerror], [src=x]").length`), name) })
}

func TestEveryPageIsAccessible(t *testing.T) { everyPage(t, (*tab).audit) }
