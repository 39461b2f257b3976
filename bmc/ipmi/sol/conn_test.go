// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sol

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
)

const keepalive = ">> 06 4b 0101"

var ours = rmcp.Reply{Cmd: cmdInstanceInfo, Data: []byte{2, 1, 0, 0}}

func TestIdleLineSendsOnlyKeepalives(t *testing.T) {
	s := newStage()
	for range 10 {
		s.pass(testParams.Keepalive)
		require.True(t, s.conn.Reply(s.now, ours))
	}
	require.Equal(t, slices.Repeat([]string{keepalive}, 10), s.sent)
}

func TestKeepaliveYieldsForALimitedTime(t *testing.T) {
	s := newStage()
	s.busy = true
	s.pass(testParams.Keepalive + time.Second)
	require.Empty(t, s.sent)
	s.pass(time.Second)
	require.Equal(t, []string{keepalive}, s.sent)
}

func TestTypingFindsADeadBMCBeforeTheKeepalive(t *testing.T) {
	s := newStage()
	require.Equal(t, bmc.LineQueue, s.input.Write(make([]byte, 2*bmc.LineQueue)))
	s.pass(10 * time.Second)
	require.Equal(t, []string{"the BMC stopped answering"}, s.marks)
	require.True(t, s.conn.Closed())
	require.Zero(t, s.input.Write([]byte("x")))
}

func TestRefusedInputIsDropped(t *testing.T) {
	s := newStage()
	s.input.Write([]byte("reboot\r"))
	for range 1500 {
		s.pass(10 * time.Millisecond)
		s.conn.Payload(s.now, []byte{0, s.conn.tx.seq, 0, flagNACK})
	}
	require.Len(t, s.sent, maxRefusals)
	require.Equal(t, []string{"the BMC accepts no input and 7 typed characters were dropped"}, s.marks)
}

func TestBMCThatAnswersOnlyCommands(t *testing.T) {
	s := &stage{}
	s.open()
	s.input.Write([]byte("z"))
	for range 180 {
		s.pass(time.Second)
		s.conn.Reply(s.now, ours)
	}
	require.True(t, slices.ContainsFunc(s.sent, func(p string) bool { return strings.HasSuffix(p, "7a") }), "input is tried without an answer to empty packets")
	require.Equal(t, []string{"the BMC does not acknowledge input"}, s.marks)
}

func TestActivationSizes(t *testing.T) {
	for announced, want := range map[int]int{0: 28, 4: 28, 5: 1, 259: 255, 260: 28, 0xffff: 28} {
		var a Activation
		done, err := a.Reply(rmcp.Reply{Data: []byte{0, 0, 0, 0, byte(announced), byte(announced >> 8)}}, 1)
		require.NoError(t, err)
		require.True(t, done)
		require.Equal(t, want, a.Size)
	}
}

func TestQuirkSOLStatusIgnoresTheHolder(t *testing.T) {
	s := newStage()
	s.conn.params.Quirks = rmcp.QuirkSOLStatus
	s.pass(testParams.Keepalive)
	require.True(t, s.conn.Reply(s.now, rmcp.Reply{Cmd: cmdInstanceInfo, Data: make([]byte, 12)}))
	require.Empty(t, s.marks)
}

// Whatever arrives, the screen grows by that packet's characters or not at all, the answers are few, and time moves on.
func TestArbitraryPayloads(t *testing.T) {
	t.Parallel()
	for seed := range uint64(100) {
		rnd, s := rand.New(rand.NewPCG(seed, 2)), &stage{}
		s.open()
		for range 100 {
			b := make([]byte, rnd.IntN(1<<rnd.IntN(10)+5))
			for i := range b {
				b[i] = byte(rnd.Uint32())
			}
			s.screen, s.sent = "", nil
			if s.conn.Payload(s.now, b); s.screen != "" {
				require.Equal(t, string(charsOf(b)), s.screen, "seed %d", seed)
			}
			require.LessOrEqual(t, len(s.sent), maxAcks+1, "seed %d", seed)
			s.screen = ""
			s.conn.Payload(s.now, b)
			require.Empty(t, s.screen, "seed %d: a copy was shown", seed)
			s.input.Write(b)
			s.pass(time.Duration(rnd.IntN(300)) * time.Millisecond)
			reply := ours
			if rnd.IntN(50) == 0 {
				reply = rmcp.Reply{Cmd: s.conn.command.cmd, Data: b}
			}
			s.conn.Reply(s.now, reply)
		}
		s.pass(time.Minute)
		require.True(t, s.conn.Closed(), "seed %d", seed)
	}
}

func TestLongPackets(t *testing.T) {
	for sent, shown := range map[int]int{255: 255, 256: 256, 257: 255, 900: 255} {
		s := newStage()
		s.conn.Payload(0, append([]byte{1, 0, 0, 0}, make([]byte, sent)...))
		require.Len(t, s.screen, shown)
		require.Equal(t, []string{"> 0001ff00"}, s.sent)
	}
}
