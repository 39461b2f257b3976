// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sol

import (
	"math"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
)

// A payload is a sequence number, an acknowledged number, a count of accepted characters, flags and characters
// (IPMI v2.0, section 15.9).
const (
	headerSize = 4
	maxChars   = 255
	numbers    = 15 // sequence numbers run from 1 to 15; 0 marks a bare acknowledgement

	flagNACK    = 0x40
	flagBreak   = 0x10 // to the BMC
	flagEnding  = 0x10 // from the BMC
	flagOverrun = 0x08 // from the BMC
)

// never is the time of a timer that is not armed.
const never = time.Duration(math.MaxInt64)

// Header is the start of a payload.
type Header [headerSize]byte

// Link connects a Conn to its session and its user.
type Link interface {
	bmc.LineSink
	SendPayload(h Header, chars []byte)
	// SendCommand sends an IPMI request. A retransmission keeps its request sequence number.
	SendCommand(r rmcp.Request, retransmit bool)
	// Busy reports whether the BMC is working on a command of another session.
	Busy() bool
}

// bmcKind is how a BMC treats a repeated packet (rule 1); 0 = not known yet.
type bmcKind uint8

const (
	answersRepeats bmcKind = iota + 1
	silentOnRepeats
)

// path is what both directions have learned about the BMC and the network.
type path struct {
	link       Link
	longest    time.Duration // round trip
	lossyUntil time.Duration
	kind       bmcKind
}

const (
	maxRoundTrip = 2 * time.Second // a longer one was a pause of the process, and must not slow the line permanently
	lossMemory   = time.Minute
)

func (p *path) measure(roundTrip time.Duration) {
	p.longest = max(p.longest, min(roundTrip, maxRoundTrip))
}

func (p *path) sawLoss(now time.Duration) { p.lossyUntil = now + lossMemory }

func (p *path) lossy(now time.Duration) bool { return now < p.lossyUntil }

func (p *path) gap(reason string) { p.link.Event(bmc.LineEvent{Kind: bmc.LineGap, Reason: reason}) }

// charsOf returns the characters of a payload. An acknowledgement can count maxChars, and a BMC sends the rest again. pyghmi fills
// its packets with one more, and ignores the count.
func charsOf(payload []byte) []byte {
	chars := payload[headerSize:]
	if len(chars) > maxChars+1 {
		return chars[:maxChars]
	}
	return chars
}

// advance returns the sequence number that comes steps after seq.
func advance(seq byte, steps int) byte { return byte((int(seq)-1+steps)%numbers + 1) }

// distance counts the steps from one sequence number to another.
func distance(from, to byte) int { return (int(to) - int(from) + numbers) % numbers }
