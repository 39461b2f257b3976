// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"fmt"
	"net/netip"
	"time"

	"ferrite/bmc/ipmi/rmcp"
)

// Senders of rejected packets are remembered until their BMC responds or an error reports them, at most droppedMost at once:
// packets with forged senders must not fill the memory. A full list is cleared after droppedTime.
const (
	droppedMost = 1024
	droppedTime = time.Minute
)

// droppedPackets distinguishes a silent BMC from one that sends invalid packets.
type droppedPackets struct {
	by    map[netip.AddrPort]droppedFrom
	since int64 // shard time of the oldest entry
}

type droppedFrom struct {
	packets int
	last    rmcp.Reason
	strays  int // packets of this BMC's session that came from elsewhere
}

// note counts a rejected packet.
func (s *droppedPackets) note(from netip.AddrPort, why rmcp.Reason, now int64) {
	s.count(from, now, func(e *droppedFrom) { e.packets, e.last = e.packets+1, why })
}

// stray counts a packet with a BMC's session id but another source address, as happens behind NAT.
func (s *droppedPackets) stray(of netip.AddrPort, now int64) {
	s.count(of, now, func(e *droppedFrom) { e.strays++ })
}

func (s *droppedPackets) count(from netip.AddrPort, now int64, add func(*droppedFrom)) {
	e, known := s.by[from]
	if !known && len(s.by) >= droppedMost {
		if now-s.since < int64(droppedTime) {
			return
		}
		clear(s.by)
	}
	if len(s.by) == 0 {
		s.since = now
		if s.by == nil {
			s.by = map[netip.AddrPort]droppedFrom{}
		}
	}
	add(&e)
	s.by[from] = e
}

// clear forgets a BMC that has answered.
func (s *droppedPackets) clear(from netip.AddrPort) {
	if len(s.by) > 0 {
		delete(s.by, from)
	}
}

// take returns the text to add to a BMC's error, "" = no drops, and resets the counts.
func (s *droppedPackets) take(from netip.AddrPort) string {
	e, ok := s.by[from]
	if !ok {
		return ""
	}
	delete(s.by, from)
	if e.packets == 0 {
		return fmt.Sprintf("; packets of its session came from another address or port and were not believed (%d)", e.strays)
	}
	if e.packets == 1 {
		return "; 1 packet from there was not believed: " + e.last.Told()
	}
	return fmt.Sprintf("; %d packets from there were not believed, the last one because %s", e.packets, e.last.Told())
}
