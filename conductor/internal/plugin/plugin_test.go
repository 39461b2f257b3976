// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/internal/slow"
	"ferrite/internal/testwait"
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
		"dies": "last words", "rubbish": "trying", "endless": "more than 16384 bytes", "stranger": "open call", "vague": "maybe",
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
	_, err := r.PowerState(t.Context(), outlet("1"))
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
	permit, result, calls := new(revocable), make(chan error), r.driver["pdu"].calls
	go func() { result <- r.SetPower(t.Context(), outlet("1"), bmc.On, permit) }()
	testwait.Until(t, "the command waits", func() bool {
		calls.mu.Lock()
		defer calls.mu.Unlock()
		return calls.devices["127.0.0.1"].users == 2
	})

	permit.revoked.Store(true)
	resume()
	require.ErrorIs(t, <-result, bmc.ErrPermit)
	assert.Empty(t, r.get("commands"))
}

func TestTheQueueAdmitsOneCallForEachDevice(t *testing.T) {
	for _, c := range []struct{ devices, parallel, want int64 }{{2, 7, 2}, {100, 7, 7}, {100, 0, 1}, {100, 1000, 64}} {
		synctest.Test(t, func(t *testing.T) {
			var parallel, inside atomic.Int64
			parallel.Store(c.parallel)
			q := newQueue()
			ctx, cancel := context.WithCancel(t.Context())
			for i := range int64(100) {
				go func() {
					if leave, err := q.enter(ctx, fmt.Sprint(i%c.devices), &parallel); err == nil {
						inside.Add(1)
						<-ctx.Done()
						leave()
					}
				}()
			}
			synctest.Wait()
			assert.Equal(t, c.want, inside.Load())

			cancel()
			synctest.Wait()
			assert.Empty(t, q.devices)
		})
	}
}

func TestAnOutletMayBeANumber(t *testing.T) { // S15
	for _, system := range []any{"3", 3.0, json.Number("3")} {
		n := outlet("")
		n.Interfaces, n.DriverInfo[keySystem] = map[string]string{"power": Interface}, system
		assert.Equal(t, "127.0.0.1:0/3", node.Drivers{Interface: &skills}.MachineOf(n))
	}
}
