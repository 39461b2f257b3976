// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/client"
)

func TestWaitAndDrainHeedAMemberThatLacksFewLargeEntries(t *testing.T) {
	s := &client.Cluster{Raw: []byte(`{"quorum": true, "members": [
		{"name": "c1", "state": "alive", "role": "leader"},
		{"name": "c2", "state": "alive", "role": "voter", "lag": 700, "behind": true}]}`)}
	require.NoError(t, json.Unmarshal(s.Raw, s))
	require.Equal(t, "c2 is catching up with the log", lacking(s, nil))
	require.Empty(t, lacking(s, []string{"c1"}))
	require.Contains(t, whenToStop(s, s.Members[0]), `stop it only after "ferrite cluster wait c2"`)
	require.Equal(t, "stop it", whenToStop(s, s.Members[1]))
	s.Survives = 1
	require.Equal(t, "stop it", whenToStop(s, s.Members[0]))
}

func TestWaitAdvisesNoUncordonForAConductorThatHasDrainedItself(t *testing.T) {
	s := &client.Cluster{Raw: []byte(`{"members": [{"name": "c1", "state": "draining", "drained_itself": true}]}`)}
	require.NoError(t, json.Unmarshal(s.Raw, s))
	require.Contains(t, lacking(s, nil), "c1 has drained itself")
	require.NotContains(t, lacking(s, nil), "uncordon")
}
