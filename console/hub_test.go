// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/console/stream"
	"ferrite/node"
)

func TestSlowViewerSlowsNobody(t *testing.T) {
	r := newRig(t)
	fast, slow := r.attach(r.c2, "fast"), r.attach(r.c1, "slow")
	r.next(slow)
	r.next(fast)
	for i := range 10 {
		text := strings.Repeat(fmt.Sprint(i), 30_000)
		r.print(text)
		require.Equal(t, text, r.next(fast))
	}
	note, rest, _ := strings.Cut(r.next(slow), "]")
	assert.Contains(t, note, fmt.Sprintf("skipped %d bytes", 300_000-len(rest)))

	fast.Close()
	h := r.c1.hub("n")
	assert.Equal(t, 1, h.summary().Viewers)
	h.tick(time.Now().Add(2 * memberLease))
	assert.Zero(t, r.c1.members.Load())
	assert.Len(t, h.buf, screenBytes)
}

func TestBacklogIsFilteredAndLiveOutputIsNot(t *testing.T) {
	r := newRig(t)
	r.print("a\x1b[6n\x1b]0;title\ab")
	v := r.attach(r.c2, "ann")
	assert.Equal(t, "<open write>ab<open write>", r.next(v))
	r.print("\x1b[6n\xff")
	assert.Equal(t, "\x1b[6n\xff", r.next(v))
}

func TestInputArrivesAtMostOnce(t *testing.T) {
	r := newRig(t)
	v, paste := r.attach(r.c2, "ann"), strings.Repeat("0123456789abc", 200)
	require.NoError(t, r.input(v, paste))
	require.NoError(t, v.Send(r.ctx, stream.Command{Type: stream.BreakCommand}))
	r.mute.Store(true)
	require.ErrorContains(t, r.input(v, "reboot"), "may not have arrived")
	r.mute.Store(false)
	r.Event(bmc.LineEvent{Kind: bmc.LineLost})
	require.ErrorContains(t, r.input(v, "late"), "the line is down")
	r.open(r.c1)
	assert.Equal(t, paste+"<break>reboot", string(r.typed))
	assert.NotContains(t, r.log(), "reboot")
}

func TestTakeoverKeepsViewersModesAndScreen(t *testing.T) {
	r := newRig(t)
	ann, bob := r.attach(r.c2, "ann"), r.attach(r.c2, "bob")
	r.next(ann)
	r.print("before\n")
	require.NoError(t, bob.Send(r.ctx, stream.Command{Type: stream.ModeCommand, Mode: stream.Steal}))
	require.ErrorContains(t, r.input(ann, "x"), "read-only")
	assert.Contains(t, r.next(ann), "<open read>before\n[bob stole")
	r.c1.pushScreens(r.ctx)

	r.failover.Store(true)
	assert.Equal(t, "<opening read>", r.next(ann))
	r.open(r.c2)
	assert.True(t, r.forced)
	r.print("after\n")
	assert.Regexp(t, `^<open read>\[c2 took over from c1; .* may be missing\]after\n$`, r.next(ann))
	assert.Regexp(t, `^<open write>before\n\[c2 took over.*\]after\n`, r.next(r.attach(r.c2, "cy")))
	_, err := r.c2.Attach(stream.Attachment{})
	require.ErrorContains(t, err, "console_viewers")
	assert.Regexp(t, `^.*took over.*\nafter\n.*anything that c1 recorded is missing.*\n$`, r.log())

	search := func() stream.Listing {
		return r.c2.List(r.ctx, []string{"c1", "c2"}, []*node.Node{r.n}, stream.Query{Grep: "e", Since: time.Unix(1, 0), Limit: 1})
	}
	assert.Equal(t, []string{"c1"}, search().Missing)
	r.failover.Store(false)
	assert.Regexp(t, `(?s)^before\n.*\nafter\n$`, r.log())
	assert.Equal(t, 2, search().Consoles[0].MatchCount)
}

