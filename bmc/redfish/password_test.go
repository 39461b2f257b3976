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
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

const newPassword = `Kq7mW4<"T9xH2bR`

// How a call has ended.
const (
	succeeds  = "succeeds"
	refused   = "the login is refused"
	silent    = "silent"
	declined  = "declined"
	unreached = "unreached"
	unknown   = "unknown"
)

func failureOf(t *testing.T, err error) string {
	t.Helper()
	if err == nil {
		return succeeds
	}
	assert.NotContains(t, err.Error(), "T9xH2bR")
	switch b, _ := errors.AsType[*bmc.Error](err); {
	case bmc.JustRefused(err):
		return refused
	case b != nil && b.Unknown:
		return unknown
	case b != nil && b.Later, errors.Is(err, bmc.ErrNoSlot):
		return silent
	case b != nil && b.Cause == health.Silent:
		return unreached
	default:
		return declined
	}
}

func (r *rig) tryLogin(password string) error {
	n := r.n.Clone()
	n.DriverInfo = node.With(n.DriverInfo, "redfish_password", password)
	return r.LogIn(bmc.Insist(r.t.Context()), n)
}

// changesPassword changes it, and checks that the readings go on with the new one.
func (r *rig) changesPassword() {
	t := r.t
	before := map[bool]health.Contact{true: health.DemandsPassword, false: health.Answers}[r.host.Account().ForcedChange]
	require.Equal(t, before, bmc.ContactOf(r.tryLogin(r.host.Account().Password)))
	require.NoError(t, r.SetPassword(t.Context(), r.n, newPassword, permit))
	require.NoError(t, r.tryLogin(newPassword))
	assert.Equal(t, sim.Account{Password: newPassword, Changes: 1}, r.host.Account())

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
						time.Sleep(2 * r.cfg.Linger)
						assert.LessOrEqual(t, r.bmc.Stats().Sessions, 1, "the old password's session has ended")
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
				require.NoError(t, r.tryLogin(newPassword))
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
		want    string
		account sim.Account
	}{
		"dead":     {func(r *rig) { r.host.SetDead(true) }, unreached, sim.Account{Password: old}},
		"bad info": {with("redfish_auth_type", "none"), declined, sim.Account{Password: old}},
		"full": {
			func(r *rig) { _ = r.bmc.SetFault(simredfish.Full); with("redfish_auth_type", "session")(r) }, silent, sim.Account{Password: old},
		},
		"wrong password":        {with("redfish_password", "wrong"), refused, refusedOnce},
		"wrong password, basic": {with("redfish_password", "wrong", "redfish_auth_type", "basic"), refused, refusedOnce},
		"no permit":             {nil, declined, sim.Account{Password: old}},
		"other machine":         {func(r *rig) { r.cfg.Witness = strictWitness{&other} }, declined, sim.Account{Password: old}},
		"lost answer":           {func(r *rig) { r.host.SetLoseReplies(true) }, unknown, sim.Account{Password: newPassword, Changes: 1}},
		"refuses":               {mishandles(sim.PasswordRefuses), declined, sim.Account{Password: old, Changes: 1}},
		"misreports":            {mishandles(sim.PasswordMisreports), declined, sim.Account{Password: newPassword, Changes: 1}},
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
				time.Sleep(2 * r.cfg.Linger)
				assert.Zero(t, r.bmc.Stats().Sessions)
			})
		})
	}
}

func TestTheReadingsObeyACountThatIsNewerThanTheirLogin(t *testing.T) { // S28
	onFakeClock(t, func(t *testing.T) {
		r := newRig(t, "hpe")
		h := r.handle()
		ok(t, poll(h).err)
		r.bmc.ForgetSessions("")
		time.Sleep(time.Second)
		r.n.Refused = r.n.Refused.Add(time.Now(), true).Add(time.Now(), true)
		h = r.handle()
		require.True(t, bmc.Denied(poll(h).err))
		time.Sleep(node.RefusalWindow + time.Minute)
		assert.NoError(t, poll(h).err)
	})
}

// scripted is a node whose BMC has sessions, and answers all else with serve.
func scripted(t *testing.T, user string, serve http.HandlerFunc) *node.Node {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/redfish/v1/" {
			fmt.Fprint(w, `{"SessionService":{},"AccountService":{"@odata.id":"/redfish/v1/Managers/1/AccountService"}}`)
			return
		}
		serve(w, r)
	}))
	t.Cleanup(s.Close)
	return &node.Node{UUID: "U", DriverInfo: map[string]any{"redfish_address": s.URL, "redfish_username": user, "redfish_password": "Old-secret"}}
}

