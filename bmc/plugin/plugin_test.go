// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"encoding/json"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

func TestAProgramPassesTheSuite(t *testing.T) {
	bmctest.Run(t, func(t *testing.T) bmctest.Harness {
		r := newRig(t)
		return bmctest.Harness{
			Driver: r.parts(), Node: outlet("1"), Bad: outlet(strings.Repeat("1", maxValue+1)),
			On:        func() bool { return r.get("state") == "on" },
			SetOn:     func(on bool) { r.put("state", map[bool]string{true: "on", false: "off"}[on]) },
			Mutations: func() int { return len(r.get("commands")) },
			Silence:   func() { r.put("error", failed) },
		}
	})
}

func TestABrokenProgramIsRestartedAndBlamesNoNode(t *testing.T) { // S24
	for fault, logged := range map[string]string{
		"dies": "last words", "rubbish": "trying", "endless": "more than 16384 bytes", "stranger": "open call",
	} {
		t.Run(fault, func(t *testing.T) {
			r := newRig(t)
			assert.True(t, r.poll(t, fault).Unasked)
			require.Nil(t, r.poll(t, "1"))
			assert.Contains(t, r.get("log"), logged)
			assert.NotContains(t, r.get("log"), password)
			assert.EqualValues(t, 1, r.driver["pdu"].failures.Load())
		})
	}
}

func TestAProgramThatHangsIsRestarted(t *testing.T) {
	slow.Test(t, "a real process needs the real clock")
	r := newRig(t, func(r rig) { r.driver["pdu"].callTime = 2 * time.Second })
	assert.True(t, r.poll(t, "pauses").Unasked)
	require.Nil(t, r.poll(t, "1"))
	assert.Contains(t, r.get("log"), "has not answered")
}

func TestAnotherVersionIsRefused(t *testing.T) {
	r := newRig(t, func(r rig) { r.put("version", 2) })
	assert.Contains(t, r.get("log"), `wanted \"version\": 1`)
	assert.Zero(t, r.metrics()[0].Value)
}

func TestARefusedLoginRestsAndShowsNoSecret(t *testing.T) {
	t.Setenv("FERRITE_JOIN_TOKEN", "1")
	r := newRig(t)
	r.put("error", badLogin)
	first := r.poll(t, "1")
	require.ErrorIs(t, first, bmc.ErrLogin)
	assert.False(t, first.Unasked)
	assert.NotContains(t, first.Error(), "FERRITE_JOIN")
	assert.Equal(t, 1, strings.Count(first.Error(), node.Masked), "the password is only in the call: %v", first)

	r.put("error", "")
	assert.True(t, r.poll(t, "2").Unasked, "the neighbour has the same login")
	_, err := r.PowerState(bmc.Insist(t.Context()), outlet("1"))
	require.NoError(t, err)
	assert.Nil(t, r.poll(t, "2"))
}

type briefPermit struct{ bmctest.Permit }

func (briefPermit) Left() time.Duration { return 100 * time.Millisecond }

func TestAPausedProgramSendsNothingAfterItsCommandHasReturned(t *testing.T) { // S24
	r := newRig(t)
	ctx, cancel := context.WithCancel(t.Context())
	result := make(chan error)
	go func() { result <- r.SetPower(ctx, outlet("pauses"), bmc.On, briefPermit{}) }()
	resume := r.halt(t)
	cancel()

	var lost *bmc.Error
	require.ErrorAs(t, <-result, &lost)
	assert.True(t, lost.Unknown)
	resume()
	require.Nil(t, r.poll(t, "1"))
	assert.Empty(t, r.get("commands"))
}

type revocable struct {
	bmctest.Permit
	revoked atomic.Bool
}

func (p *revocable) Live() bool { return !p.revoked.Load() }

func TestACommandTakesItsPermitAfterTheWait(t *testing.T) { // S24
	r := newRig(t)
	go r.PowerState(t.Context(), outlet("pauses"))
	resume := r.halt(t)
	permit, result, calls := new(revocable), make(chan error), &r.driver["pdu"].calls
	go func() { result <- r.SetPower(t.Context(), outlet("1"), bmc.On, permit) }()
	testwait.Until(t, "the command waits", func() bool { return calls.Waiting() == 1 })

	permit.revoked.Store(true)
	resume()
	require.ErrorIs(t, <-result, bmc.ErrPermit)
	assert.Empty(t, r.get("commands"))
}

func TestAnOutletMayBeANumber(t *testing.T) { // S15
	for _, system := range []any{"3", 3.0, json.Number("3")} {
		n := outlet("")
		n.Interfaces, n.DriverInfo[keySystem] = map[string]string{"power": Interface}, system
		assert.Equal(t, "127.0.0.1:0/3", node.Drivers{Interface: &skills}.MachineOf(n))
	}
}
