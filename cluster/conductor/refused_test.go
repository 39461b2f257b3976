// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"strings"
	"testing"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// After the password is fixed on the BMC, the next command works, however recently the login was refused.
func TestACommandTriesARefusedLogin(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		f, c := simulated(t, 1), start(t, settings(t))
		managed(t, c, f, 1)
		until := func(what string, ok func(*node.Node) bool) {
			t.Helper()
			var last *node.Node
			if !testwait.Poll(testwait.Timeout, func() (found bool) {
				c.store.Nodes(nil, func(n *node.Node) bool { last, found = n, n.Intent == nil && ok(n); return false })
				return found
			}) {
				t.Fatalf("never: %s; last_error is %q", what, last.LastError)
			}
		}
		power := func() {
			t.Helper()
			if code, text := ask(t, c, "PUT", "/v1/nodes/m0/states/power", `{"target":"power on"}`); code != 202 {
				t.Fatalf("%d %s", code, text)
			}
		}
		until("it is manageable", func(n *node.Node) bool { return n.ProvisionState == node.Manageable })
		b := f.BMC(0)
		b.SetPassword("another")
		b.SetDead(true) // it forgets its sessions
		b.SetDead(false)
		for range 2 {
			power()
			until("the login is refused", func(n *node.Node) bool {
				return strings.Contains(n.LastError, "refused the login") && !strings.Contains(n.LastError, "not asked")
			})
		}
		b.SetPassword("")
		power()
		until("the machine is on", func(n *node.Node) bool { return n.PowerState == node.PowerOn && n.LastError == "" && n.Refused == nil })
		if !b.Power() {
			t.Error("the machine is off")
		}
	})
}
