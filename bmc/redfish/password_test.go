// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/node"
	"ferrite/sim"
	simredfish "ferrite/sim/redfish"
	"ferrite/sim/simtest"
)

const (
	newPassword = `Kq7mW4<"T9xH2bR`

	succeeds bmc.PasswordFailure = -1
)

func failureOf(t *testing.T, err error) bmc.PasswordFailure {
	t.Helper()
	if err == nil {
		return succeeds
	}
	e, typed := errors.AsType[*bmc.PasswordError](err)
	require.True(t, typed, "%v", err)
	assert.NotContains(t, err.Error(), "T9xH2bR")
	return e.Failure
}

// changesPassword changes it, and checks that the readings go on with the new one.
func (r *rig) changesPassword() {
	t := r.t
	require.NoError(t, r.TryLogin(t.Context(), r.n, r.host.Account().Password))
	require.NoError(t, r.SetPassword(t.Context(), r.n, newPassword, permit))
	require.NoError(t, r.TryLogin(t.Context(), r.n, newPassword))
	assert.Equal(t, sim.Account{Password: newPassword, Changes: 1}, r.host.Account())
	assert.Zero(t, r.bmc.Stats().Sessions)

	r.n.DriverInfo["redfish_password"] = newPassword
	assert.NoError(t, poll(r.handle()).err)
}

func TestAPasswordIsChanged(t *testing.T) {
	for _, vendor := range simredfish.Vendors() {
		for _, auth := range []string{"auto", "session", "basic"} {
			for _, forced := range []bool{false, true} {
				t.Run(fmt.Sprint(vendor, "/", auth, "/", forced), func(t *testing.T) {
					onFakeClock(t, func(t *testing.T) {
						r := newRig(t, vendor)
						r.n.DriverInfo["redfish_auth_type"] = auth
						r.host.SetForcedChange(forced)
						r.changesPassword()
						assert.Equal(t, 1, r.bmc.Stats().Mutations)
					})
				})
			}
		}
	}
}

func TestAPasswordIsChangedDespiteFaults(t *testing.T) {
	for _, fault := range []simredfish.Fault{
		simredfish.Closes, simredfish.Redirects, simredfish.Full, simredfish.WrongETag, simredfish.Paged, simredfish.PartialSystem, simredfish.ForgetsSessions,
	} {
		t.Run(string(fault), func(t *testing.T) {
			onFakeClock(t, func(t *testing.T) {
				r := newRig(t, "hpe")
				ok(t, r.bmc.SetFault(fault))
				require.NoError(t, r.SetPassword(t.Context(), r.n, newPassword, permit))
				require.NoError(t, r.TryLogin(t.Context(), r.n, newPassword))
				assert.Equal(t, sim.Account{Password: newPassword, Changes: 1}, r.host.Account())
			})
		})
	}
}

func TestDellsForcedChange(t *testing.T) {
	for _, auth := range []string{"auto", "session", "basic"} {
		fleet := simtest.Fleet(t, func(c *sim.Config) { c.User, c.ForcedChange = "root", true })
		s := simtest.Redfish(t, fleet, "dell")
		r := &rig{newDriver(t), t, &node.Node{UUID: "U", Driver: "redfish", DriverInfo: s.DriverInfo(0)}, s, s.BMC(0), fleet.BMC(0)}
		r.n.DriverInfo["redfish_auth_type"] = auth

		_, err := r.PowerState(t.Context(), r.n)
		says(t, err, "ferrite node bmc-password")
		assert.False(t, bmc.Denied(err), "a refusal would use up a try of that command")
		r.changesPassword()
		says(t, r.bmc.Stats().Log, "Users.2.Password")
	}
}

func TestAFailedChangeSaysHowFarItHasCome(t *testing.T) {
	const old = "password"
	mishandles := func(f sim.PasswordFault) func(*rig) { return func(r *rig) { _ = r.host.SetPasswordFault(f) } }
	with := func(info ...string) func(*rig) {
		return func(r *rig) {
			for i := 0; i < len(info); i += 2 {
				r.n.DriverInfo[info[i]] = info[i+1]
			}
		}
	}
	other := node.Identity{GUID: node.ParseGUID("5f3a1c2e-7b44-4d19-9a60-0c8e2d7f4b11")}
	refusedOnce := sim.Account{Password: old, Refused: 1, MostRefused: 1}
	for name, c := range map[string]struct {
		prepare func(*rig)
		want    bmc.PasswordFailure
		account sim.Account
	}{
		"dead":     {func(r *rig) { r.host.SetDead(true) }, bmc.LoginUnsent, sim.Account{Password: old}},
		"bad info": {with("redfish_auth_type", "none"), bmc.LoginUnsent, sim.Account{Password: old}},
		"full": {
			func(r *rig) { _ = r.bmc.SetFault(simredfish.Full); with("redfish_auth_type", "session")(r) }, bmc.LoginUnsent, sim.Account{Password: old},
		},
		"wrong password":        {with("redfish_password", "wrong"), bmc.LoginRefused, refusedOnce},
		"wrong password, basic": {with("redfish_password", "wrong", "redfish_auth_type", "basic"), bmc.LoginRefused, refusedOnce},
		"no permit":             {nil, bmc.ChangeRefused, sim.Account{Password: old}},
		"other machine":         {func(r *rig) { r.cfg.Witness = strictWitness{&other} }, bmc.ChangeRefused, sim.Account{Password: old}},
		"lost answer":           {func(r *rig) { r.host.SetLoseReplies(true) }, bmc.ChangeUnknown, sim.Account{Password: newPassword, Changes: 1}},
		"refuses":               {mishandles(sim.PasswordRefuses), bmc.ChangeRefused, sim.Account{Password: old, Changes: 1}},
		"misreports":            {mishandles(sim.PasswordMisreports), bmc.ChangeRefused, sim.Account{Password: newPassword, Changes: 1}},
		"delays":                {mishandles(sim.PasswordDelays), succeeds, sim.Account{Password: old, Changes: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			onFakeClock(t, func(t *testing.T) {
				r := newRig(t, "ami")
				var p bmc.Permit
				if c.prepare != nil {
					p = permit
					c.prepare(r)
				}
				err := r.SetPassword(t.Context(), r.n, newPassword, p)
				assert.Equal(t, c.want, failureOf(t, err), "%v", err)
				r.host.SetDead(false)
				ok(t, r.host.SetPasswordFault(""))
				assert.Equal(t, c.account, r.host.Account())
				assert.Zero(t, r.bmc.Stats().Sessions)
			})
		})
	}
}

