// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rmcp

import (
	"bytes"
	"crypto/hmac"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"ferrite/bmc"
)

// phase is where a handshake stands: which answer is awaited.
type phase uint8

// Phases of a handshake, by the answer that is awaited.
const (
	PhaseOpen phase = iota + 1 // Open Session Response
	PhaseRAKP2
	PhaseRAKP4
)

// Handshake opens one session (IPMI v2.0, section 13.15 and on). It lives until the session is open or the handshake fails.
type Handshake struct {
	Phase       phase
	Suite       *Suite
	Login       Login
	Own         uint32 // console session id
	BMC         uint32
	laterBMC    uint32 // the id in the last answer to a copy of Open Session, 0 = none
	Undisturbed bool   // the previous message was answered at the first try: the network is good
	Tag         byte   // of the message that awaits its answer
	Tagged      bool   // the BMC repeats the tag, so its answers to copies can be told apart
	asked       byte   // privilege level in the Open Session Request, 0 = the highest
	hashed      byte   // role byte that the BMC makes its codes and keys with
	Console     [16]byte
	remote      [16]byte
	guid        [16]byte
	sik         macKey
	Packet      [96]byte // the message that awaits its answer, for retransmission
	Size        int
}

// Outcomes of a handshake message.
var (
	ErrIgnore     = errors.New("not the awaited message")                                 // drop it, keep waiting
	ErrSuite      = errors.New("cipher suite refused")                                    // try the next suite
	ErrNoSlot     = bmc.ErrNoSlot                                                         // back off
	ErrRestart    = errors.New("the BMC forgot the handshake")                            // begin again
	ErrLogin      = bmc.ErrLogin                                                          // stop
	errPassword   = fmt.Errorf("%w: ipmi_password is wrong (RAKP 2 check)", ErrLogin)     //
	errKg         = fmt.Errorf("%w: ipmi_hex_kg_key is wrong (RAKP 4 check)", ErrLogin)   //
	errSuiteLogin = fmt.Errorf("%w: %w", ErrLogin, ErrSuite)                              // try the next suite, if there is one, else stop
	errShort      = errors.New("the BMC answered a handshake message with too few bytes") //
)

// freeASlot is the advice for a full session table: BMCs have four slots at least, and we take one.
const freeASlot = "; end sessions that others hold (ipmitool session info all lists them), or wait until the BMC drops unused ones, after a minute"

// statuses are the RMCP+ status codes that a BMC refuses with (IPMI v2.0, table 13-15), and their handling after RAKP 1 or 3.
var statuses = map[byte]struct {
	text string
	err  error
	hint string // of the cause, when a login is refused
}{
	0x01: {"insufficient resources to create a session" + freeASlot, ErrNoSlot, ""},
	0x02: {"invalid session id", ErrRestart, ""},
	0x03: {"invalid payload type", ErrRestart, ""},
	0x04: {"invalid authentication algorithm", ErrSuite, ""},
	0x05: {"invalid integrity algorithm", ErrSuite, ""},
	0x06: {"no matching authentication payload", ErrSuite, ""},
	0x07: {"no matching integrity payload", ErrSuite, ""},
	0x08: {"inactive session id", ErrRestart, ""},
	0x09: {"invalid role", ErrLogin, ": the user is disabled, or may not use IPMI over LAN"},
	0x0a: {"unauthorized role or privilege level", ErrLogin, ": ipmi_priv_level is more than this user has"},
	0x0b: {"insufficient resources to create a session at this privilege level" + freeASlot, ErrNoSlot, ""},
	0x0c: {"invalid user name length", ErrLogin, ""},
	0x0d: {"unauthorized name", ErrLogin, ": ipmi_username is unknown to the BMC, or locked"},
	0x0e: {"unauthorized GUID", ErrLogin, ""},
	0x0f: {"invalid integrity check value", ErrLogin, ": the user is locked"},
	0x10: {"invalid confidentiality algorithm", ErrSuite, ""},
	0x11: {"no cipher suite matches", ErrSuite, ""},
	0x12: {"illegal or unrecognized parameter", ErrLogin, ": ipmi_username is missing, or unknown to the BMC"},
}

