// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
)

func TestOnlyAnswersThatNobodyWaitsForGather(t *testing.T) {
	b := onTable(t, nil)
	for i := range byte(gatherFrom) {
		require.False(t, b.sh.mayGather(), "with %d readings", i)
		b.peer(i).poll()
	}
	require.True(t, b.sh.mayGather())

	b.sh.lines[1] = &line{}
	require.False(t, b.sh.mayGather(), "with a console")
	clear(b.sh.lines)

	b.peer(100).mutate(bmc.Off, &mortal{})
	require.False(t, b.sh.mayGather(), "with a command")
	b.sh.now += int64(b.sh.patience())
	require.True(t, b.sh.mayGather(), "after its last try")
}

func TestGatheringTakesOnlyAShareOfTheTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := onTable(t, nil)
		for i := range byte(gatherFrom) {
			b.peer(i).poll()
		}
		for range gatherRate {
			require.True(t, b.sh.mayGather())
			b.sh.gather()
		}
		require.False(t, b.sh.mayGather())
	})
}

func TestARequestEndsTheGathering(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, began := onTable(t, nil), time.Now()
		b.sh.gather()
		require.Equal(t, gatherTime, time.Since(began))
		go func() {
			time.Sleep(gatherTime / 4)
			(&handle{sh: b.sh, rec: b.peer(1).r}).Poll(&one{})
		}()
		b.sh.gather()
		b.sh.gather() // the request is still there
		require.Equal(t, gatherTime+gatherTime/4, time.Since(began))
	})
}

func TestACrowdEndsWithItsCalls(t *testing.T) {
	silent := fleet(t, func(c *sim.Config) { c.Dead = 1 })
	e := started(t, patient())
	k, err := e.Find(t.Context(), at(silent.Addr(0)))
	require.NoError(t, err)
	sh, err := e.shard(k.Addr)
	require.NoError(t, err)
	require.False(t, sh.hasCrowd())

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var callers sync.WaitGroup
	for range crowdFrom {
		callers.Go(func() {
			_, _ = e.Do(ctx, PowerStatus, k, &Call{Request: rmcp.Request{NetFn: rmcp.NetChassis, Cmd: rmcp.CmdChassisStatus}})
		})
	}
	require.True(t, testwait.Poll(testwait.Timeout, sh.hasCrowd))

	cancel()
	callers.Wait()
	require.False(t, sh.hasCrowd())
}
