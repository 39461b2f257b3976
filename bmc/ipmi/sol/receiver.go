// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sol

import (
	"hash/crc32"
	"time"
)

const (
	maxAcks      = 4
	maxReminders = 5
	firstRemind  = 300 * time.Millisecond
	giveUpTime   = 700 * time.Millisecond // no BMC is known to give a packet up sooner
	// maxOvertaken is how late an overtaken copy can be. After a longer silence a number that seems to lie behind is ahead.
	maxOvertaken = 5 * time.Second
	minResent    = 16 // shorter packets equal their predecessor by chance
)

// receiver shows each character once and acknowledges it (rules 4, 5 and 7).
type receiver struct {
	*path
	seq       byte // of the newest packet, 0 = none yet
	length    int  // of its first copy
	sum       uint32
	copies    int
	firstAt   time.Duration
	reminders int
	due       time.Duration
}

// receive handles a numbered packet and reports whether it was new.
func (r *receiver) receive(now time.Duration, seq, flags byte, chars []byte) bool {
	switch {
	case seq == r.seq:
		r.copies++
		r.sawLoss(now)
		r.acknowledge(now, seq, min(r.length, len(chars)), r.copies)
		return false
	case r.seq != 0 && distance(r.seq, seq) > numbers/2 && now-r.firstAt < maxOvertaken:
		r.acknowledge(now, seq, len(chars), 1)
		return false
	}
	r.acknowledge(now, seq, len(chars), 1)
	if reason := r.doubt(now, seq, flags, chars); reason != "" {
		r.gap(reason)
	}
	*r = receiver{path: r.path, seq: seq, length: len(chars), sum: crc32.ChecksumIEEE(chars), copies: 1, firstAt: now, due: never}
	if r.lossy(now) && r.kind != silentOnRepeats {
		r.due = now + firstRemind
	}
	if len(chars) > 0 {
		r.link.Output(chars)
	}
	return true
}

// doubt says why the screen may be wrong before a new packet; "" = there is no sign of that.
func (r *receiver) doubt(now time.Duration, seq, flags byte, chars []byte) string {
	switch {
	case flags&flagOverrun != 0:
		return "the BMC's buffer overflowed"
	case r.seq == 0:
		return ""
	case seq != advance(r.seq, 1):
		return "packets from the BMC were lost"
	case r.copies > 2 && now-r.firstAt > giveUpTime:
		return "the BMC may have given up on a packet"
	case r.kind != answersRepeats && r.lossy(now) && r.length >= minResent && len(chars) >= r.length && crc32.ChecksumIEEE(chars[:r.length]) == r.sum:
		return "the BMC may have sent a packet twice"
	default:
		return ""
	}
}

func (r *receiver) acknowledge(now time.Duration, seq byte, count, times int) {
	if r.kind != answersRepeats && r.lossy(now) { // a silent BMC gives up within a second, so the first copy may be the only chance
		times = maxAcks
	}
	for range min(times, maxAcks) {
		r.link.SendPayload(Header{0, seq, byte(min(count, maxChars))}, nil)
	}
}

// tick repeats the last acknowledgement on a lossy path: a BMC that never gets one throws its output away.
func (r *receiver) tick(now time.Duration) {
	if now < r.due {
		return
	}
	r.acknowledge(now, r.seq, r.length, 1)
	r.due = never
	if r.reminders++; r.reminders < maxReminders {
		r.due = now + firstRemind<<r.reminders
	}
}