// statusError converts a refusal. Open Session names no user yet, so any refusal there is about the cipher suite: BMCs return 0x09,
// 0x0a or 0x12 for a disabled suite. A BMC may count any refusal of RAKP 1 or 3 as a failed login.
func (h *Handshake) statusError(code byte) error {
	s, known := statuses[code]
	if !known {
		s.text, s.err = "which no standard knows", ErrLogin
	}
	open, err := h.Phase == PhaseOpen, s.err
	switch {
	case open && (errors.Is(err, ErrLogin) || code == 0x03):
		err = ErrSuite
	case !open && errors.Is(err, ErrSuite):
		err = errSuiteLogin
	}
	if !errors.Is(err, ErrLogin) {
		s.hint = ""
	}
	// pyghmi (commit 5c36f63) logs in again as an operator after these two. Here a second refusal could lock the account.
	mayMeanLevel := !open && (code == 0x09 || code == 0x0d)
	if mayMeanLevel && h.Login.Priv > PrivOperator {
		s.hint += "; if the user is no administrator, set ipmi_priv_level=OPERATOR"
	}
	err = fmt.Errorf("%w: %s answered 0x%02x, %s%s", err, h.Phase, code, s.text, s.hint)
	switch {
	case open:
		return err
	case code == 0x0a && h.Suite.ID == 17:
		return fmt.Errorf("%w; or than cipher suite 17 is allowed for: try ipmi_cipher_suite=3", err)
	case code == 0x0d || code == 0x0f:
		return h.orUnlike(err)
	default:
		return err
	}
}

// messages are what is sent in each phase, and the kind of its answer.
var messages = [...]struct {
	name   string
	answer byte
}{PhaseOpen: {"Open Session", PayloadOpenResponse}, PhaseRAKP2: {"RAKP 1", PayloadRAKP2}, PhaseRAKP4: {"RAKP 3", PayloadRAKP4}}

// String names the message that is sent.
func (p phase) String() string { return messages[p].name }

// role is the privilege byte of RAKP 1: the level, and look the user up by name alone, as ipmitool does. A lookup by
// name and level would refuse an administrator who asks for less.
func (h *Handshake) role() byte { return h.Login.Priv | nameOnly }

const nameOnly = 0x10

// Begin makes the Open Session Request.
func (h *Handshake) Begin(tag byte) {
	h.Phase, h.Tag = PhaseOpen, tag
	if h.asked = 0; h.Login.Quirks&QuirkOpenPriv != 0 {
		h.asked = h.Login.Priv
	}
	p := h.message(h.asked, h.Own)
	for kind, alg := range []byte{h.Suite.Auth, h.Suite.Integrity, h.Suite.Cipher} {
		p = append(p, byte(kind), 0, 0, 8, alg, 0, 0, 0)
	}
	h.Size = Plain(h.Packet[:], PayloadOpenRequest, p)
}

// Retag makes the message a copy with a tag of its own, so that an answer to an earlier one is ignored.
func (h *Handshake) Retag() {
	h.Tag = NextTag(h.Tag)
	h.Packet[HeaderSize] = h.Tag
}

// message begins the next message in its place in Packet. All begin with the tag, one more byte and a session id.
func (h *Handshake) message(second byte, id uint32) []byte {
	return binary.LittleEndian.AppendUint32(append(h.Packet[HeaderSize:HeaderSize], h.Tag, second, 0, 0), id)
}

// grantsSession reports whether an Open Session Response accepts this handshake, and holds the BMC's session id.
func (h *Handshake) grantsSession(p []byte) bool {
	return len(p) >= 12 && p[1] == 0 && OwnID(p) == h.Own
}

// Receive handles a response and builds the next message. done is the finished session. All errors but ErrIgnore end the handshake.
func (h *Handshake) Receive(kind byte, p []byte) (done *Session, err error) {
	switch {
	case kind == PayloadOpenResponse && h.Phase == PhaseRAKP2 && h.grantsSession(p):
		h.laterBMC = binary.LittleEndian.Uint32(p[8:])
		return nil, ErrIgnore
	case kind != messages[h.Phase].answer || !h.ours(p):
		return nil, ErrIgnore
	case p[1] != 0:
		return nil, h.statusError(p[1])
	}
	h.Tag, h.Tagged = NextTag(h.Tag), p[0] != 0
	switch h.Phase {
	case PhaseOpen:
		return nil, h.opened(p)
	case PhaseRAKP2:
		return nil, h.rakp2(p)
	default:
		return h.rakp4(p)
	}
}

// ours reports whether an answer is to the message that was sent last. Some BMCs omit the tag, and in a refusal also the session id
// (OpenBMC). Accepting that is safe: a refusal that has them is not authenticated either.
func (h *Handshake) ours(p []byte) bool {
	if len(p) < 2 || p[0] != h.Tag && p[0] != 0 {
		return false
	}
	return OwnID(p) == h.Own || p[1] != 0 && OwnID(p) == 0
}

// OwnID is the console session id that an answer names, 0 = none.
func OwnID(p []byte) uint32 {
	if len(p) < 8 {
		return 0
	}
	return binary.LittleEndian.Uint32(p[4:])
}

// NextTag is the tag of the next message. 0 is never one: it means that a BMC has left it out.
func NextTag(tag byte) byte { return max(tag+1, 1) }

