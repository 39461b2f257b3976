// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

func TestCloseEndsIdleAndStartingWorkers(t *testing.T) {
	e := New(Config{Linger: time.Hour})
	for range 100 {
		go e.worker(&Handle{})
	}
	e.work <- &Handle{} // at least one was idle
	require.NoError(t, e.Close(t.Context()))
	goleak.VerifyNone(t)
}

type reading struct {
	state node.PowerState
	err   error
}

type sink chan reading

func (s sink) PowerPolled(state node.PowerState, err error) { s <- reading{state, err} }

func unwrapped(err error) error { return err }

func TestAReadingReportsOnlySettledPowerStates(t *testing.T) {
	for shown, want := range map[string]node.PowerState{
		`"On"`: node.PowerOn, `"Off"`: node.PowerOff, `"Paused"`: node.PowerOn, `"Reset"`: node.PowerUnknown, `null`: node.PowerUnknown,
		`"ON"`: node.PowerOn, `"off"`: node.PowerOff, `"Sleeping"`: node.PowerOn, `"Hibernating"`: node.PowerOn,
		`"PoweringOn"`: node.PoweringOn.Settled(), `"PoweringOff"`: node.PoweringOff.Settled(),
	} {
		b := newBMC(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, `{"PowerState":%s}`, shown) })
		s := make(sink, 1)
		start(t).Handle(b.place(goodPassword), "", Caller{}, unwrapped).Poll(s)
		got := <-s
		require.Equal(t, want, got.state, shown)
		if want == node.PowerUnknown {
			require.ErrorIs(t, got.err, ErrNoPowerState, shown)
		}
	}
}

func TestPollsDuringAReadingShareTheNextOne(t *testing.T) {
	b, open := gatedBMC(t)
	e, s := start(t), make(sink, 4)
	h := e.Handle(b.place(goodPassword), systemPath, Caller{}, unwrapped)
	h.Poll(s)
	testwait.Until(t, "the first reading", func() bool { return b.seen().requests == 1 })
	for range 3 {
		h.Poll(s)
	}
	open()
	for range 4 {
		require.Equal(t, reading{state: node.PowerOn}, <-s)
	}
	require.Equal(t, counts{logins: 1, requests: 2}, b.seen())
}

func TestReadingsLeaveASlotToCommands(t *testing.T) {
	b, open := gatedBMC(t)
	e, s := start(t), make(sink, 3)
	for range cap(s) {
		e.Handle(b.place(goodPassword), systemPath, Caller{}, unwrapped).Poll(s)
	}
	testwait.Until(t, "the first reading", func() bool { return b.seen().requests > 0 })
	_, err := e.Open(b.place(goodPassword)).Members(t.Context(), Caller{}, "/redfish/v1/Systems")
	require.NoError(t, err)
	require.Equal(t, 1, b.seen().requests)
	open()
	for range cap(s) {
		require.NoError(t, (<-s).err)
	}
}

func TestAClosedHandleLogsOutAndStillAnswers(t *testing.T) {
	b, s := newBMC(t, nil), make(sink, 1)
	h := start(t).Handle(b.place(goodPassword), "", Caller{}, unwrapped)
	h.Poll(s)
	require.NoError(t, (<-s).err)
	h.Close()
	testwait.Until(t, "the logout", func() bool { return b.openSessions() == 0 })
	h.Poll(s)
	require.ErrorIs(t, (<-s).err, errClosed)
	require.Equal(t, 1, b.seen().requests)
}
