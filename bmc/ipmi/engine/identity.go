// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"ferrite/bmc"
	"ferrite/node"
)

// A login delivers the BMC's GUID, under the code of RAKP 2. No other BMC can answer within that session, so a comparison costs no
// packet (I2).

// GUIDOf reads a GUID in the order of SMBIOS, in which most BMCs send it. A placeholder gives none.
func GUIDOf(sent [16]byte) node.GUID { return node.GUID(sent).Swapped().OrNone() }

// Only returns a new call like c, for the BMC with a GUID; zero = for any. c itself must not have been run.
func (c *Call) Only(guid node.GUID) *Call {
	again := c.repeat()
	again.For = guid
	return again
}

// meantForAnother reports whether the running call must not be sent in the record's session.
func (r *record) meantForAnother() bool {
	if r.cur == nil || r.has(flagClosing) {
		return false
	}
	return node.Identity{GUID: r.cur.For}.Conflicts(node.Identity{GUID: r.guid})
}

// reportIdentity hands the session's GUID to those who wait for its reading.
func reportIdentity(r *record) {
	for w := r.asking; w != nil; w = w.next {
		shown := node.Identity{GUID: r.guid}
		if w.via.Bridged() {
			shown = node.Identity{Controller: r.guid}
		}
		if sink, ok := w.sink.(bmc.IdentitySink); ok {
			sink.IdentityPolled(shown)
		}
	}
}
