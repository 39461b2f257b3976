// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"ferrite/bmc"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

// times lets a mishap strike the next n requests that fit.
func times(n int, m simredfish.Mishap, fits func(method, path string) bool) func(string, string) simredfish.Mishap {
	return func(method, path string) simredfish.Mishap {
		if n == 0 || !fits(method, path) {
			return ""
		}
		n--
		return m
	}
}

func reads(part string) func(method, path string) bool {
	return func(method, path string) bool { return method == http.MethodGet && strings.Contains(path, part) }
}

func TestALostSessionIsReplacedHoweverTheBMCSaysSo(t *testing.T) {
	for answer, failures := range map[simredfish.Mishap]int{
		simredfish.CutRejection: 0, simredfish.Forbidden: 0, simredfish.LoginPage: 2, simredfish.ServerError: 2, simredfish.HangsUp: 2,
	} {
		r := newRig(t, "dell", func(c *Config) { c.AuthType = "session" })
		h := r.handle()
		equal(t, "before", poll(h), off)
		r.bmc.ForgetSessions(answer)
		for range failures {
			equal(t, string(answer)+" fails", poll(h).err != nil, true)
		}
		equal(t, string(answer), poll(h), off)
		equal(t, string(answer)+": logins", r.bmc.Stats().Logins, 2)
		if failures == 0 {
			r.bmc.ForgetSessions(answer)
			ok(t, r.SetPower(t.Context(), r.n, bmc.On, permit))
		}
	}
}

func TestReadingsThatKeepFailingCostOneLogin(t *testing.T) {
	for _, mishap := range []simredfish.Mishap{simredfish.Forbidden, simredfish.ServerError, simredfish.LoginPage} {
		r := newRig(t, "dell")
		h := r.handle()
		equal(t, "before", poll(h), off)
		r.bmc.SetMishaps(times(1000, mishap, reads(r.bmc.SystemPath())))
		for range 12 {
			poll(h)
		}
		equal(t, string(mishap)+": logins, sessions", []int{r.bmc.Stats().Logins, r.bmc.Stats().Sessions}, []int{2, 1})
	}
}

func TestAForbiddenResourceCostsNoLogin(t *testing.T) {
	r := newRig(t, "dell")
	r.bmc.SetMishaps(times(1000, simredfish.Forbidden, reads("Bios")))
	_, err := r.BIOSSettings(t.Context(), r.n)
	says(t, err, "code 403")
	equal(t, "logins", r.bmc.Stats().Logins, 1)
}

func TestAPassing401DoesNotSuspendReadings(t *testing.T) {
	r := newRig(t, "hpe")
	h := r.handle()
	for range 5 {
		equal(t, "before and after", poll(h), off)
		r.bmc.SetMishaps(times(2, simredfish.Unauthorized, reads(r.bmc.SystemPath())))
		b, _ := errors.AsType[*bmc.Error](poll(h).err)
		equal(t, "refused, later", []bool{b.Auth || b.Refused != nil, b.Later}, []bool{false, true})
	}
	equal(t, "sessions", r.bmc.Stats().Sessions, 1)
}

func TestOneResourceThatAnswers401DoesNotSuspendReadings(t *testing.T) {
	for auth, logins := range map[string]int{"auto": 2, "basic": 0} {
		r := newRig(t, "dell", func(c *Config) { c.AuthType = auth })
		h := r.handle()
		equal(t, "before", poll(h), off)
		r.bmc.SetMishaps(times(1000, simredfish.Unauthorized, reads("Bios")))
		_, err := r.BIOSSettings(t.Context(), r.n)
		says(t, err, "the BMC has accepted the login")
		equal(t, auth, poll(h), off)
		equal(t, auth+": logins", r.bmc.Stats().Logins, logins)
	}
}

