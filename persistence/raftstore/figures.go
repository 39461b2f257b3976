// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"strconv"

	"github.com/hashicorp/raft"
)

// LogFigures are a member's local raft statistics.
type LogFigures struct {
	Term     uint64
	Voters   int    // in the newest configuration
	Members  int    // voters and non-voters
	Unheld   uint64 // entries in this member's log that its replica does not hold yet
	Bytes    uint64 // of the entries applied since the start
	Leads    bool
	HasVoter bool // this member is a voter

	NewFormats bool
	Inline     int // records whose large parts have yet to be moved
}

// LogFigures returns the local raft statistics.
func (s *Store) LogFigures() LogFigures {
	f := LogFigures{Leads: s.leading(), Bytes: s.entryBytes.Load(), NewFormats: s.NewFormats(), Inline: s.CountInline()}
	f.Term, _ = strconv.ParseUint(s.raft.Stats()["term"], 10, 64) // raft's own number: it parses
	servers := s.raft.GetConfiguration().Configuration().Servers
	f.Members = len(servers)
	for _, m := range servers {
		if m.Suffrage == raft.Voter {
			f.Voters++
			f.HasVoter = f.HasVoter || m.ID == s.id
		}
	}
	if last, applied := s.raft.LastIndex(), s.raft.AppliedIndex(); last > applied {
		f.Unheld = last - applied
	}
	return f
}
