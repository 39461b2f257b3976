// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/internal/sim"
	"ferrite/node/inventory/health"
)

// onlySuite17 checks a BMC that was away when suite 17 was offered to it.
func onlySuite17(t *testing.T, e *Client, f *sim.Fleet) {
	h := prepare(t, e, at(f.Addr(0)))
	f.BMC(0).SetDead(true)
	require.Error(t, read(t, h).err)

	f.BMC(0).SetDead(false)
	assert.Equal(t, 3, truthful(t, f.BMC(0), h, 3))
}

// operatorRole checks that each refusal names the remedy, and that the remedy works.
func operatorRole(t *testing.T, e *Client, f *sim.Fleet) {
	power := e.Driver().Power
	const requests = 8 // the status varies
	for range requests {
		_, err := power.PowerState(bmc.Insist(t.Context()), at(f.Addr(0)))
		require.ErrorContains(t, err, "ipmi_priv_level=OPERATOR")
	}
	assert.EqualValues(t, requests, e.Stats().Handshakes, "a second try could lock the account")

	n := at(f.Addr(0), "ipmi_priv_level", "OPERATOR")
	require.NoError(t, power.SetPower(t.Context(), n, bmc.On, bmctest.Permit{}))
	assert.True(t, f.BMC(0).Power())
}

func TestFreeIPMIsNeedlessWorkaroundsAreAcceptedAndSkipNoCheck(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f := fleet(t, func(c *sim.Config) { c.BMCs = 1 })
		power := started(t, patient()).Driver().Power
		const quirks = "endianseq,noauthcodecheck,ipmiping"

		_, err := power.PowerState(t.Context(), at(f.Addr(0), "ipmi_quirks", quirks))
		require.NoError(t, err)
		_, err = power.PowerState(t.Context(), at(f.Addr(0), "ipmi_quirks", quirks, "ipmi_password", "wrong"))
		assert.ErrorIs(t, err, bmc.ErrLogin)
	})
}

func TestASingleTryDoesNotWaitForAFreeSession(t *testing.T) { // S21
	onFakeClock(t, func(t *testing.T) {
		f := fleet(t, func(c *sim.Config) { c.BMCs = 1 })
		require.NoError(t, f.BMC(0).SetFault(sim.Full))
		e := started(t, patient())

		for range 2 { // the second one meets the back-off
			began := time.Now()
			_, err := e.Driver().Power.PowerState(bmc.RetryUntil(t.Context(), began), at(f.Addr(0)))
			assert.Equal(t, health.NoSession, bmc.ContactOf(err))
			assert.Less(t, time.Since(began), time.Second)
		}
	})
}

func TestACallThatTheBMCDeclinesIsNoSilence(t *testing.T) { // S21
	onFakeClock(t, func(t *testing.T) {
		f := fleet(t, func(c *sim.Config) { c.BMCs = 1 })
		f.BMC(0).SetRefusePower(true)
		e := started(t, patient())

		err := e.Driver().Power.SetPower(t.Context(), at(f.Addr(0)), bmc.On, bmctest.Permit{})
		assert.Equal(t, health.BadAnswer, bmc.ContactOf(err))
	})
}

func TestAPingNeedsNoLogin(t *testing.T) { // S21
	onFakeClock(t, func(t *testing.T) {
		f := fleet(t, func(c *sim.Config) { c.BMCs = 1 })
		e := started(t, patient())
		n := at(f.Addr(0), "ipmi_password", "wrong")
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()

		require.NoError(t, e.Driver().Ping(ctx, n))
		f.BMC(0).SetDead(true)
		require.Error(t, e.Driver().Ping(ctx, n))
		assert.Zero(t, e.Stats().Handshakes)
	})
}
