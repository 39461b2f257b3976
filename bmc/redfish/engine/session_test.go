// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/internal/testkit/testwait"
)

func TestCallersShareOneSession(t *testing.T) {
	b, e := newBMC(t, nil), start(t)
	var wg sync.WaitGroup
	for range 10 {
		wg.Go(func() { assert.NoError(t, get(t, e.Open(b.place(goodPassword)), Caller{})) })
	}
	wg.Wait()
	require.Equal(t, counts{logins: 1, requests: 10}, b.seen())
	require.NoError(t, e.Close(t.Context()))
	require.Zero(t, b.openSessions(), "Close logs out")
}

func TestAForgottenSessionCostsOneLoginAndNoSecondCommand(t *testing.T) {
	b := newBMC(t, nil)
	c := start(t).Open(b.place(goodPassword))
	require.NoError(t, get(t, c, Caller{}))
	b.forgetSessions()
	_, err := c.Do(t.Context(), Caller{}, Request{Method: http.MethodPost, Path: systemPath, Permit: bmctest.Permit{}})
	require.NoError(t, err)
	require.Equal(t, counts{logins: 2, requests: 2}, b.seen())
}

func TestOnlyAnUnusedSessionExpires(t *testing.T) {
	b, e := newBMC(t, nil), start(t)
	c := e.Open(b.place(goodPassword))
	require.NoError(t, get(t, c, Caller{}))
	expires := func(idle time.Duration) bool {
		e.mu.Lock()
		before := time.Now().Add(-idle)
		c.released = before
		e.mu.Unlock()
		e.expire(c)
		e.mu.Lock()
		defer e.mu.Unlock()
		return c.released.After(before)
	}
	require.False(t, expires(2*e.cfg.Linger), "it is in use")
	c.Release()
	require.False(t, expires(e.cfg.Linger/2))
	require.True(t, expires(e.cfg.Linger))
	testwait.Until(t, "the logout", func() bool { return b.openSessions() == 0 })
}

func TestTheNextProcessDeletesTheSessionsOfACrash(t *testing.T) {
	b, dir := newBMC(t, nil), t.TempDir()
	first, second := filepath.Join(dir, "first"), filepath.Join(dir, "second")
	require.NoError(t, get(t, start(t, func(c *Config) { c.SessionsFile = first }).Open(b.place(goodPassword)), Caller{}))
	journal, err := os.ReadFile(first)
	require.NoError(t, err)
	require.NotContains(t, string(journal), goodPassword)
	require.NoError(t, os.WriteFile(second, append(journal, `{"bmc":"cut o`...), 0o600))

	require.NoError(t, get(t, start(t, func(c *Config) { c.SessionsFile = second }).Open(b.place(goodPassword)), Caller{}))
	require.Equal(t, 2, b.seen().logins)
	require.Equal(t, 1, b.openSessions())
}

// S10
func TestACommandNeedsAPermitThatHolds(t *testing.T) {
	b := newBMC(t, nil)
	c := start(t).Open(b.place(goodPassword))
	for _, p := range []bmc.Permit{nil, bmctest.Permit{Dead: true}, bmctest.Permit{Refuse: bmc.ErrPermit}} {
		_, err := c.Do(t.Context(), Caller{}, Request{Method: http.MethodPost, Path: systemPath, Permit: p})
		require.ErrorIs(t, err, bmc.ErrPermit)
	}
	require.Zero(t, b.seen().requests)
}

// S12
func TestACommandWithAnUnknownOutcomeIsNotRepeated(t *testing.T) {
	for name, answer := range map[string]http.HandlerFunc{
		"no answer":    func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"server error": func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusInternalServerError) },
	} {
		b := newBMC(t, answer)
		_, err := start(t).Open(b.place(goodPassword)).Do(t.Context(), Caller{}, Request{Method: http.MethodPost, Path: systemPath, Permit: bmctest.Permit{}})
		require.True(t, Describe(err).Unknown, "%s: %v", name, err)
		require.Equal(t, 1, b.seen().requests, name)
	}
}
