// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rmcp

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha1" // cipher suite 3 is what most BMCs speak
	"crypto/sha256"
	"crypto/subtle"
	"encoding/binary"
	"hash"
)

// Suite is a cipher suite: its number and the algorithms behind it (IPMI v2.0, table 22-20).
type Suite struct {
	ID                      byte
	Auth, Integrity, Cipher byte
	New                     func() hash.Hash
	Size                    int // of the hash
	ICV                     int // of AuthCode and of the integrity check in RAKP 4
}

// Suites are those we speak: both authenticate and encrypt. 0, 1 and 2 do not and are always refused.
var Suites = map[byte]*Suite{
	3:  {ID: 3, Auth: 1, Integrity: 1, Cipher: 1, New: sha1.New, Size: sha1.Size, ICV: 12},
	17: {ID: 17, Auth: 3, Integrity: 4, Cipher: 1, New: sha256.New, Size: sha256.Size, ICV: 16},
}

// Session is an open RMCP+ session. Its ciphers are made once, so that a packet costs no allocation.
type Session struct {
	suite *Suite
	BMC   uint32   // the BMC's session id: what we send
	Own   uint32   // ours: what the BMC sends
	out   uint32   // session sequence of the last packet sent
	in    uint32   // highest sequence received
	seen  uint64   // bit k: in-k was received
	RqSeq byte     // of the command that is outstanding or was last
	Priv  byte     // privilege level that is set
	Most  byte     // privilege level that it may be raised to: the login's own, or the BMC's lower limit
	GUID  [16]byte // as the BMC has sent it at the login
	block cipher.Block
	key   macKey // of the AuthCodes
}

// NewSession derives the keys from the session integrity key (IPMI v2.0, section 13.32).
func NewSession(s *Suite, sik []byte, own, bmc uint32) *Session {
	key := s.key(sik)
	return newSession(s, &key, own, bmc)
}

// newSession is NewSession for a key that is already prepared.
func newSession(s *Suite, sik *macKey, own, bmc uint32) *Session {
	k1, k2 := constant(s, sik, 1), constant(s, sik, 2)
	block, err := aes.NewCipher(k2[:16])
	if err != nil {
		panic(err) // 16 bytes are a valid key
	}
	return &Session{suite: s, BMC: bmc, Own: own, block: block, key: s.key(k1[:])}
}

// constant is the key that is derived from the constant c.
func constant(s *Suite, sik *macKey, c byte) digest {
	var b [20]byte
	for i := range b {
		b[i] = c
	}
	return s.mac(sik, b[:])
}

// Seal writes a command as an encrypted and authenticated packet and returns its length. Every call takes a new session
// sequence number; iv must be fresh random bytes.
func (s *Session) Seal(b []byte, netfn, cmd byte, data, iv []byte) int {
	return s.Protect(b, PutMessage(b[HeaderSize+aes.BlockSize:], netfn, cmd, s.RqSeq, data), iv)
}

// Protect encrypts and signs the message of n bytes that is in b after header and IV.
func (s *Session) Protect(b []byte, n int, iv []byte) int { return s.protect(b, PayloadIPMI, n, iv) }

// SealSOL is Seal for a Serial over LAN payload.
func (s *Session) SealSOL(b, header, chars, iv []byte) int {
	body := b[HeaderSize+aes.BlockSize:]
	n := copy(body, header)
	return s.protect(b, PayloadSOL, n+copy(body[n:], chars), iv)
}

func (s *Session) protect(b []byte, kind byte, n int, iv []byte) int {
	const start = HeaderSize + aes.BlockSize
	pad := (aes.BlockSize - (n+1)%aes.BlockSize) % aes.BlockSize
	for i := range pad {
		b[start+n+i] = byte(i + 1)
	}
	b[start+n+pad] = byte(pad)
	n += pad + 1
	prev := b[HeaderSize:start]
	copy(prev, iv[:aes.BlockSize])
	for off := start; off < start+n; off += aes.BlockSize {
		x := b[off : off+aes.BlockSize]
		subtle.XORBytes(x, x, prev)
		s.block.Encrypt(x, x)
		prev = x
	}
	return s.Frame(b, kind|FlagEncrypted|FlagAuthentic, aes.BlockSize+n)
}

