// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"cmp"
	"time"

	"ferrite/node"
	"ferrite/node/inventory/health"
)

// readConsole follows a serial line that cannot be restored.
func (m *machine) readConsole(n *node.Node, now time.Time) {
	if !n.ConsoleWanted || n.ConsoleError == "" {
		m.consoleLost, m.consoleError = 0, nil
		return
	}
	m.consoleLost, m.consoleError = cmp.Or(m.consoleLost, uint32(now.Unix())), new(n.ConsoleError)
}

func (m *machine) watchesConsole() bool { return m.consoleLost != 0 && !m.listsConsole }

// noteConsole adds a look if the console has been down for two gaps, or is back.
func (m *machine) noteConsole(now time.Time, at pace) {
	if m.watchesConsole() && !m.silentSince.IsZero() { // a BMC that cannot be read is a problem of its own
		m.consoleLost = uint32(now.Unix())
		return
	}

	begins := m.watchesConsole() && now.Sub(time.Unix(int64(m.consoleLost), 0)) >= 2*at.gap
	ends := m.listsConsole && m.consoleLost == 0
	if (begins || ends) && len(m.looks) == 0 {
		m.looks = append(m.looks, health.Look{At: now, BMC: m.bmc, ConsoleError: cmp.Or(m.consoleError, new(""))})
	}
}
