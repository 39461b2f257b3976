// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import "ferrite/node"

// IdentityPolled implements bmc.IdentitySink. It costs nothing while the identity is unchanged (P1).
func (e *entry) IdentityPolled(shown node.Identity) {
	e.reading.question, e.reading.foreign = node.AfterReading(e.want.machine.Load(), shown)
	if e.reading.question == 0 && e.want.power.Load()&lacksMACBit != 0 {
		e.reading.question = node.LearnMachine
	}
}

// identify passes a reading's question on. Learning follows only readings that match, because its commit would make a sample stale (P3).
func (e *entry) identify(r *result, matches bool) {
	wanted := r.question != 0 && (matches || r.question != node.LearnMachine)
	if wanted && r.mode != modeSkip && e.s.cfg.Identify != nil {
		e.s.cfg.Identify(e.uuid, r.question)
	}
}

// identifyUnread uses the turn of a node that is not read to learn its machine, if the node awaits that.
func (e *entry) identifyUnread() {
	if e.s.cfg.Identify == nil || e.mode() != modeSkip {
		return
	}
	n, ok := e.s.cfg.Store.Node(e.uuid)
	if ok && n.AwaitsIdentity() && e.s.settings.Load().Policy.Off(n, "power") == "" {
		e.s.cfg.Identify(e.uuid, node.LearnMachine)
	}
}