func TestATrialAndTheReadingsLeaveEachOtherAlone(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		r := newRig(t, "hpe")
		h := r.handle()
		ok(t, poll(h).err)
		assert.Equal(t, bmc.LoginRefused, failureOf(t, r.TryLogin(t.Context(), r.n, "wrong")))
		ok(t, poll(h).err)
		assert.Equal(t, 1, r.bmc.Stats().Logins, "the readings have kept their session")
		h.Close()

		r.n.DriverInfo["redfish_password"] = newPassword
		h = r.handle()
		require.True(t, bmc.Denied(poll(h).err))
		r.host.SetPassword(newPassword)
		require.Error(t, poll(h).err)
		ok(t, r.TryLogin(t.Context(), r.n, newPassword))
		assert.NoError(t, poll(h).err)
	})
}

// scripted is a node whose BMC has sessions, and answers all else with serve.
func scripted(t *testing.T, user string, serve http.HandlerFunc) *node.Node {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/redfish/v1/" {
			fmt.Fprint(w, `{"SessionService":{}}`)
			return
		}
		serve(w, r)
	}))
	t.Cleanup(s.Close)
	return &node.Node{UUID: "U", DriverInfo: map[string]any{"redfish_address": s.URL, "redfish_username": user, "redfish_password": "Old-secret"}}
}

func TestAnUnansweredLoginIsNotRepeated(t *testing.T) {
	var logins atomic.Int32
	n := scripted(t, "admin", func(http.ResponseWriter, *http.Request) {
		logins.Add(1)
		panic(http.ErrAbortHandler)
	})
	assert.Equal(t, bmc.LoginUnanswered, failureOf(t, newDriver(t).TryLogin(t.Context(), n, newPassword)))
	assert.EqualValues(t, 1, logins.Load())
}

func TestDellsDemandProvesNoNewPasswordAndChangesNoOtherUser(t *testing.T) {
	n := scripted(t, "operator", func(w http.ResponseWriter, r *http.Request) {
		assert.NotEqual(t, http.MethodPatch, r.Method)
		http.Error(w, `{"error":{"@Message.ExtendedInfo":[{"MessageId":"IDRAC.2.9.SWC1908"}]}}`, http.StatusUnauthorized)
	})
	d := newDriver(t)
	assert.Equal(t, bmc.LoginRefused, failureOf(t, d.TryLogin(t.Context(), n, newPassword)))
	assert.Equal(t, bmc.ChangeRefused, failureOf(t, d.SetPassword(t.Context(), n, newPassword, permit)))
}

func TestNeitherPasswordIsQuoted(t *testing.T) {
	for _, status := range []int{http.StatusOK, http.StatusBadRequest, http.StatusInternalServerError} {
		n := scripted(t, "admin", func(w http.ResponseWriter, r *http.Request) {
			switch r.Method {
			case http.MethodGet:
				http.Error(w, `{"error":{"@Message.ExtendedInfo":[{"MessageId":"Base.1.19.PasswordChangeRequired","MessageArgs":["/own"]}]}}`, http.StatusForbidden)
			case http.MethodPatch:
				const message = `{"MessageId":"Base.1.8.PropertyValueError","Message":%q}`
				http.Error(w, fmt.Sprintf(`{"@Message.ExtendedInfo":[`+message+`,`+message+`]}`, "not "+newPassword, "not Old-secret"), status)
			}
		})
		err := newDriver(t).SetPassword(t.Context(), n, newPassword, permit)
		assert.Equal(t, status == http.StatusInternalServerError, failureOf(t, err) == bmc.ChangeUnknown)
		says(t, err, "PropertyValueError")
		assert.NotContains(t, fmt.Sprint(err), "Old-secret")
	}
}