// Frame puts the header before a payload of n bytes, whatever it is, and the AuthCode behind it.
func (s *Session) Frame(b []byte, kind byte, n int) int {
	if s.out++; s.out == 0 {
		s.out = 1 // 0 means "outside a session"
	}
	putHeader(b, kind, s.BMC, s.out, n)
	return s.sign(b, HeaderSize+n)
}

// sign adds integrity pad, trailer and AuthCode to a packet of length end.
func (s *Session) sign(b []byte, end int) int {
	pad := (4 - (end-rmcpSize+2)%4) % 4
	for range pad {
		b[end] = 0xff
		end++
	}
	b[end], b[end+1] = byte(pad), 0x07
	end += 2
	code := s.suite.mac(&s.key, b[rmcpSize:end])
	return end + copy(b[end:], code[:s.suite.ICV])
}

// Open checks a packet of this session, decrypts its payload in place and returns the message. Nothing is trusted before the
// AuthCode is verified.
func (s *Session) Open(b []byte, h Header) ([]byte, Reason) {
	return s.OpenPayload(b, h, PayloadIPMI)
}

// OpenPayload is Open for a payload of the given type.
func (s *Session) OpenPayload(b []byte, h Header, kind byte) ([]byte, Reason) {
	if h.Kind != kind {
		return nil, DropType
	}
	if !h.Encrypted || !h.Authentic {
		return nil, DropPlain
	}
	end := HeaderSize + len(h.Payload)
	tail := b[end:] // pad, pad length, next header, AuthCode
	if len(tail) < 2+s.suite.ICV {
		return nil, DropShort
	}
	pad := (4 - (end-rmcpSize+2)%4) % 4
	if len(tail) < pad+2+s.suite.ICV || int(tail[pad]) != pad || tail[pad+1] != 0x07 {
		return nil, DropShort
	}
	end += pad + 2
	code := s.suite.mac(&s.key, b[rmcpSize:end])
	if subtle.ConstantTimeCompare(code[:s.suite.ICV], b[end:end+s.suite.ICV]) != 1 {
		return nil, DropAuth
	}
	if !s.fresh(h.Seq) {
		return nil, DropReplay
	}
	return s.decrypt(h.Payload)
}

// decrypt undoes AES-CBC and takes the confidentiality padding off. The padding bytes are not checked: the AuthCode has proved that
// the BMC sent them, and some BMCs count from 0.
func (s *Session) decrypt(p []byte) ([]byte, Reason) {
	if len(p) < 2*aes.BlockSize || len(p)%aes.BlockSize != 0 {
		return nil, DropCipher
	}
	text := p[aes.BlockSize:]
	for off := len(text); off > 0; off -= aes.BlockSize { // from the end, so that the block before is still encrypted
		x := p[off : off+aes.BlockSize]
		s.block.Decrypt(x, x)
		subtle.XORBytes(x, x, p[off-aes.BlockSize:off])
	}
	pad := int(text[len(text)-1])
	if pad > aes.BlockSize || pad >= len(text) { // OpenBMC pads a message that fills its blocks with a whole one
		return nil, DropCipher
	}
	return text[:len(text)-1-pad], Accepted
}

// fresh moves the replay window: a sequence number is taken once and none older than 64.
func (s *Session) fresh(seq uint32) bool {
	if seq == 0 {
		return false
	}
	ahead := int32(seq - s.in) // serial number arithmetic (RFC 1982)
	switch {
	case ahead > 0:
		if ahead >= 64 {
			s.seen = 0
		} else {
			s.seen <<= uint(ahead)
		}
		s.in, s.seen = seq, s.seen|1
		return true
	case ahead <= -64 || s.seen&(1<<uint(-ahead)) != 0:
		return false
	default:
		s.seen |= 1 << uint(-ahead)
		return true
	}
}

// le32 is v in wire order. It is inlined, so the bytes stay on the caller's stack.
func le32(v uint32) []byte {
	var b [4]byte
	binary.LittleEndian.PutUint32(b[:], v)
	return b[:]
}
