// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/internal/testwait"
	"ferrite/node"
	"ferrite/sim"
)

const (
	newPassword = "Kq7mW4-zT9xH2bR"

	succeeds bmc.PasswordFailure = -1
)

func failureOf(t *testing.T, err error) bmc.PasswordFailure {
	t.Helper()
	if err == nil {
		return succeeds
	}
	e, typed := errors.AsType[*bmc.PasswordError](err)
	require.True(t, typed, "%v", err)
	assert.NotContains(t, err.Error(), newPassword)
	return e.Failure
}

func TestAPasswordIsChanged(t *testing.T) {
	for _, fault := range []sim.Fault{
		"", sim.Duplicate, sim.Late, sim.Reordered, sim.Padding, sim.OpenBMC, sim.Suite17Role, sim.Suite17Full, sim.Suite17Only, sim.Password16,
		sim.Checksums, sim.Gaps, sim.Supermicro20, sim.Sun20, sim.MuteCapabilities,
	} {
		t.Run(string(fault), func(t *testing.T) {
			onFakeClock(t, func(t *testing.T) {
				f, d := fleet(t, nil), started(t, quick()).Driver()
				b, n := f.BMC(0), at(f.Addr(0))
				require.NoError(t, b.SetFault(fault))

				require.NoError(t, d.Password.SetPassword(t.Context(), n, newPassword, bmctest.Permit{}))
				require.NoError(t, d.Password.TryLogin(t.Context(), n, newPassword))
				assert.Equal(t, sim.Account{Password: newPassword, Changes: 1}, b.Account())
				assert.Zero(t, b.Sessions())
				assert.Equal(t, bmc.LoginRefused, failureOf(t, d.Password.TryLogin(t.Context(), n, "password")))
				assert.Equal(t, 1, b.Account().Refused)
			})
		})
	}
}

func TestAFailedChangeSaysHowFarItHasCome(t *testing.T) {
	const old = "password"
	fault := func(f sim.Fault) func(*sim.BMC) { return func(b *sim.BMC) { _ = b.SetFault(f) } }
	mishandles := func(f sim.PasswordFault) func(*sim.BMC) { return func(b *sim.BMC) { _ = b.SetPasswordFault(f) } }
	reacts := func(r sim.Reaction) func(*sim.BMC) { return func(b *sim.BMC) { b.SetReactions(r) } }
	for name, c := range map[string]struct {
		prepare func(*sim.BMC)
		info    []any
		want    bmc.PasswordFailure
		account sim.Account
	}{
		"dead":           {func(b *sim.BMC) { b.SetDead(true) }, nil, bmc.LoginUnsent, sim.Account{Password: old}},
		"full":           {fault(sim.Full), nil, bmc.LoginUnsent, sim.Account{Password: old}},
		"bad info":       {fault(""), []any{"ipmi_priv_level", "king"}, bmc.LoginUnsent, sim.Account{Password: old}},
		"wrong password": {fault(""), []any{"ipmi_password", "wrong"}, bmc.LoginRefused, sim.Account{Password: old, Refused: 1, MostRefused: 1}},
		"mute":           {fault(sim.MuteLogin), []any{"ipmi_username", "x"}, bmc.LoginUnanswered, sim.Account{Password: old, Refused: 1, MostRefused: 1}},
		"broken suite":   {fault(sim.Suite17Empty), nil, bmc.LoginUnanswered, sim.Account{Password: old, Refused: 1, MostRefused: 1}},
		"operator":       {fault(""), []any{"ipmi_priv_level", "OPERATOR"}, bmc.ChangeRefused, sim.Account{Password: old}},
		"pyghmi":         {fault(sim.Pyghmi), nil, bmc.ChangeRefused, sim.Account{Password: old}},
		"busy":           {reacts(sim.IsBusy), nil, bmc.ChangeRefused, sim.Account{Password: old}},
		"vague":          {reacts(sim.TimesOut), nil, bmc.ChangeUnknown, sim.Account{Password: old}},
		"lost answer":    {reacts(sim.LosesAnswer), nil, bmc.ChangeUnknown, sim.Account{Password: newPassword, Changes: 1}},
		"refuses":        {mishandles(sim.PasswordRefuses), nil, bmc.ChangeRefused, sim.Account{Password: old, Changes: 1}},
		"strict":         {mishandles(sim.PasswordStrict), nil, succeeds, sim.Account{Password: newPassword, Changes: 1}},
		"ignores":        {mishandles(sim.PasswordIgnores), nil, succeeds, sim.Account{Password: old, Changes: 1}},
		"misreports":     {mishandles(sim.PasswordMisreports), nil, bmc.ChangeRefused, sim.Account{Password: newPassword, Changes: 1}},
		"garbles":        {mishandles(sim.PasswordGarbles), nil, succeeds, sim.Account{Password: newPassword[:14], Changes: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			onFakeClock(t, func(t *testing.T) {
				f, d := fleet(t, nil), started(t, quick()).Driver()
				b := f.BMC(0)
				c.prepare(b)
				err := d.Password.SetPassword(t.Context(), at(f.Addr(0), c.info...), newPassword, bmctest.Permit{})
				assert.Equal(t, c.want, failureOf(t, err), "%v", err)
				require.NoError(t, b.SetPasswordFault(""))
				assert.Equal(t, c.account, b.Account())
				assert.LessOrEqual(t, b.Reacted(), 1)
				assert.Zero(t, b.Sessions())
			})
		})
	}
}

