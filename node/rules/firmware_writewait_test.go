// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func recordedOff(t *testing.T, state node.State) *replay {
	r := installed(t, state)
	r.n.PowerState = node.PowerOff
	r.env.Policy.ForcePower = true
	r.env.Policy.History = true
	r.env.Facts.PowerSync = true
	return r
}

// cutsAfter sends a message that calls for a cut, as an actor does, and reports whether the cut has begun.
func (r *replay) cutsAfter(pause time.Duration, m node.Msg, sign node.WriteSign) bool {
	r.t.Helper()
	r.env.Now = r.env.Now.Add(pause)
	d, err := Step(r.env, r.n, m)
	require.NoError(r.t, err)
	require.True(r.t, d.UnaskedCut)

	r.send(node.LookedBeforeCut{Msg: m, Rev: r.n.Rev, Write: node.FirmwareWrite{Sign: sign, Task: "JID_1"}})
	require.False(r.t, r.n.Maintenance)
	return r.n.Intent != nil
}

func (r *replay) foundOn() node.Msg { return node.SyncSample{Rev: r.n.Rev, State: node.PowerOn} }

func TestTheWaitForAWriteIsBounded(t *testing.T) { // P12
	for _, c := range []struct {
		first, then node.WriteSign
		minutes     int
	}{
		{node.WriteNone, node.WriteNone, 0},
		{node.WriteBooting, node.WriteBooting, 0},
		{node.WriteRunning, node.WriteNone, 1},
		{node.WriteScheduled, node.WriteScheduled, 10},
		{node.WriteUnreadable, node.WriteUnreadable, 10},
		{node.WriteScheduled, node.WriteRunning, 120},
		{node.WriteRunning, node.WriteUnreadable, 120},
		{node.WriteRunning, node.WriteBooting, 120},
	} {
		r := recordedOff(t, node.Manageable)
		minutes := 0
		for sign := c.first; minutes < 200 && !r.cutsAfter(time.Minute, r.foundOn(), sign); sign = c.then {
			require.Contains(t, r.n.LastError, "firmware write")
			require.Zero(t, r.n.SyncFails)
			r.takeOver()
			minutes++
		}
		require.Equal(t, c.minutes, minutes, c)

		r.answer()
		require.Empty(t, r.n.LastError)
		require.False(t, hasWriteWait(r.n))
	}
}

func TestAFailedCutBeginsNoSecondWait(t *testing.T) { // P12
	r := recordedOff(t, node.Manageable)
	require.False(t, r.cutsAfter(0, r.foundOn(), node.WriteRunning))
	r.n.SyncFails = r.env.Policy.MaxRetries // the BMC was silent for a while

	for try := range r.env.Policy.MaxRetries {
		require.True(t, r.cutsAfter(2*time.Hour, r.foundOn(), node.WriteRunning))
		failed := r.effects[try].Done()
		failed.Err = "refused"
		r.send(failed)
	}

	r.send(r.foundOn())
	require.True(t, r.n.Maintenance)
	require.False(t, hasWriteWait(r.n))
}

func TestAWaitCommitsOnceAndKeepsAFailure(t *testing.T) { // P12
	r := recordedOff(t, node.DeployFailed)
	r.n.SetError(node.NoNote, "No disk.")
	require.False(t, r.cutsAfter(0, r.foundOn(), node.WriteRunning))
	require.Regexp(t, `JID_1.* No disk\.$`, r.n.LastError)

	waiting := r.n
	require.False(t, r.cutsAfter(time.Minute, r.foundOn(), node.WriteRunning))
	require.Same(t, waiting, r.n)

	r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOff})
	require.Equal(t, "No disk.", r.n.LastError)
	require.False(t, hasWriteWait(r.n))
}

func TestAMissedDeadlineWaitsForAWrite(t *testing.T) { // P12
	for retry, ends := range map[time.Duration]node.State{0: node.CleanFailed, time.Minute: node.Cleaning} {
		r := recordedOff(t, node.Manageable)
		r.env.Policy.BootRetry = retry
		r.env.Policy.AutomatedClean = true
		r.env.Policy.OffInCleanFail = true
		r.send(node.SetProvision{Verb: "provide"})
		for len(r.effects) > 0 {
			r.answer()
		}

		require.False(t, r.cutsAfter(time.Hour, node.Activated{}, node.WriteRunning))
		require.Equal(t, node.CleanWait, r.n.ProvisionState)
		require.False(t, r.n.Paused.Late(r.env.Now))

		require.True(t, r.cutsAfter(2*time.Hour, node.Activated{}, node.WriteRunning))
		require.Equal(t, ends, r.n.ProvisionState)
		require.False(t, hasWriteWait(r.n))
	}
}

