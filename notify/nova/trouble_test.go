// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nova

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// cloud is a running Caller of one node, with its Nova and Keystone, on a fake clock.
type cloud struct {
	*openStack
	caller  *Caller
	backlog *loneBacklog
	signIns []time.Duration // since the start
	hangs   bool            // Nova takes the next request, and does not answer it
}

func onFakeClock(t *testing.T, test func(*testing.T, *cloud)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cloud{
			openStack: &openStack{Server: &httptest.Server{URL: "http://127.0.0.1:1"}, life: 24 * time.Hour},
			backlog:   &loneBacklog{node: node.Node{UUID: "n1", InstanceUUID: "s1", PowerState: node.PowerOn}},
		}
		c.caller = caller(t, c.keystone())
		c.caller.cfg.Backlog = c.backlog

		start := time.Now()
		c.caller.nova.Via(roundTripper(func(r *http.Request) (*http.Response, error) {
			w := httptest.NewRecorder()
			c.serve(w, r)
			switch {
			case r.URL.Path == "/identity/v3/auth/tokens":
				c.locked(func() { c.signIns = append(c.signIns, time.Since(start).Round(time.Minute)) })
			case c.hangs:
				c.hangs = false
				<-r.Context().Done()
				return nil, r.Context().Err()
			}
			return w.Result(), nil
		}))
		go func() { _ = c.caller.CatchUp(t.Context()) }()
		pass(time.Second / 2) // so that no update meets a round of CatchUp
		test(t, c)
	})
}

func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (c *cloud) locked(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}

func (c *cloud) tags() (tags []string) {
	for _, call := range c.heard() {
		tags = append(tags, call.events[0].Tag)
	}
	return tags
}

func TestARefusedPasswordIsTriedEverMoreRarely(t *testing.T) { // N3
	onFakeClock(t, func(t *testing.T, c *cloud) {
		const m = time.Minute
		c.logins = slices.Repeat([]func(http.ResponseWriter){status(http.StatusUnauthorized, "")}, 6)
		c.caller.cfg.InBacklog = func(string) bool { return false } // each update is of another node
		for range 180 {
			say(t, c.caller, "s1 POWER_ON")
			pass(m)
		}
		c.locked(func() { assert.Equal(t, []time.Duration{0, m, 5 * m, 21 * m, 81 * m, 141 * m}, c.signIns) })

		pass(time.Hour)
		assert.Equal(t, []string{"POWER_ON"}, c.tags())

		c.valid, c.logins = "another", []func(http.ResponseWriter){status(http.StatusUnauthorized, "")}
		say(t, c.caller, "s1 POWER_ON")
		pass(2 * m)
		assert.True(t, c.backlog.Empty(), "the pauses begin anew")
	})
}

func TestAKeystoneThatIsDownGetsNoLongPause(t *testing.T) {
	onFakeClock(t, func(t *testing.T, c *cloud) {
		c.logins = slices.Repeat([]func(http.ResponseWriter){status(http.StatusServiceUnavailable, "")}, 3)
		say(t, c.caller, "s1 POWER_ON")
		pass(4 * catchUpPause)
		assert.Equal(t, []string{"POWER_ON"}, c.tags())
	})
}

func TestNewUpdatesDoNotFloodANovaInTrouble(t *testing.T) { // N3
	onFakeClock(t, func(t *testing.T, c *cloud) {
		c.answers = slices.Repeat([]func(http.ResponseWriter){status(http.StatusTooManyRequests, "")}, 1000)
		c.caller.cfg.InBacklog = func(string) bool { return false } // each update is of another node
		for range 60 {
			for range 5 {
				say(t, c.caller, "s1 POWER_ON")
			}
			pass(time.Second)
		}
		assert.Len(t, c.heard(), 33)

		c.locked(func() { c.answers = nil })
		pass(catchUpPause)
		say(t, c.caller, "s1 POWER_OFF")
		assert.Equal(t, []string{"POWER_ON", "POWER_OFF"}, c.tags()[33:], "one answer ends the trouble")
	})
}

func TestAfterATimeoutNovaGetsThePresentStateOnceMore(t *testing.T) { // N3
	for name, tc := range map[string]struct {
		answer  int // 0 = none
		repeats bool
	}{
		"our timeout":       {0, true},
		"a proxy's timeout": {http.StatusGatewayTimeout, true},
		"an outage":         {http.StatusServiceUnavailable, false},
	} {
		onFakeClock(t, func(t *testing.T, c *cloud) {
			c.hangs = tc.answer == 0
			if !c.hangs {
				c.answers = append(c.answers, status(tc.answer, ""))
			}
			say(t, c.caller, "s1 POWER_OFF")
			say(t, c.caller, "s1 POWER_ON")
			pass(2 * time.Minute)
			want := []string{"POWER_OFF", "POWER_ON"}
			require.Equal(t, want, c.tags(), name)

			if tc.repeats {
				want = append(want, "POWER_ON")
			}
			pass(2 * time.Minute)
			assert.Equal(t, want, c.tags(), name)
			pass(time.Hour)
			assert.Equal(t, want, c.tags(), name)
		})
	}
}