func (h *Handshake) opened(p []byte) error {
	if len(p) < 36 {
		return errShort
	}
	if h.BMC = binary.LittleEndian.Uint32(p[8:]); h.BMC == 0 { // 0 means "outside a session"
		return errors.New("the BMC opened a session with the invalid id 0")
	}
	for i, alg := range []byte{h.Suite.Auth, h.Suite.Integrity, h.Suite.Cipher} {
		if got := p[12+8*i+4] & 0x3f; got != alg { // never accept another suite than the one asked for
			return fmt.Errorf("%w: asked for algorithms of suite %d, the BMC chose others", ErrSuite, h.Suite.ID)
		}
	}
	h.Phase = PhaseRAKP2
	m := append(h.message(0, h.BMC), h.Console[:]...)
	m = append(m, h.role(), 0, 0, byte(len(h.Login.User)))
	m = append(m, h.Login.User...)
	h.Size = Plain(h.Packet[:], PayloadRAKP1, m)
	return nil
}

func (h *Handshake) rakp2(p []byte) error {
	if len(p) < 40+h.Suite.Size {
		return errShort
	}
	copy(h.remote[:], p[8:24])
	copy(h.guid[:], p[24:40])
	var key macKey
	switch code := p[40 : 40+h.Suite.Size]; {
	case h.recognises(code, &key), h.recognisesLater(code, &key):
	case !slices.ContainsFunc(code, func(b byte) bool { return b != 0 }): // seen with firmware that offers suite 17 and cannot do it
		return fmt.Errorf("%w: the code in RAKP 2 is empty: the BMC cannot do suite %d", errSuiteLogin, h.Suite.ID)
	default:
		return errPassword
	}
	kg := key
	if h.Login.KG != "" {
		kg = h.Suite.key([]byte(h.Login.KG))
	}
	role, user := h.hashed, []byte(h.Login.User)
	sik := h.Suite.mac(&kg, h.Console[:], h.remote[:], userHead(role, user), user)
	h.sik = h.Suite.key(sik[:])
	if h.Login.Quirks&QuirkPadUser != 0 { // FreeIPMI's intel20: this code alone is made with the name as it is, and without the bit
		role, user = role&^nameOnly, bytes.TrimRight(user, "\x00")
	}
	code := h.Suite.mac(&key, h.remote[:], le32(h.Own), userHead(role, user), user)
	h.Phase = PhaseRAKP4
	h.Size = Plain(h.Packet[:], PayloadRAKP3, append(h.message(0, h.BMC), code[:h.Suite.Size]...))
	return nil
}

// recognises reports whether the code of RAKP 2 was made with our password, and finds out how: some BMCs take the role byte from
// the Open Session Request, as FreeIPMI lists for boards by Supermicro, Sun, Intel, Quanta and Inventec, and some keep 16 bytes of
// a password. From then on the handshake does as the BMC does, and key is the password that it uses.
func (h *Handshake) recognises(code []byte, key *macKey) bool {
	whole, user := h.Login.Password, []byte(h.Login.User)
	for _, password := range []string{whole, whole[:min(16, len(whole))]} {
		*key = h.Suite.key([]byte(password))
		for _, role := range []byte{h.role(), h.role()&^0xf | h.asked, h.asked} {
			want := h.Suite.mac(key, le32(h.Own), le32(h.BMC), h.Console[:], h.remote[:], h.guid[:], userHead(role, user), user)
			if hmac.Equal(code, want[:h.Suite.Size]) {
				h.hashed, h.Login.Password = role, password
				return true
			}
		}
	}
	return false
}

// recognisesLater is recognises for the session that a copy of Open Session has opened. pyghmi goes on with that one, whichever
// RAKP 1 names, which would look like a wrong password.
func (h *Handshake) recognisesLater(code []byte, key *macKey) bool {
	if h.laterBMC == 0 {
		return false
	}
	h.BMC = h.laterBMC
	return h.recognises(code, key)
}

// userHead is what precedes the user's name in codes and keys.
func userHead(role byte, user []byte) []byte {
	return []byte{role, byte(len(user))}
}

// orUnlike adds the other possible cause of a refusal: a BMC of unspecified vendor that computes non-standard codes.
func (h *Handshake) orUnlike(err error) error {
	if h.Login.Quirks&(QuirkOpenPriv|QuirkPadUser) != 0 {
		return err
	}
	return fmt.Errorf("%w; or this BMC needs ipmi_quirks or properties/vendor, see Quirks in docs/reference/BMCS.md", err)
}

func (h *Handshake) rakp4(p []byte) (*Session, error) {
	if len(p) < 8+h.Suite.ICV {
		return nil, errShort
	}
	mac := h.Suite.mac(&h.sik, h.Console[:], le32(h.BMC), h.guid[:])
	if !hmac.Equal(mac[:h.Suite.ICV], p[8:8+h.Suite.ICV]) {
		return nil, errKg
	}
	s := newSession(h.Suite, &h.sik, h.Own, h.BMC)
	s.GUID = h.guid
	return s, nil
}
