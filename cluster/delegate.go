// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"log/slog"
	"strings"
	"time"

	"github.com/hashicorp/memberlist"
)

// events receives membership events. Its methods run under memberlist's lock: they copy what they need and never call back.
type events Membership

// NotifyJoin adds a new member.
func (e *events) NotifyJoin(n *memberlist.Node) { (*Membership)(e).saw(n, true) }

// NotifyUpdate stores a member's new metadata, also after a quick restart.
func (e *events) NotifyUpdate(n *memberlist.Node) { (*Membership)(e).saw(n, true) }

// NotifyLeave forgets a member that left or died.
func (e *events) NotifyLeave(n *memberlist.Node) { (*Membership)(e).saw(n, false) }

// NotifyConflict handles a live member with a name that is known at another address.
func (e *events) NotifyConflict(known, other *memberlist.Node) {
	m := (*Membership)(e)
	if other.Name != m.cfg.Member.Name {
		m.cfg.Logger.Warn("two conductors have one name: each wants one of its own", "name", other.Name, "first", known.Address(), "second", other.Address())
		return
	}
	select {
	case m.taken <- other.Address():
	default:
	}
}

// lines receives memberlist's log lines. Those that suggest a wrong key are reported, once in rejoinEvery; the rest are debug output.
type lines struct {
	log    *slog.Logger
	keys   func() string
	warned time.Time // the log.Logger in front serializes the calls of Write
}

func (l *lines) Write(p []byte) (int, error) {
	text := strings.TrimSpace(string(p))
	wrongKey := strings.Contains(text, "decrypt") || strings.Contains(text, "not encrypted")
	if wrongKey && time.Since(l.warned) >= rejoinEvery {
		l.warned = time.Now()
		l.log.Warn("somebody with another cluster key, or of another cluster, tries to gossip with this conductor: give all the same --cluster-key-file; \"ferrite secrets status\" shows the fingerprint of the one in use", "keys_here", l.keys(), "memberlist", text)
	} else {
		l.log.Debug("gossip", "text", text)
	}
	return len(p), nil
}

// delegate supplies this member's metadata; nothing else is gossiped.
type delegate Membership

// NodeMeta returns the member's encoded metadata.
func (d *delegate) NodeMeta(int) []byte {
	m := (*Membership)(d)
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.meta
}

// NotifyMsg is not used.
func (*delegate) NotifyMsg([]byte) {}

// GetBroadcasts is not used.
func (*delegate) GetBroadcasts(int, int) [][]byte { return nil }
