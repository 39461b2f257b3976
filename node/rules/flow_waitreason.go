// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"reflect"
	"slices"

	"ferrite/node"
)

// noteReason keeps the reason that a poll gives for its wait. Only an operator can end a refused login, so last_error shows that
// for as long as it lasts.
func (s *step) noteReason(p *node.Intent, m node.Done) {
	n := s.n
	p.Reason = m.Reason
	switch {
	case m.LoginRefused && n.LastError == "":
		s.fail(n.ProvisionState.Flow().History, `Step %s waits, because the BMC refuses the login, as it may after its own update. `+
			`Correct the login on the BMC, or with "ferrite node set %s --bmc-password-file FILE".`, p.Steps[0].Name(), n.UUID)
	case !m.LoginRefused && n.ErrorCause == node.CauseLogin:
		n.LastError = ""
	}
}

// correctsAccess reports whether a PATCH changes only how a BMC is logged in to, while a flow waits for that BMC. Nothing else could
// end the wait for a BMC that has lost its password or its certificate.
func correctsAccess(d node.Drivers, n *node.Node, m node.UpdateNode) bool {
	p := n.Paused
	waitsForBMC := p != nil && p.Waits == node.WaitTask && p.BusyBMC()
	if !waitsForBMC || !slices.Equal(m.Changed, []string{"driver_info"}) {
		return false
	}
	keys := d.Of(n, p.Steps[0].Interface).Reach.Access
	return reflect.DeepEqual(node.Without(n.DriverInfo, keys...), node.Without(m.Want.DriverInfo, keys...))
}
