// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"

	"ferrite/node"
	"ferrite/node/internal/stake"
)

// judgeBooting compares the machine that asks for the installer with the records, because the node's card may have moved (S19). It
// returns why that machine gets no installer; "" = it gets one. A refused machine is recorded like a stray agent, and accepted like one.
func (s *step) judgeBooting(m node.InstallerSign) (refusal string) {
	if m.Machine.IsEmpty() {
		return ""
	}
	known := s.n.Machine.Copy()
	verdict := stake.Booting(s.sighting(m.Machine, node.Signs{}), m.BoardSerial)
	if verdict.Row != stake.Taken && verdict.Row != stake.Unknown {
		if s.n.StrayAgent() != nil {
			known.Stray = nil
			s.n.Machine = &known
		}
		return ""
	}

	stray := node.StrayAgent{Serial: m.Machine.Serial, Mark: cmp.Or(m.Machine.Serial, m.Machine.GUID.String())}
	whose := "a machine that no node has"
	if holder := verdict.Holder; holder != nil {
		stray.Holder, stray.InUse = holder.UUID, holder.InUse() || holder.Suspect
		whose = "the machine of " + s.ownerText(holder)
	}
	advice := "Correct this node's ports."
	if !stray.InUse {
		if last := known.Stray; last != nil && last.Accepted && last.Mark == stray.Mark {
			return ""
		}
		advice += " If it is the right machine, " + s.acceptAdvice(node.Identity{}, m.Machine)
	}
	known.Stray = &stray
	s.n.Machine = &known
	return fmt.Sprintf("The node's network card seems to be in %s. It reports %s. %s", whose, machineText(m.Machine), advice)
}
