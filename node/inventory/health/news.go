// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import "slices"

// Position is how far the event logs of a machine have been read. It names entries by their content, so that it needs no clock and
// survives a clearing. Release 0.4.0 knows only the first five fields, and drops the others.
type Position struct {
	Known  bool   `json:",omitzero"` // false = the log has never been read, so all its entries are history
	Path   string `json:",omitzero"` // where the log is
	Stamp  string `json:",omitzero"` // changes with the log, and costs one request; "" = the BMC has none
	Newest string `json:",omitzero"` // the newest entry; "" = the log was empty
	Count  int    `json:",omitzero"` // of the entries

	Query  string     `json:",omitzero"` // of the request for the stamp
	Seen   *EntrySet  `json:",omitzero"` // the entries that concern health; nil = only Newest is known
	Boards []Position `json:",omitzero"` // the logs of the machine's further systems, at most MaxBoards
	System string     `json:",omitzero"` // in Boards: where the system is. It may have no log.
	Listed bool       `json:",omitzero"` // Boards is complete

	// Inferred says that Seen also covers the entries to which the BMC gave no severity. Release 0.5.0 drops it.
	Inferred bool `json:",omitzero"`

	// Thorough asks a driver to search for the logs again and to trust no stamp, because an entry may have changed in place.
	Thorough bool `json:"-"`
}

// MaxBoards bounds the further systems of one machine.
const MaxBoards = 4

// sameLogs reports whether two positions follow the same logs in the same way. If not, a new owner would miss entries, so the later one
// must be stored.
func (p Position) sameLogs(q Position) bool {
	alike := p.Known == q.Known && (p.Seen == nil) == (q.Seen == nil) && p.Inferred == q.Inferred
	return alike && p.Path == q.Path && slices.EqualFunc(p.Boards, q.Boards, Position.sameLogs)
}

// Entry is an entry of an event log that concerns the health of a part.
type Entry struct {
	Fault
	Over bool // it reports the end of a fault
	// Lasting says that only the log shows such a fault, as with a memory error. Any other entry is a reason to read the parts, and
	// becomes a problem only if they lack its Witness.
	Lasting bool
}

// News is what the event logs have gained since a position.
type News struct {
	Position Position
	Entries  []Entry // oldest first
	Cleared  bool    // the main log was emptied meanwhile
	Full     bool    // it takes no more entries
	Absent   bool    // the BMC has no log for the machine's main system
	Troubled bool    // a status that the power sync does not see, such as that of a further system, reports a fault
	Gaps     []Gap   // the logs that could not be read; their positions are unchanged
}

// Alarming reports whether the news are a reason to read the machine's parts.
func (n *News) Alarming() bool {
	return n.Troubled || slices.ContainsFunc(n.Entries, func(e Entry) bool { return !e.Over })
}

// After returns the entries that follow the one at a position, in a log that keeps the order of their arrival. all are oldest first,
// and name returns what Position.Newest holds.
func After[E any](all []E, from Position, name func(E) string) (fresh []E, cleared bool) {
	if !from.Known {
		return nil, false
	}
	for i := len(all) - 1; i >= 0; i-- {
		if name(all[i]) == from.Newest {
			return all[i+1:], false
		}
	}
	return all, len(all) < from.Count // a log that has only overwritten its oldest entries has not shrunk
}