func TestAPasswordThatHasWorkedGetsItsSecondTrySooner(t *testing.T) {
	const backOff = 10 * time.Hour
	r := newRig(t, "hpe", func(c *Config) { c.AuthType, c.AuthBackOff = "basic", backOff })
	h := r.handle()
	equal(t, "before", poll(h), off)
	r.bmc.SetMishaps(times(1, simredfish.Unauthorized, reads("")))
	b, _ := errors.AsType[*bmc.Error](poll(h).err)
	says(t, b, "tried again at "+b.Refused.At.Add(backOff/10).Format(time.TimeOnly))
}

func TestAPasswordThatChangesInACallIsTriedTwiceAtMost(t *testing.T) {
	r := newRig(t, "dell", func(c *Config) { c.AuthType = "basic" })
	must(r.PowerState(t.Context(), r.n))
	r.host.SetPassword("changed")
	for range 5 {
		_, err := r.PowerState(t.Context(), r.n)
		equal(t, "refused", errors.Is(err, bmc.ErrLogin), true)
	}
	equal(t, "at most two refusals", r.bmc.Stats().RefusedLogins <= 2, true)
}

func TestSessionsThatNeverWorkGiveWayToBasic(t *testing.T) {
	r := newRig(t, "dell", func(c *Config) { c.AuthBackOff = 0 })
	r.bmc.SetFault(simredfish.RejectsTokens)
	h := r.handle()
	poll(h)
	equal(t, "reading", poll(h), reading{state: node.PowerOff})
	equal(t, "logins", r.bmc.Stats().Logins, 2)
}

func TestLostAnswersToLoginsDoNotFillTheSessionTable(t *testing.T) {
	r := newRig(t, "dell")
	r.bmc.SetFault(simredfish.Closes)
	r.bmc.SetMishaps(times(1000, simredfish.LosesAnswer, func(method, _ string) bool { return method == http.MethodPost }))
	_, err := r.PowerState(t.Context(), r.n)
	says(t, err, "and 2 tries")
	equal(t, "logins", r.bmc.Stats().Logins, 2)
}

func TestAWaitingStepOutlastsTheRefusalsOfARestartingBMC(t *testing.T) {
	r := newRig(t, "hpe", func(c *Config) { c.AuthBackOff = 10 * time.Millisecond })
	refusals, sent := 0, false
	r.bmc.SetMishaps(func(method, path string) simredfish.Mishap {
		if sent && refusals < 6 { // the token, its logout and at least three logins
			refusals++
			return simredfish.Unauthorized
		}
		sent = sent || method == http.MethodPost && strings.Contains(path, "SimpleUpdate")
		return ""
	})
	_, err := r.flow("firmware.update", `{"settings":[{"component":"bmc","url":"nfs://images.invalid/bmc-7.0.bin"}]}`)
	ok(t, err)
	r.bmc.SetMishaps(nil)
	equal(t, "refusals", refusals, 6)
}

func TestAnAcceptedPasswordBetweenTwo401sResetsTheCount(t *testing.T) {
	r := newRig(t, "hpe", func(c *Config) { c.AuthType, c.AuthBackOff = "basic", 0 })
	h := r.handle()
	refusals := func(readings int) (counts []int) {
		equal(t, "before", poll(h), off)
		r.bmc.SetMishaps(times(readings, simredfish.Unauthorized, reads(r.bmc.SystemPath())))
		for range readings {
			b, _ := errors.AsType[*bmc.Error](poll(h).err)
			counts = append(counts, b.Refused.Times)
		}
		return counts
	}
	equal(t, "two", refusals(2), []int{1, 1})
	equal(t, "a login that proves nothing is not believed for ever", refusals(4), []int{1, 1, 1, 2})
}

func TestANodeThatWaitsForItsAgentRisksNoLockOut(t *testing.T) {
	r := newRig(t, "hpe", func(c *Config) { c.AuthBackOff = 0 })
	r.n.Paused = &node.Intent{}
	r.host.SetPassword("changed")
	for range 5 {
		_, err := r.Sensors(t.Context(), r.n)
		equal(t, "refused", errors.Is(err, bmc.ErrLogin), true)
	}
	equal(t, "refusals", r.bmc.Stats().RefusedLogins, 2)
}
