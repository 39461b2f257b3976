// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rmcp

import "encoding/binary"

// Sizes of an RMCP+ packet (IPMI v2.0, section 13.6): RMCP header, session header, and the limit of a whole packet.
const (
	rmcpSize   = 4
	HeaderSize = rmcpSize + 12
	MaxPacket  = 1024
)

// Payload types (IPMI v2.0, table 13-16).
const (
	PayloadIPMI         = 0x00
	PayloadSOL          = 0x01
	PayloadOpenRequest  = 0x10
	PayloadOpenResponse = 0x11
	PayloadRAKP1        = 0x12
	PayloadRAKP2        = 0x13
	PayloadRAKP3        = 0x14
	PayloadRAKP4        = 0x15
)

// Header fields: addresses and payload flags.
const (
	authRMCPPlus   = 0x06
	FlagEncrypted  = 0x80
	FlagAuthentic  = 0x40
	ConsoleAddress = 0x81
	BMCAddress     = 0x20
)

// Network functions and commands that we send (IPMI v2.0, appendix G).
const (
	NetChassis = 0x00
	NetSensor  = 0x04
	NetApp     = 0x06
	NetStorage = 0x0a

	CmdChassisStatus  = 0x01
	CmdChassisControl = 0x02
	CmdSetBootOptions = 0x08
	CmdGetBootOptions = 0x09
	CmdDeviceID       = 0x01
	CmdSetPrivilege   = 0x3b
	CmdCloseSession   = 0x3c
	CmdAuthCaps       = 0x38
)

// Reason says why a received packet was dropped.
type Reason uint8

// Reasons for a drop, in the order in which a packet meets the checks.
const (
	Accepted      Reason = iota
	DropLong             // longer than any IPMI packet
	DropShort            // shorter than its headers or its own length field
	DropRMCP             // not RMCP with class IPMI
	DropVersion          // IPMI v1.5 or another authentication format
	DropType             // an unexpected payload type
	DropSession          // no session of ours has this id
	DropSource           // not from the BMC that the session is with
	DropPlain            // inside a session, but not both encrypted and authenticated
	DropAuth             // AuthCode does not match
	DropReplay           // session sequence number seen before or too old
	DropCipher           // payload is no whole number of blocks, or has more padding than bytes
	DropMessage          // IPMI message too short, or for somebody else; outside a session also: checksum wrong
	DropLate             // no command is outstanding, or another one is
	DropHandshake        // handshake message out of turn or with a foreign tag
	ReasonCount
)

// reasonTexts are the label of each reason in Stats and what an error says of it.
var reasonTexts = [ReasonCount]struct{ label, text string }{
	Accepted:      {"accepted", "it was believed"},
	DropLong:      {"oversized", "it was longer than IPMI packets are"},
	DropShort:     {"short", "it was cut short"},
	DropRMCP:      {"rmcp", "it was no IPMI packet"},
	DropVersion:   {"version", "it was not IPMI v2.0"},
	DropType:      {"type", "nobody asked for its payload type"},
	DropSession:   {"session", "its session is unknown"},
	DropSource:    {"source", "its session is with another BMC"},
	DropPlain:     {"plain", "it was not encrypted and authenticated"},
	DropAuth:      {"auth", "its AuthCode was wrong"},
	DropReplay:    {"replay", "its sequence number was used before"},
	DropCipher:    {"cipher", "its encrypted payload was malformed"},
	DropMessage:   {"message", "its message was malformed"},
	DropLate:      {"late", "it answered another command"},
	DropHandshake: {"handshake", "it belonged to no handshake that is under way"},
}

// String is the reason's label in Stats.
func (r Reason) String() string { return reasonTexts[r].label }

// Told returns the reason's text for errors, where it follows "not believed".
func (r Reason) Told() string { return reasonTexts[r].text }

// Reasons are all keys that Stats.Drops can have.
func Reasons() []string {
	var out []string
	for r := Accepted + 1; r < ReasonCount; r++ {
		out = append(out, r.String())
	}
	return out
}

