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
	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

const newPassword = "Kq7mW4-zT9xH2bR"

// How a call has ended.
const (
	succeeds = "succeeds"
	refused  = "the login is refused"
	silent   = "silent"
	declined = "declined"
	unknown  = "unknown"
)

func failureOf(t *testing.T, err error) string {
	t.Helper()
	if err == nil {
		return succeeds
	}
	assert.NotContains(t, err.Error(), newPassword)
	switch b, _ := errors.AsType[*bmc.Error](err); {
	case bmc.JustRefused(err):
		return refused
	case b != nil && b.Unknown:
		return unknown
	case b != nil && b.Later, errors.Is(err, bmc.ErrNoSlot):
		return silent
	default:
		return declined
	}
}

func tryLogin(t *testing.T, d *bmc.Driver, n *node.Node, password string) error {
	n = n.Clone()
	n.DriverInfo = node.With(n.DriverInfo, "ipmi_password", password)
	return d.Password.LogIn(bmc.Insist(t.Context()), n)
}

func TestAPasswordIsChanged(t *testing.T) {
	for _, fault := range []sim.Fault{
		"", sim.Duplicate, sim.Late, sim.Reordered, sim.Padding, sim.OpenBMC, sim.Suite17Role, sim.Suite17Full, sim.Suite17Only, sim.Password16,
		sim.Checksums, sim.Gaps, sim.Supermicro20, sim.Sun20, sim.MuteCapabilities, sim.Suite17User,
	} {
		t.Run(string(fault), func(t *testing.T) {
			onFakeClock(t, func(t *testing.T) {
				f, d := fleet(t, nil), started(t, quick()).Driver()
				b, n := f.BMC(0), at(f.Addr(0))
				require.NoError(t, b.SetFault(fault))

				require.NoError(t, d.Password.SetPassword(t.Context(), n, newPassword, bmctest.Permit{}))
				require.NoError(t, tryLogin(t, d, n, newPassword))
				assert.Equal(t, sim.Account{Password: newPassword, Changes: 1}, b.Account())
				assert.Equal(t, 1, b.Sessions())
				assert.Equal(t, refused, failureOf(t, tryLogin(t, d, n, "password")))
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
		want    string
		account sim.Account
	}{
		"dead":           {func(b *sim.BMC) { b.SetDead(true) }, nil, silent, sim.Account{Password: old}},
		"full":           {fault(sim.Full), nil, silent, sim.Account{Password: old}},
		"bad info":       {fault(""), []any{"ipmi_priv_level", "king"}, declined, sim.Account{Password: old}},
		"wrong password": {fault(""), []any{"ipmi_password", "wrong"}, refused, sim.Account{Password: old, Refused: 1, MostRefused: 1}},
		"mute":           {fault(sim.MuteLogin), []any{"ipmi_username", "x"}, declined, sim.Account{Password: old, Refused: 3, MostRefused: 3}},
		"broken suite":   {fault(sim.Suite17Empty), nil, succeeds, sim.Account{Password: newPassword, Changes: 1, Refused: 1, MostRefused: 1}},
		"operator":       {fault(""), []any{"ipmi_priv_level", "OPERATOR"}, declined, sim.Account{Password: old}},
		"pyghmi":         {fault(sim.Pyghmi), nil, declined, sim.Account{Password: old}},
		"busy":           {reacts(sim.IsBusy), nil, silent, sim.Account{Password: old}},
		"vague":          {reacts(sim.TimesOut), nil, unknown, sim.Account{Password: old}},
		"lost answers":   {reacts(sim.LosesAnswer), nil, unknown, sim.Account{Password: newPassword, Changes: 3}},
		"refuses":        {mishandles(sim.PasswordRefuses), nil, declined, sim.Account{Password: old, Changes: 1}},
		"strict":         {mishandles(sim.PasswordStrict), nil, succeeds, sim.Account{Password: newPassword, Changes: 1}},
		"ignores":        {mishandles(sim.PasswordIgnores), nil, succeeds, sim.Account{Password: old, Changes: 1}},
		"misreports":     {mishandles(sim.PasswordMisreports), nil, declined, sim.Account{Password: newPassword, Changes: 1}},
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
		assert.Equal(t, declined, failureOf(t, d.Password.SetPassword(t.Context(), n, newPassword+"17", bmctest.Permit{})))

		cfg.Witness = otherMachine{}
		err := started(t, cfg).Driver().Password.SetPassword(t.Context(), n, newPassword, bmctest.Permit{})
		require.ErrorIs(t, err, bmc.ErrOtherMachine)
		assert.Equal(t, declined, failureOf(t, err))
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
		assert.Equal(t, declined, failureOf(t, err))
	})
}

func TestANewPasswordBeginsWithTheSuiteThatWorks(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f, d := fleet(t, nil), started(t, quick()).Driver()
		b, n := f.BMC(0), at(f.Addr(0))
		require.NoError(t, b.SetFault(sim.Suite17Empty))
		require.NoError(t, d.Password.SetPassword(t.Context(), n, newPassword, bmctest.Permit{}))
		time.Sleep(5 * time.Minute)
		require.NoError(t, tryLogin(t, d, n, newPassword))
		assert.Equal(t, 1, b.Account().Refused, "only the first login has tried suite 17")
	})
}

func TestTheReadingsObeyACountThatIsNewerThanTheirLogin(t *testing.T) { // S28
	onFakeClock(t, func(t *testing.T) {
		f, d := fleet(t, nil), started(t, quick()).Driver()
		n := at(f.Addr(0))
		require.NoError(t, tryLogin(t, d, n, "password"))
		time.Sleep(time.Second)
		for range 2 {
			require.Equal(t, refused, failureOf(t, tryLogin(t, d, n, "wrong")))
			n.Refused = n.Refused.Add(time.Now(), true)
		}
		h, err := d.Poller.Prepare(n)
		require.NoError(t, err)
		assert.EqualValues(t, 1, sweep(t, []bmc.Handle{h}).failed.Load())
		time.Sleep(node.RefusalWindow + time.Minute)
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
		require.NoError(t, tryLogin(t, d, at(f.Addr(0)), newPassword))
		time.Sleep(time.Second)
		h, err := d.Poller.Prepare(at(f.Addr(0), "ipmi_password", newPassword))
		require.NoError(t, err)
		assert.Zero(t, sweep(t, []bmc.Handle{h}).failed.Load())
	})
}

func TestOpenIPMIChangesItsPassword(t *testing.T) {
	o, d := startOpenIPMI(t, ""), started(t, patient()).Driver()
	n := at(o.addr, "ipmi_password", "secret")
	require.True(t, testwait.Poll(testwait.Timeout, func() bool { return tryLogin(t, d, n, "secret") == nil }))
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
		require.NoError(t, tryLogin(t, d, n, password))
		assert.Equal(t, refused, failureOf(t, tryLogin(t, d, n, old)))

		n, old = at(o.addr, "ipmi_password", password), password
		_, err := d.Power.PowerState(t.Context(), n)
		require.NoError(t, err)
	}

	operator := at(o.addr, "ipmi_username", "other", "ipmi_password", "theirs", "ipmi_priv_level", "OPERATOR")
	assert.Equal(t, declined, failureOf(t, d.Password.SetPassword(t.Context(), operator, newPassword, bmctest.Permit{})))
	assert.True(t, logsIn("other", "theirs"))
	for range 80 { // more than it has slots
		require.NoError(t, tryLogin(t, d, n, old))
	}
}

// The other tests rely on a simulator that notices a third refusal, although the driver breaks such a login off.
func TestThreeWrongPasswordsLockTheSimulatedAccount(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f, d := fleet(t, nil), started(t, quick()).Driver()
		require.NoError(t, f.BMC(0).SetFault(sim.Lockout))
		for _, password := range []string{"wrong", "wrong", "wrong", "password"} {
			assert.Equal(t, refused, failureOf(t, tryLogin(t, d, at(f.Addr(0)), password)))
		}
		assert.Equal(t, 4, f.BMC(0).Account().MostRefused)
	})
}