func TestOnlyAPersonTakesALineBack(t *testing.T) {
	r := newRig(t)
	v, former := r.attach(r.c1, "ann"), r.LineSink
	r.Event(bmc.LineEvent{Kind: bmc.LineLost, Reason: "reset", Unconfirmed: 3})
	assert.Equal(t, "<down write>[the line is down: reset; the last 3 typed bytes may not have arrived]", r.next(v))
	assert.True(t, r.c1.Due("n"))
	r.open(r.c1)
	assert.False(t, r.forced)
	former.Output([]byte("stale"))
	assert.NotContains(t, r.next(v), "stale")

	r.Event(bmc.LineEvent{Kind: bmc.LineTaken})
	assert.False(t, r.c1.hub("n").tick(time.Now().Add(maxBackoff)))
	require.NoError(t, v.Send(r.ctx, stream.Command{Type: stream.ModeCommand, Mode: stream.Steal}))
	assert.True(t, r.c1.Due("n"))
	r.open(r.c1)
	assert.True(t, r.forced)

	r.c1.Track(r.n, "another owner")
	assert.Equal(t, 3, r.closes)
	require.Error(t, r.input(v, "x"))
}

func TestInputThatWaitedInAPausedConductorIsDropped(t *testing.T) {
	r := newRig(t)
	v, now, pause := r.attach(r.c2, "ann"), time.Now(), &r.c2.pause
	pause.tick(now.Add(-time.Minute))
	require.ErrorContains(t, r.input(v, "reboot"), "input was dropped: conductor c2 was paused")
	require.ErrorContains(t, v.Send(r.ctx, stream.Command{Type: stream.BreakCommand}), "was paused")
	assert.Empty(t, r.typed)
	pause.tick(now)
	assert.True(t, pause.recent(now.Add(time.Second)))
	assert.False(t, pause.recent(now.Add(pauseDrain)))
}

func TestLostInputIsFlaggedForPresentViewersOnly(t *testing.T) {
	r := newRig(t)
	flagged := func(v stream.Viewer) bool {
		events, err := v.Next(r.ctx)
		require.NoError(t, err)
		return slices.ContainsFunc(events, func(e stream.Event) bool { return e.InputLost })
	}
	ann := r.attach(r.c2, "ann")
	r.next(ann)
	r.Event(bmc.LineEvent{Kind: bmc.LineGap})
	assert.False(t, flagged(ann))
	r.Event(bmc.LineEvent{Kind: bmc.LineLost, Unconfirmed: 3})
	assert.True(t, flagged(ann))
	assert.False(t, flagged(r.attach(r.c2, "bob")))
}

func TestReturningOwnerRepeatsNoOutput(t *testing.T) {
	r := newRig(t)
	v := r.attach(r.c2, "ann")
	r.print("before\n")
	r.next(v)
	r.failover.Store(true)
	r.open(r.c2)
	r.next(v)
	r.failover.Store(false)
	r.c1.Track(r.n, "a later epoch")
	assert.Equal(t, "<opening write>[the node's owner or BMC has changed]", r.next(v))
}

func TestSettingsAreChecked(t *testing.T) {
	for want, s := range map[string]Settings{
		"console_log_max": {LogMax: "500"}, "console_tcp_from": {TCP: true, TCPFrom: []string{"proxy"}},
		"port_range": {TCP: true, TCPPorts: []string{"20:10"}}, "socat_address": {TCP: true, TCPAddress: "$my_ip"},
	} {
		require.ErrorContains(t, s.Validate(), want)
	}
	p, err := Settings{LogMax: "0", TCP: true, TCPPorts: []string{"7:9"}, TCPFrom: []string{"::1", "10.0.0.0/8"}}.parse()
	require.NoError(t, err)
	assert.Equal(t, "[7 8] [::1/128 10.0.0.0/8]", fmt.Sprint(p.ports, p.from))
}