// Header is a parsed session header with its payload, which points into the packet.
type Header struct {
	Kind      byte // payload type without flags
	Encrypted bool
	Authentic bool
	ID        uint32
	Seq       uint32
	Payload   []byte
}

// Parse splits an untrusted packet and checks every field against its length.
func Parse(b []byte) (h Header, why Reason) {
	if len(b) >= MaxPacket { // the rest was cut off by the socket
		return h, DropLong
	}
	if len(b) < HeaderSize {
		return h, DropShort
	}
	if b[0] != 0x06 || b[3]&0x1f != 0x07 || b[3]&0x80 != 0 {
		return h, DropRMCP
	}
	if b[4] != authRMCPPlus {
		return h, DropVersion
	}
	h.Kind, h.Encrypted, h.Authentic = b[5]&0x3f, b[5]&FlagEncrypted != 0, b[5]&FlagAuthentic != 0
	if h.Kind == 0x02 { // explicit OEM payloads have six more header bytes; none is ours
		return h, DropType
	}
	h.ID = binary.LittleEndian.Uint32(b[6:])
	h.Seq = binary.LittleEndian.Uint32(b[10:])
	n := int(binary.LittleEndian.Uint16(b[14:]))
	if n > len(b)-HeaderSize {
		return h, DropShort
	}
	h.Payload = b[HeaderSize : HeaderSize+n]
	return h, Accepted
}

// Plain writes a packet outside a session (handshake) and returns its length.
func Plain(b []byte, kind byte, payload []byte) int {
	putHeader(b, kind, 0, 0, len(payload))
	return HeaderSize + copy(b[HeaderSize:], payload)
}

func putHeader(b []byte, kind byte, id, seq uint32, n int) {
	b[0], b[1], b[2], b[3] = 0x06, 0x00, 0xff, 0x07
	b[4], b[5] = authRMCPPlus, kind
	binary.LittleEndian.PutUint32(b[6:], id)
	binary.LittleEndian.PutUint32(b[10:], seq)
	binary.LittleEndian.PutUint16(b[14:], uint16(n))
}

// OnLUN addresses a command to a logical unit of the BMC: bits 7:6 of the network function, which has but six bits.
func OnLUN(netfn, lun byte) byte { return netfn | lun<<6 }

// PutMessage writes an IPMI request message and returns its length (IPMI v2.0, section 13.8).
func PutMessage(b []byte, netfn, cmd, rqSeq byte, data []byte) int {
	return putMessage(b, BMCAddress, ConsoleAddress, netfn, cmd, rqSeq, data)
}

func putMessage(b []byte, to, from, netfn, cmd, rqSeq byte, data []byte) int {
	b[0], b[1] = to, netfn<<2|netfn>>6
	b[2] = Checksum(b[:2])
	b[3], b[4], b[5] = from, rqSeq<<2, cmd
	n := 6 + copy(b[6:], data)
	b[n] = Checksum(b[3:n])
	return n + 1
}

// Request is one IPMI request.
type Request struct {
	NetFn, Cmd byte
	Data       []byte
}

// Reply is an IPMI response message; data points into the packet.
type Reply struct {
	NetFn, Cmd, RqSeq, Code byte
	Data                    []byte
}

// ParseReply takes a response message apart. Inside a session its AuthCode has proved more than checksums can, and some BMCs have these wrong.
func ParseReply(b []byte, proved bool) (r Reply, ok bool) {
	if len(b) < 8 || !proved && (Checksum(b[:3]) != 0 || Checksum(b[3:]) != 0) || b[0] != ConsoleAddress || b[3] != BMCAddress {
		return r, false
	}
	return replyOf(b), true
}

func replyOf(b []byte) Reply {
	return Reply{NetFn: b[1] >> 2, RqSeq: b[4] >> 2, Cmd: b[5], Code: b[6], Data: b[7 : len(b)-1]}
}

// Checksum is the two's complement checksum: it makes the sum of all bytes 0.
func Checksum(b []byte) byte {
	var s byte
	for _, x := range b {
		s += x
	}
	return -s
}
