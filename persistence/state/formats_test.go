// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// L1: versions that know only value format 1 and log format 2 refuse the switch, although no large value exists yet.
func TestTheSwitchHasTheNewFormatsItself(t *testing.T) {
	r := goldenReplica(t)
	e, err := r.Prepare(SwitchFormats())
	require.NoError(t, err)
	require.EqualValues(t, entryVersionLarge, e.Encode()[0])
	require.EqualValues(t, valueVersionRefs, e.Puts[0].Data[0])
	require.NoError(t, r.Apply([]LogEntry{{Rev: r.Applied() + 1, Data: e.Encode()}})[0].Err)
	require.True(t, r.NewFormats())
}
