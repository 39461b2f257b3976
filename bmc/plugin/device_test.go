// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

func TestAProgramPassesTheSuiteForDevices(t *testing.T) {
	slow.Test(t, "a real process needs the real clock")
	bmctest.RunDevice(t, func(t *testing.T, test func(*testing.T)) { test(t) }, func(t *testing.T) bmctest.Device {
		quick := func(r rig) { r.driver["pdu"].callTime = 2 * time.Second }
		r, restarted := newRig(t, quick), newRig(t)
		unused := []rig{r, restarted}
		device := bmctest.Device{
			Start: func() *bmc.Driver {
				defer func() { unused = unused[1:] }()
				return unused[0].parts()
			},
			ChangePassword: func() {
				r.put("error", badLogin)
				restarted.put("error", badLogin)
			},
			RefusedLogins: func() int { return len(r.get("errors") + restarted.get("errors")) },
		}
		for i := range 24 {
			r.put(fmt.Sprint("outlet ", i), "slow")
			device.Nodes = append(device.Nodes, outlet(fmt.Sprint(i)))
		}
		for i, fault := range []string{"vague", "dies", "rubbish", "pauses"} {
			device.Faults = append(device.Faults, func() { r.put(fmt.Sprint("outlet ", i), fault) })
		}
		return device
	})
}

func TestABadAnswerFailsOnlyItsCall(t *testing.T) { // S24
	r := newRig(t)
	for fault, quoted := range map[string]string{"vague": "maybe", "mistyped": `"state":1`} {
		failure := r.poll(t, fault)
		require.ErrorContains(t, failure, quoted)
		assert.Equal(t, health.BadAnswer, bmc.ContactOf(failure))
	}
	require.Nil(t, r.poll(t, "1"))
	assert.Zero(t, r.driver["pdu"].failures.Load())
}

func TestAReadingSurvivesTheCrashOfAnotherDevice(t *testing.T) {
	r := newRig(t, func(r rig) { r.put("parallel", 1000) })
	var bystander sync.WaitGroup
	bystander.Go(func() { assert.Nil(t, r.poll(t, "pauses")) })
	testwait.Until(t, "the call", func() bool { return r.get("pid") != "" })
	assert.EqualValues(t, maxParallel, r.driver["pdu"].parallel.Load())

	other := outlet("dies")
	other.DriverInfo[keyPort] = "2"
	_, err := r.PowerState(t.Context(), other)
	r.put("go on", true)
	bystander.Wait()
	require.ErrorIs(t, err, errCrashes)
	assert.Contains(t, r.get("log"), "power for 127.0.0.1:2 was open")
}

func TestADeviceRestsAfterTwoStallsAndIsBlamedOnlyIfOthersWork(t *testing.T) { // S24
	reading := func(address, system string) request {
		return request{machine: &machine{Address: address, System: system}, isPoll: true}
	}
	for _, othersWork := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			p := newProgram("", "pdu")
			for _, system := range []string{"1", "2"} {
				q := reading("bad", system)
				_, leave, unasked := p.awaitTurn(t.Context(), q)
				require.Nil(t, unasked)
				p.judge(q, answer{}, hangError{errEnded, q.machine}, callTime)
				leave()
				p.stalls.clear(reading("sound", "1").machine, othersWork)
			}
			_, failure := p.stalls.admit(reading("bad", "3"))
			require.ErrorIs(t, failure, errHangs)
			assert.Equal(t, !othersWork, failure.Unasked)

			time.Sleep(callTime)
			for _, want := range []time.Duration{0, trialPause} {
				wait, failure := p.stalls.admit(reading("bad", "3"))
				require.Nil(t, failure)
				assert.Equal(t, want, wait, "one trial at a time")
			}

			time.Sleep(longTrial)
			wait, _ := p.stalls.admit(reading("bad", "3"))
			assert.Equal(t, othersWork, wait > 0, "only the blamed wait for a trial that hangs")
		})
	}
}

func TestACommandReachesADeviceWhoseReadingsStillRest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, command := newProgram("", "pdu"), request{Call: callSetPower, machine: &machine{Address: "bad"}}
		for range 5 {
			time.Sleep(callTime)
			p.judge(command, answer{}, hangError{errEnded, command.machine}, callTime)
			p.stalls.clear(&machine{Address: "sound"}, true)
		}
		_, failure := p.stalls.admit(command)
		require.NotNil(t, failure, "the other devices catch up first")

		time.Sleep(callTime / 2)
		_, failure = p.stalls.admit(request{machine: command.machine, isPoll: true})
		assert.NotNil(t, failure)
		wait, failure := p.stalls.admit(command)
		assert.Nil(t, failure)
		assert.Zero(t, wait)
	})
}

func TestTheLoginsOfADeviceShareItsBudget(t *testing.T) {
	r := newRig(t)
	r.put("error", badLogin)
	for i := range 5 {
		n, s := outlet(fmt.Sprint(i)), make(sink, 1)
		n.DriverInfo[keyUsername] = fmt.Sprint("user", i)
		h, err := r.Prepare(n)
		require.NoError(t, err)
		defer h.Close()
		h.Poll(s)
		require.Error(t, <-s)
	}
	assert.Len(t, r.get("errors"), 2)
}

func TestAVerificationDoesNotRepeatWhatMayBeAWrongPassword(t *testing.T) {
	r, n := newRig(t), outlet("1")
	r.put("error", failed)
	for _, repeats := range []bool{true, false} {
		_, err := r.PowerState(t.Context(), n)
		var failure *bmc.Error
		require.ErrorAs(t, err, &failure)
		assert.Equal(t, repeats, failure.Later)
		n.ProvisionState = node.Verifying
	}
}

func TestACheckNamesEachBreachAndOnlyReads(t *testing.T) { // B1
	r := newRig(t)
	check, err := NewCheck(r.driver["pdu"].path, outlet("1"), slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	defer check.Close()

	for fault, named := range map[string]string{"dies": "has ended", "rubbish": "JSON", "stranger": "open call", "vague": "maybe"} {
		r.put("outlet 1", fault)
		_, err := check.Power(t.Context())
		require.ErrorContains(t, err, named)
		assert.NotContains(t, err.Error(), password)
	}
	r.put("outlet 1", "")
	r.put("device", "floppy")
	_, err = check.Boot(t.Context())
	require.ErrorContains(t, err, "floppy")
	_, err = check.Exit(t.Context())
	require.NoError(t, err)
	assert.Empty(t, r.get("commands"))
}

func TestAPasswordThatMayBeWrongIsNotTriedForEachOutlet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, tries := newProgram("", "pdu"), 0
		for reading := range 2400 { // of 24 outlets, for 75 minutes
			time.Sleep(45 * time.Second / 24)
			q := request{machine: &machine{Address: "pdu", System: fmt.Sprint(reading % 24)}, isPoll: true}
			if _, leave, unasked := p.awaitTurn(t.Context(), q); unasked == nil {
				tries++
				p.judge(q, answer{Error: failed, MaybeLogin: true}, nil, time.Second/10)
				leave()
			}
		}
		assert.Less(t, tries, 30)
	})
}
