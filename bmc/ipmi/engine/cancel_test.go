// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/bmc/ipmi/rmcp"
)

// Whether a queued call is sent depends on the scheduler, so the test looks at the shard and not at the machine.
func TestACancelledCallNeverReachesItsShard(t *testing.T) {
	f, e := fleet(t, nil), started(t, patient())
	k, err := e.Find(t.Context(), at(f.Addr(0)))
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	_, err = e.Do(ctx, PowerStatus, k, &Call{Request: rmcp.Request{NetFn: rmcp.NetChassis, Cmd: rmcp.CmdChassisStatus}})
	require.ErrorIs(t, err, context.Canceled)

	sh, err := e.shard(k.Addr)
	require.NoError(t, err)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	require.Empty(t, sh.records)
}
