// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"testing"

	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// TestReadingAtTheLoginsLevel: a BMC that reports its power state to administrators alone is asked as one, for as long as the
// session lasts.
func TestReadingAtTheLoginsLevel(t *testing.T) {
	b := onTable(t, nil)
	p := b.peer(1)
	s := p.poll()
	p.deliver(p.answer(p.only(), rmcp.CodePrivilege))
	q := p.only()
	if q.cmd != rmcp.CmdSetPrivilege || q.data[0] != rmcp.PrivAdmin {
		t.Fatalf("then came %+v: wanted Set Session Privilege Level to administrator", q)
	}
	p.deliver(p.answer(q, 0, rmcp.PrivAdmin))
	p.deliver(p.answer(p.only(), 0, 1))
	if s.n != 1 || s.state != node.PowerOn {
		t.Errorf("the reading is %+v: wanted power on", s)
	}
	s = p.poll()
	if q = p.only(); q.cmd != rmcp.CmdChassisStatus {
		t.Errorf("the next reading began with %+v", q)
	}
	p.deliver(p.answer(q, rmcp.CodePrivilege))
	if s.n != 1 || s.err == nil {
		t.Errorf("a BMC that wants more than the login has gave %+v: wanted an error", s)
	}
}
