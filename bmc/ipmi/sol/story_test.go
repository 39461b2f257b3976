// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sol

import (
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
)

var testParams = Params{Session: 0x102, Size: maxChars, Keepalive: 20 * time.Second, Timeout: time.Second}

// stage is a Conn with a clock and a record of all that it does.
type stage struct {
	conn       *Conn
	activation Activation
	input      Input
	now        time.Duration
	busy       bool

	sent, marks   []string
	screen, keyed string
}

func (s *stage) Output(b []byte)       { s.screen += string(b) }
func (s *stage) Event(e bmc.LineEvent) { s.marks = append(s.marks, e.Reason) }
func (s *stage) Busy() bool            { return s.busy }

func (s *stage) SendPayload(h Header, chars []byte) {
	s.sent = append(s.sent, fmt.Sprintf("> %x%x", h, chars))
}

func (s *stage) SendCommand(r rmcp.Request, _ bool) {
	s.sent = append(s.sent, fmt.Sprintf(">> %02x %02x %x", r.NetFn, r.Cmd, r.Data))
}

func (s *stage) open() { s.conn = NewConn(s, &s.input, testParams, s.now) }

// newStage has an open line to a BMC that answers repeats.
func newStage() *stage {
	s := &stage{}
	s.open()
	s.conn.Payload(0, []byte{0, 1, 0, 0})
	s.conn.Payload(0, []byte{0, 1, 0, 0})
	s.sent = nil
	return s
}

func (s *stage) pass(d time.Duration) {
	end := s.now + d
	for s.conn.Tick(s.now); s.conn.Due() <= end; s.conn.Tick(s.now) {
		s.now = s.conn.Due()
	}
	s.now = end
}

func unhex(t *testing.T, text string) []byte {
	b, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	require.NoError(t, err)
	return b
}

func expect(t *testing.T, queue *[]string, want string) {
	require.NotEmpty(t, *queue, "wanted %s", want)
	require.Equal(t, want, (*queue)[0])
	*queue = (*queue)[1:]
}

// play runs one line of a story:
//
//	activate, open   start before the activation, or right after it; otherwise the line is open
//	> hex, < hex     a SOL payload to and from the BMC; "x" in front = it gets lost
//	>> hex, << hex   an IPMI message
//	+ 1s             time passes
//	key, break       input
//	typed, screen    all input that was sent, all output that was shown
//	mark             an event
//	suite, packet    a payload, and how it is sealed
func (s *stage) play(t *testing.T, verb, rest string) {
	text, _ := strconv.Unquote(rest)
	switch verb {
	case "activate":
		s.conn, s.activation.Force = nil, true
		s.SendCommand(s.activation.Request(), false)
	case "open":
		s.open()
	case "x":
		if payload, ours := strings.CutPrefix(rest, ">"); ours {
			s.play(t, ">", payload)
		}
	case ">":
		expect(t, &s.sent, fmt.Sprintf("> %x", unhex(t, rest)))
	case ">>":
		m := unhex(t, rest)
		expect(t, &s.sent, fmt.Sprintf(">> %02x %02x %x", m[1]>>2, m[5], m[6:len(m)-1]))
	case "<":
		require.Empty(t, s.sent)
		s.conn.Payload(s.now, unhex(t, rest))
	case "<<":
		s.message(t, unhex(t, rest))
	case "+":
		d, err := time.ParseDuration(rest)
		require.NoError(t, err)
		s.pass(d)
	case "key":
		s.keyed += text[:s.input.Write([]byte(text))]
	case "break":
		s.input.Break()
	case "typed":
		require.Equal(t, text, s.keyed[:len(s.keyed)-len(s.input.keys)]+string(s.conn.tx.chars))
	case "screen":
		require.Equal(t, text, s.screen)
	case "mark":
		expect(t, &s.marks, text)
	default:
		t.Fatalf("unknown verb %q", verb)
	}
	if s.conn != nil {
		s.pass(0)
	}
}

func (s *stage) message(t *testing.T, m []byte) {
	p, ok := rmcp.ParseReply(m, false)
	require.True(t, ok)
	switch {
	case IsEndNotice(p):
		s.conn.EndNotice(s.now)
	case s.conn != nil:
		require.True(t, s.conn.Reply(s.now, p))
	default:
		done, err := s.activation.Reply(p, testParams.Session)
		require.NoError(t, err)
		if !done {
			s.SendCommand(s.activation.Request(), false)
			return
		}
		require.Equal(t, 28, s.activation.Size)
		s.open()
	}
}

// sealed seals "SUITE payload HEX" with the keys that the story describes.
func sealed(t *testing.T, sessions map[string]*rmcp.Session, line string) []byte {
	var count [256]byte
	for i := range count {
		count[i] = byte(i)
	}
	name, text, _ := strings.Cut(line, " payload ")
	b := make([]byte, rmcp.MaxPacket)
	if sessions[name] == nil {
		suite := rmcp.Suites[map[string]byte{"3": 3, "17": 17}[name]]
		sessions[name] = rmcp.NewSession(suite, count[:suite.Size], 1, 0x02000102)
		for range 8 {
			sessions[name].Frame(b, 0, 0)
		}
	}
	payload := unhex(t, text)
	return b[:sessions[name].SealSOL(b, payload[:headerSize], payload[headerSize:], count[0xf0:])]
}

func TestStories(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.txt")
	require.NotEmpty(t, files)
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			story, err := os.ReadFile(file)
			require.NoError(t, err)
			s, sessions := newStage(), map[string]*rmcp.Session{}
			var packet []byte
			for line := range strings.Lines(string(story)) {
				line, _, _ = strings.Cut(line, "#")
				switch verb, rest, _ := strings.Cut(strings.TrimSpace(line), " "); verb {
				case "":
				case "suite":
					packet = sealed(t, sessions, rest)
				case "packet":
					require.Equal(t, unhex(t, rest), packet)
				default:
					t.Log(verb, rest)
					s.play(t, verb, rest)
				}
			}
			require.Empty(t, s.sent)
			require.Empty(t, s.marks)
		})
	}
}