// otherMachine expects a machine that no BMC has.
type otherMachine struct{}

func (otherMachine) Expected(*node.Node) node.Identity {
	return node.Identity{GUID: node.ParseGUID("5f3a1c2e-7b44-4d19-9a60-0c8e2d7f4b11")}
}
func (otherMachine) Reconsider(context.Context, *node.Node) error { return bmc.ErrOtherMachine }
func (otherMachine) Host(*node.Node) string                       { return "" }

func TestAPasswordIsNotChangedWithoutTheRight(t *testing.T) { // S10, I2
	onFakeClock(t, func(t *testing.T) {
		f, cfg := fleet(t, nil), quick()
		n, d := at(f.Addr(0)), started(t, cfg).Driver()
		require.ErrorIs(t, d.Password.SetPassword(t.Context(), n, newPassword, nil), bmc.ErrPermit)
		assert.Equal(t, bmc.LoginUnsent, failureOf(t, d.Password.SetPassword(t.Context(), n, newPassword+"17", bmctest.Permit{})))

		cfg.Witness = otherMachine{}
		err := started(t, cfg).Driver().Password.SetPassword(t.Context(), n, newPassword, bmctest.Permit{})
		require.ErrorIs(t, err, bmc.ErrOtherMachine)
		assert.Equal(t, bmc.ChangeRefused, failureOf(t, err))
		assert.Zero(t, f.BMC(0).Account().Changes)
	})
}

func TestAnotherUsersPasswordIsNotChanged(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f := fleet(t, func(c *sim.Config) {
			c.Answer = func(_, _, cmd byte, _ []byte) []byte {
				return map[byte][]byte{cmdSessionInfo: {0, 1, 4, 1, 3, 4, 1}, cmdUserName: []byte("\x00other\x00"), cmdSetPassword: {0}}[cmd]
			}
		})
		err := started(t, quick()).Driver().Password.SetPassword(t.Context(), at(f.Addr(0)), newPassword, bmctest.Permit{})
		assert.Equal(t, bmc.ChangeRefused, failureOf(t, err))
	})
}

func TestATrialAndTheReadingsLeaveEachOtherAlone(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f, e := fleet(t, func(c *sim.Config) { c.BMCs = 1 }), started(t, quick())
		b, n, d := f.BMC(0), at(f.Addr(0)), e.Driver()
		old := handles(t, e, f)
		require.Zero(t, sweep(t, old).failed.Load())
		require.Error(t, d.Password.TryLogin(t.Context(), n, "wrong"))
		require.NoError(t, b.SetPasswordFault(sim.PasswordDelays))
		require.NoError(t, d.Password.SetPassword(t.Context(), n, newPassword, bmctest.Permit{}))
		require.Zero(t, sweep(t, old).failed.Load())
		assert.EqualValues(t, 1, e.Stats().Handshakes, "the readings have kept their session")

		// The new password is stored too early, and is refused until the readings rest.
		old[0].Close()
		stored := at(f.Addr(0), "ipmi_password", newPassword)
		h, err := d.Poller.Prepare(stored)
		require.NoError(t, err)
		for range 2 {
			_, err = d.Power.PowerState(bmc.Insist(t.Context()), stored)
			require.True(t, bmc.Denied(err), "%v", err)
		}
		time.Sleep(4 * time.Minute)
		require.EqualValues(t, 1, sweep(t, []bmc.Handle{h}).failed.Load())

		require.NoError(t, d.Password.TryLogin(t.Context(), stored, newPassword))
		assert.Zero(t, sweep(t, []bmc.Handle{h}).failed.Load())
	})
}

