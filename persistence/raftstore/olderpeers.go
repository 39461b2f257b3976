// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"net"

	"ferrite/persistence/clusterversion"
	"ferrite/persistence/fact"
)

// noteVersion remembers which version a peer knows, and its connection if that is not the newest.
func (p *port) noteVersion(c net.Conn, theirs hello) {
	p.s.Versions.noteKnown(theirs.Name, theirs.knows())
	if theirs.knows() < clusterversion.Newest {
		p.older.Store(c, theirs)
	}
}

// noteKnown remembers which version a peer knows, if it is on the list of conductors.
func (vs *Versions) noteKnown(name string, known clusterversion.Version) {
	if _, listed := vs.s.Get(fact.Conductors.KeyOf(name)); listed {
		vs.shookAs.Store(name, known)
	}
}

// knownBy returns the newest version that both this member and the peer of a connection know.
func (p *port) knownBy(c net.Conn) clusterversion.Version {
	if theirs, older := p.older.Load(c); older {
		return theirs.(hello).knows()
	}
	return clusterversion.Newest
}

// dropOlder closes the connections of peers that the cluster version has left behind. Such a peer must not vote or lead.
func (p *port) dropOlder() {
	for c, value := range p.older.Range {
		theirs := value.(hello)
		if theirs.knows() < max(p.s.ClusterVersion(), clusterversion.Floor) {
			p.older.Delete(c)
			_ = c.(net.Conn).Close()
		}
	}
}