func TestAServersFailureIsNoRefusal(t *testing.T) {
	for _, status := range []int{http.StatusInternalServerError, http.StatusBadGateway, http.StatusServiceUnavailable} {
		n := scripted(t, "admin", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) })
		assert.Equal(t, silent, failureOf(t, newDriver(t).LogIn(t.Context(), n)))
	}
}

func TestTheChangeFollowsWhatTheBMCLinksAndAsksFor(t *testing.T) {
	const (
		account = "/redfish/v1/Managers/1/AccountService/Accounts/2"
		demand  = `{"@Message.ExtendedInfo":[{"MessageId":"Base.1.19.PasswordChangeRequired","MessageArgs":["` + account + `"]}]}`
	)
	for name, c := range map[string]struct {
		login, forbidden string
		readable         map[string]string
	}{
		"the account is hidden":       {forbidden: demand},
		"only the login has a demand": {login: demand},
		"the root links the accounts": {readable: map[string]string{
			"/redfish/v1/Managers/1/AccountService/Accounts": `{"Members":[{"@odata.id":"` + account + `"}]}`,
			account: `{"UserName":"admin","@odata.etag":"*"}`,
		}},
	} {
		var changed atomic.Bool
		n := scripted(t, "admin", func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.Method == http.MethodPost:
				w.Header().Set("X-Auth-Token", "token")
				w.WriteHeader(http.StatusCreated)
				fmt.Fprint(w, c.login)
			case r.Method == http.MethodPatch && r.Header.Get("If-Match") != "*":
				w.WriteHeader(http.StatusPreconditionRequired)
			case r.Method == http.MethodPatch:
				changed.Store(r.URL.Path == account)
			case c.readable[r.URL.Path] != "":
				fmt.Fprint(w, c.readable[r.URL.Path])
			default:
				http.Error(w, c.forbidden, http.StatusForbidden)
			}
		})
		require.NoError(t, newDriver(t).SetPassword(t.Context(), n, newPassword, permit), name)
		assert.True(t, changed.Load(), name)
	}
}

func TestDellsDemandProvesNoNewPasswordAndChangesNoOtherUser(t *testing.T) {
	n := scripted(t, "operator", func(w http.ResponseWriter, r *http.Request) {
		assert.NotEqual(t, http.MethodPatch, r.Method)
		http.Error(w, `{"error":{"@Message.ExtendedInfo":[{"MessageId":"IDRAC.2.9.SWC1908"}]}}`, http.StatusUnauthorized)
	})
	d := newDriver(t)
	assert.Equal(t, health.DemandsPassword, bmc.ContactOf(d.LogIn(t.Context(), n)))
	assert.Equal(t, declined, failureOf(t, d.SetPassword(t.Context(), n, newPassword, permit)))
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
		assert.Equal(t, status == http.StatusInternalServerError, failureOf(t, err) == unknown)
		says(t, err, "PropertyValueError")
		assert.NotContains(t, fmt.Sprint(err), "Old-secret")
	}
}

func TestARememberedAccountIsCheckedBeforeItsChange(t *testing.T) {
	const accounts = "/redfish/v1/Managers/1/AccountService/Accounts"
	for name, formerSlot := range map[string]int{"reused": http.StatusOK, "deleted": http.StatusNotFound, "hidden": http.StatusForbidden} {
		var own, changed atomic.Value
		n := scripted(t, "admin", func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.Method == http.MethodPost:
				w.Header().Set("X-Auth-Token", "token")
				w.WriteHeader(http.StatusCreated)
			case r.Method == http.MethodPatch:
				changed.Store(r.URL.Path)
			case r.URL.Path == accounts:
				fmt.Fprintf(w, `{"Members":[{"@odata.id":%q}]}`, own.Load())
			case r.URL.Path == own.Load():
				fmt.Fprint(w, `{"UserName":"admin"}`)
			case r.URL.Path == accounts+"/2":
				http.Error(w, `{"UserName":"somebody-else"}`, formerSlot)
			default:
				w.WriteHeader(http.StatusForbidden)
			}
		})
		d := newDriver(t)
		for _, slot := range []string{"/2", "/3"} {
			own.Store(accounts + slot)
			require.NoError(t, d.SetPassword(t.Context(), n, newPassword+slot, permit), name)
			assert.Equal(t, own.Load(), changed.Load(), name)
			n.DriverInfo["redfish_password"] = newPassword + slot
		}
	}
}
