// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"log/slog"
	"strings"
	"testing"

	"ferrite/internal/testkit/testwait"
)

// Here deployment and cleaning only move through the states. Scripts rely on the states, so history, validate and the log warn an
// operator who hands the machine on that its disk is untouched.
func TestWhoDeploysOrCleansIsToldThatTheDiskIsUntouched(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		told := &lines{}
		cfg := settings(t)
		cfg.Logger = slog.New(slog.NewTextHandler(told, nil))
		cfg.Policy.Defaults = map[string]string{"deploy": "fake"}
		c := start(t, cfg)
		managed(t, c, simulated(t, 1), 1)
		reaches := func(state string) {
			t.Helper()
			testwait.Until(t, "the node is "+state, func() bool {
				_, text := ask(t, c, "GET", "/v1/nodes/m0", "")
				return strings.Contains(text, `"provision_state":"`+state+`"`)
			})
		}
		reaches("manageable")
		const written, wiped = "Nothing was written to the disk", "Disks were not erased"
		for i, step := range []struct{ verb, state, text string }{{"provide", "available", wiped}, {"active", "active", written}, {"deleted", "available", wiped}} {
			if code, text := ask(t, c, "PUT", "/v1/nodes/m0/states/provision", `{"target":"`+step.verb+`"}`); code != 202 {
				t.Fatalf("%s: %d %s", step.verb, code, text)
			}
			reaches(step.state)
			_, past := ask(t, c, "GET", "/v1/nodes/m0/history", "")
			if n := strings.Count(past, written) + strings.Count(past, wiped); n != i+1 || !strings.Contains(past, step.text) {
				t.Errorf("after %s the history is %s", step.verb, past)
			}
			testwait.Until(t, "the log reports "+step.verb, func() bool { return told.count(written)+told.count(wiped) == i+1 && told.has("INFO", step.text, "m0") })
		}
		if _, text := ask(t, c, "GET", "/v1/nodes/m0/validate", ""); !strings.Contains(text, `"deploy":{"result":true,"reason":"Warning: nothing is written to the disk`) {
			t.Errorf("validate says %s", text)
		}
	})
}