func TestRefusalsOfTheOldPasswordDoNotHoldTheNewOneBack(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f, d := fleet(t, nil), started(t, quick()).Driver()
		f.BMC(0).SetPassword(newPassword)
		for range 2 {
			_, err := d.Power.PowerState(bmc.Insist(t.Context()), at(f.Addr(0)))
			require.True(t, bmc.Denied(err), "%v", err)
		}
		require.NoError(t, d.Password.TryLogin(t.Context(), at(f.Addr(0)), newPassword))
		time.Sleep(time.Second)
		h, err := d.Poller.Prepare(at(f.Addr(0), "ipmi_password", newPassword))
		require.NoError(t, err)
		assert.Zero(t, sweep(t, []bmc.Handle{h}).failed.Load())
	})
}

func TestOpenIPMIChangesItsPassword(t *testing.T) {
	o, d := startOpenIPMI(t, ""), started(t, patient()).Driver()
	n := at(o.addr, "ipmi_password", "secret")
	require.True(t, testwait.Poll(testwait.Timeout, func() bool { return d.Password.TryLogin(t.Context(), n, "secret") == nil }))
	logsIn := func(user, password string) bool {
		args := fmt.Sprintf("-I lanplus -C 3 -N 5 -L USER -H %s -p %d", o.addr.Addr(), o.addr.Port())
		return exec.Command("ipmitool", append(strings.Fields(args), "-U", user, "-P", password, "mc", "info")...).Run() == nil
	}
	for _, setUp := range []string{"user set name 3 other", "user set password 3 theirs", "user priv 3 3 1", "user enable 3"} {
		ipmitool(t, o.addr, "secret", strings.Fields(setUp)...)
	}
	require.True(t, logsIn("other", "theirs"))

	old := "secret"
	for _, password := range []string{newPassword, `16 bytes "\'$~!&`, "8 bytes."} {
		require.NoError(t, d.Password.SetPassword(t.Context(), n, password, bmctest.Permit{}))
		assert.True(t, logsIn("admin", password))
		assert.False(t, logsIn("admin", old))
		require.NoError(t, d.Password.TryLogin(t.Context(), n, password))
		assert.Equal(t, bmc.LoginRefused, failureOf(t, d.Password.TryLogin(t.Context(), n, old)))

		n, old = at(o.addr, "ipmi_password", password), password
		_, err := d.Power.PowerState(t.Context(), n)
		require.NoError(t, err)
	}

	operator := at(o.addr, "ipmi_username", "other", "ipmi_password", "theirs", "ipmi_priv_level", "OPERATOR")
	assert.Equal(t, bmc.ChangeRefused, failureOf(t, d.Password.SetPassword(t.Context(), operator, newPassword, bmctest.Permit{})))
	assert.True(t, logsIn("other", "theirs"))
	for range 80 { // more than it has slots
		require.NoError(t, d.Password.TryLogin(t.Context(), n, old))
	}
}

// The other tests rely on a simulator that notices a third refusal, although the driver breaks such a login off.
func TestThreeWrongPasswordsLockTheSimulatedAccount(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f, d := fleet(t, nil), started(t, quick()).Driver()
		require.NoError(t, f.BMC(0).SetFault(sim.Lockout))
		for _, password := range []string{"wrong", "wrong", "wrong", "password"} {
			assert.Equal(t, bmc.LoginRefused, failureOf(t, d.Password.TryLogin(t.Context(), at(f.Addr(0)), password)))
		}
		assert.Equal(t, 4, f.BMC(0).Account().MostRefused)
	})
}
