// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sol

import (
	"fmt"
	"math"
	"time"
)

const (
	openingWait  = 60 * time.Millisecond
	minWait      = 100 * time.Millisecond
	maxBackOff   = time.Second
	nackPause    = 50 * time.Millisecond
	triesPerStep = 4 // the wait doubles after so many tries
	maxDoublings = 3
	testRepeats  = 9  // unanswered repeats that show a silent BMC
	maxGreetings = 32 // unanswered first packets that show a BMC which ignores empty ones
	maxProbe     = 10 // farther numbers could be mistaken for those of the packets before
	// maxRefusals ends the retries of refused input after about ten seconds. Keys that were typed at a machine without power
	// must not reach its next boot.
	maxRefusals = 32
)

type senderPhase uint8

const (
	greeting    senderPhase = iota // the first, empty packet is outstanding
	classifying                    // it is repeated to see whether the BMC answers repeats
	ready
)

// sender delivers input exactly once, with one packet outstanding (rules 1, 2, 3 and 6).
type sender struct {
	*path
	input *Input
	size  int // characters per packet
	phase senderPhase

	seq    byte // of the outstanding packet, or of the last one
	flags  byte
	chars  []byte
	tries  int // 0 = nothing is outstanding
	probed int // how far beyond seq empty packets were sent
	sentAt time.Duration

	due      time.Duration
	fence    time.Duration // no new number before: copies of the last one may be under way
	resume   time.Duration // no new number before: the BMC is full
	refusals int           // packets in a row of which the BMC accepted nothing
	counts   bool          // the BMC fills in the count of accepted characters

	// unheard is the number whose repeats got no answer, until the BMC answers anything later. It may only have paused, and would
	// then type a packet again that follows a probe.
	unheard byte
}

// wait is the time between the first tries (rule 3).
func (s *sender) wait() time.Duration {
	if s.phase != ready {
		return max(openingWait, s.longest*3/2)
	}
	return max(minWait, s.longest*3/2)
}

// tick retransmits the outstanding packet or sends the next one.
func (s *sender) tick(now time.Duration) {
	switch {
	case s.tries == 0:
		s.sendNext(now)
	case now < s.due:
	case s.phase == greeting && s.tries == maxGreetings: // without probes, a wrong guess can stall input but not double it
		s.seq, s.probed = advance(s.seq, s.probed), 0
		s.finish(now)
	case s.phase != classifying || s.tries < testRepeats || s.lossy(now) && s.tries < 2*testRepeats:
		s.transmit(now)
	default:
		s.kind, s.unheard = silentOnRepeats, s.seq
		s.finish(now)
	}
}

func (s *sender) sendNext(now time.Duration) {
	if s.due = max(s.fence, s.resume); now < s.due {
		return
	}
	s.due = never
	if s.chars, s.flags = s.input.peek(s.chars[:0], s.size); len(s.chars) > 0 || s.flags != 0 {
		s.seq, s.resume = advance(s.seq, 1), 0
		s.transmit(now)
	}
}

// probeStep says how far beyond seq this try goes: 0 0 0, then 0 1, 0 1 2 and so on (rule 2).
func (s *sender) probeStep() int {
	k := s.tries - 3
	if k < 0 || s.kind != silentOnRepeats && s.phase != greeting {
		return 0
	}
	for width := 2; k >= width; width = min(width+1, maxProbe+1) {
		k -= width
	}
	return k
}

func (s *sender) transmit(now time.Duration) {
	if step := s.probeStep(); step > 0 {
		s.probed = max(s.probed, step)
		s.link.SendPayload(Header{advance(s.seq, step)}, nil)
	} else if s.unheard == 0 || s.probed == 0 {
		s.link.SendPayload(Header{s.seq, 0, 0, s.flags}, s.chars)
	}
	if s.tries == 0 {
		s.sentAt = now
	}
	wait := s.wait()
	if s.phase != classifying {
		wait = max(wait, min(wait<<min(s.tries/triesPerStep, maxDoublings), maxBackOff))
	}
	s.tries++
	s.due = now + wait
}

// knock repeats the last number without characters, to see how the BMC answers.
func (s *sender) knock() { s.link.SendPayload(Header{s.seq}, nil) }

// acknowledged handles an acknowledgement. If it rides on a repeated packet of the BMC it is no new answer.
func (s *sender) acknowledged(now time.Duration, seq byte, count int, nack, repeated bool) {
	if seq == s.unheard && !repeated {
		s.kind = answersRepeats
	}
	step := distance(s.seq, seq)
	switch {
	case step > s.probed:
	case s.tries > 0 && s.phase != classifying:
		s.settle(now, step, count, nack)
	case repeated:
	case s.phase == classifying:
		s.kind = answersRepeats
		s.finish(now)
	case s.resume == 0:
		// A second answer corrects a verdict that came from loss or delay. Probes would make this BMC type a packet twice.
		s.kind = answersRepeats
	case !nack:
		s.resume = 0
		s.sendNext(now)
	}
}

// settle ends the outstanding packet. The answer to a probe, step numbers later, proves that it arrived.
func (s *sender) settle(now time.Duration, step, count int, nack bool) {
	s.unheard = 0
	if s.tries > 1 {
		s.sawLoss(now)
	}
	switch {
	case s.flags != 0:
		s.input.discard(1)
	case len(s.chars) == 0:
	case step > 0:
		s.input.discard(len(s.chars))
	default:
		s.accepted(now, count, nack)
	}
	s.seq, s.probed = advance(s.seq, step), s.probed-step
	s.chars, s.flags = s.chars[:0], 0
	switch {
	case s.probed > 0:
		// The BMC may have taken later probes too, and would drop characters under their numbers. Use those numbers up.
		s.seq, s.probed, s.tries, s.sentAt = advance(s.seq, 1), s.probed-1, 1, now
		s.transmit(now)
	case s.phase == greeting:
		s.endTries(now)
		s.phase = classifying
		s.transmit(now)
	default:
		s.finish(now)
	}
}

// accepted removes what the BMC took from the queue; the rest goes out under the next number (rule 6).
func (s *sender) accepted(now time.Duration, count int, nack bool) {
	if s.counts = s.counts || count > 0; !s.counts && !nack {
		count = len(s.chars)
	}
	s.input.discard(min(count, len(s.chars)))
	if s.refusals++; count > 0 {
		s.refusals = 0
	}
	if nack || count == 0 {
		s.resume = now + nackPause<<min(s.refusals/triesPerStep, maxDoublings)
	}
	if s.refusals == maxRefusals {
		s.refusals = 0
		s.gap(fmt.Sprintf("the BMC accepts no input and %d typed characters were dropped", s.input.discard(math.MaxInt)))
	}
}

func (s *sender) endTries(now time.Duration) {
	if s.tries == 1 {
		s.measure(now - s.sentAt)
	} else {
		s.fence = now + s.wait()/2
	}
	s.tries = 0
}

func (s *sender) finish(now time.Duration) {
	s.phase = ready
	s.endTries(now)
	s.sendNext(now)
}