func TestARestartDuringAWaitRaisesNoDoubt(t *testing.T) { // L6
	r := recordedOff(t, node.Available)
	require.False(t, r.cutsAfter(0, r.foundOn(), node.WriteRunning))

	r.env.Facts.Unconfirmed = true
	r.env.Facts.Trust.Restarted = r.n.Rev + 1
	d, err := Step(r.env, r.n, r.foundOn())
	require.NoError(t, err)
	require.Empty(t, d.Evidence)
	require.Empty(t, d.Effects)
}

func TestAStartWaitsOnlyForAWriteThatWasSeenRunning(t *testing.T) { // P12
	for _, c := range []struct {
		first, then node.WriteSign
		minutes     int
	}{
		{node.WriteScheduled, node.WriteScheduled, 0},
		{node.WriteUnreadable, node.WriteUnreadable, 0},
		{node.WriteRunning, node.WriteNone, 1},
		{node.WriteRunning, node.WriteScheduled, 1},
		{node.WriteRunning, node.WriteBooting, 1},
		{node.WriteRunning, node.WriteUnreadable, 120},
		{node.WriteRunning, node.WriteRunning, 120},
	} {
		r := recordedOff(t, node.Active)
		r.n.PowerState = node.PowerOn
		foundOff := func() node.Msg { return node.SyncSample{Rev: r.n.Rev, State: node.PowerOff} }

		minutes := 0
		for sign := c.first; minutes < 200 && !r.cutsAfter(time.Minute, foundOff(), sign); sign = c.then {
			require.Contains(t, r.n.LastError, "ferrite node power on")
			minutes++
		}
		require.Equal(t, c.minutes, minutes, c)
		require.Equal(t, node.PowerOn, r.n.TargetPowerState)
	}
}

func TestAnotherClockDoesNotShortenTheWaitForAWrite(t *testing.T) { // S11
	r := recordedOff(t, node.Manageable)
	require.False(t, r.cutsAfter(0, r.foundOn(), node.WriteRunning))

	r.takeOver()
	r.env.Now = r.env.Now.Add(5 * time.Hour)
	r.env.Facts.ServedSince = r.env.Now
	require.False(t, r.cutsAfter(119*time.Minute, r.foundOn(), node.WriteRunning))
	require.Contains(t, r.n.LastError, r.env.Now.Add(time.Minute).Format(time.RFC3339))
	require.True(t, r.cutsAfter(time.Minute, r.foundOn(), node.WriteRunning))
}

func TestOnlyARunningWriteRefusesARequest(t *testing.T) { // P12
	for _, sign := range []node.WriteSign{node.WriteRunning, node.WriteScheduled, node.WriteUnreadable} {
		r := recordedOff(t, node.Active)
		require.False(t, r.cutsAfter(0, r.foundOn(), sign))

		for _, m := range []node.Msg{node.SetPower{Target: node.Rebooting}, node.SetProvision{Verb: "deleted"}} {
			_, err := Step(r.env, r.n, m)
			if sign == node.WriteRunning {
				require.ErrorContains(t, err, "--allow broken-update")
			} else {
				require.NoError(t, err, sign)
			}
		}
		r.send(node.SetPower{Target: node.PowerOff, BreaksUpdate: true})
		require.True(t, r.n.Intent.BreaksUpdate)
	}
}

func TestMaintenanceKeepsTheRefusalWithinItsBound(t *testing.T) { // P12
	r := recordedOff(t, node.Active)
	off := node.SetPower{Target: node.PowerOff}
	require.False(t, r.cutsAfter(0, r.foundOn(), node.WriteRunning))
	for _, on := range []bool{true, false, true} {
		r.send(node.SetMaintenance{On: on})
		require.Empty(t, r.n.LastError, "no automatic command is due")
		_, err := Step(r.env, r.n, off)
		require.ErrorContains(t, err, "--allow broken-update")
	}

	r.env.Now = r.env.Now.Add(2 * time.Hour)
	_, err := Step(r.env, r.n, off)
	require.NoError(t, err)
	r.send(node.SetMaintenance{})
	require.False(t, hasWriteWait(r.n), "the next write gets a whole wait")
}

func TestAnOldRecordForgetsWritesAndVIFsAsABackupDoes(t *testing.T) { // L6, P12
	for name, age := range map[string]func(*replay){
		"recovery": func(r *replay) { r.env.Facts.Outdated = true },
		"snapshot": func(r *replay) { r.env.Facts.Trust = node.Trust{Doubt: true, Doubted: r.n.Rev + 1} },
	} {
		r := recordedOff(t, node.Active)
		age(r)
		r.send(node.Activated{})
		require.True(t, r.n.ForgottenWriteEnds().After(r.env.Now), name)
	}
}
