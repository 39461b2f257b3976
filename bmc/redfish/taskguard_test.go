// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

func TestADelayedForcedOffLooksAgain(t *testing.T) { // P12
	r := flashRig(t, "dell", simredfish.StuckTask)
	r.n.Intent = &node.Intent{Verb: node.VerbPower, Sync: true, Since: time.Now().Add(-time.Minute)}
	require.ErrorContains(t, r.SetPower(t.Context(), r.n, bmc.Off, permit), errWriting.Error())

	r.n.SetWriteWait(node.WriteWait{Since: time.Now().Add(-3 * time.Hour), Seen: true, Over: true})
	require.NoError(t, r.SetPower(t.Context(), r.n, bmc.Off, permit))
}

func TestACutAfterARestoreLooksForAWrite(t *testing.T) { // L6, P12
	r := flashRig(t, "dell", simredfish.StuckTask)
	r.n.Guard.Forget()
	r.n.Intent = &node.Intent{Verb: node.VerbPower}
	r.n.NoteRestore(time.Now().Add(-time.Hour))
	for _, cut := range []bmc.Action{bmc.Off, bmc.SoftOff, bmc.Reset} {
		require.ErrorContains(t, r.SetPower(t.Context(), r.n, cut, permit), "--allow broken-update")
	}

	r.n.Intent.BreaksUpdate = true
	require.NoError(t, r.SetPower(t.Context(), r.n, bmc.Off, permit))
	r.n.Intent.BreaksUpdate = false
	r.host.SetPower(true)

	r.n.NoteRestore(time.Now().Add(-3 * time.Hour))
	require.NoError(t, r.SetPower(t.Context(), r.n, bmc.Off, permit), "a stuck task stops cuts for ever")

	idle := flashRig(t, "dell", "")
	idle.n.NoteRestore(time.Now())
	require.NoError(t, idle.SetPower(t.Context(), idle.n, bmc.Off, permit))
}

func TestADelayedForcedStartLooksAgain(t *testing.T) { // P12
	for _, fault := range []simredfish.Fault{simredfish.StuckTask, simredfish.AMIFlashing, simredfish.ForbiddenTask} {
		t.Run(string(fault), func(t *testing.T) {
			r := flashRig(t, "dell", fault)
			r.host.SetPower(false)
			r.n.Intent = &node.Intent{Verb: node.VerbPower, Sync: true, Since: time.Now().Add(-time.Minute)}
			require.Equal(t, node.WriteRunning, r.FindWrite(t.Context(), r.n).Sign)
			require.ErrorContains(t, r.SetPower(t.Context(), r.n, bmc.On, permit), "may be writing")

			r.n.Intent.Sync = false
			require.NoError(t, r.SetPower(t.Context(), r.n, bmc.On, permit))
		})
	}
}

func TestEachTryOfAPacedStartTakesATurn(t *testing.T) { // P10
	r := flashRig(t, "dell", "")
	r.host.SetPower(false)
	r.bmc.SetMishaps(func(_, path string) simredfish.Mishap {
		if strings.HasSuffix(path, ".Reset") {
			return "503"
		}
		return ""
	})

	turns := 0
	ctx := bmc.PaceStart(t.Context(), func(context.Context) error {
		turns++
		if turns == 3 {
			r.bmc.SetMishaps(nil)
		}
		return nil
	})
	require.NoError(t, r.SetPower(ctx, r.n, bmc.On, permit))
	require.Equal(t, 3, turns)
}
