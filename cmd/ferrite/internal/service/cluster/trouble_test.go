// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
)

func TestMembersAndWaitNameTheTroubleOfADisk(t *testing.T) {
	s := &client.Cluster{Raw: []byte(`{"conductor": "c2", "members": [
		{"name": "c1", "state": "alive", "role": "leader", "trouble": {"kind": "disputed"}},
		{"name": "c2", "state": "alive", "role": "voter", "problem": "its data is damaged", "trouble": {"kind": "damaged", "disables": true}}]}`)}
	require.NoError(t, json.Unmarshal(s.Raw, s))
	var out strings.Builder
	require.NoError(t, printMembers(&out, s, false))
	for _, text := range []string{"alive, disputed", "alive, damaged", "Problem: c2 is out of service: its data is damaged."} {
		assert.Contains(t, out.String(), text)
	}
	assert.Equal(t, "c2 is out of service: its data is damaged", lacking(s, nil))
	assert.Empty(t, lacking(s, []string{"c1"}))
	require.ErrorContains(t, noQuorum(s), "c2 is out of service")
}

func TestMembersAreSortedByName(t *testing.T) {
	s := &client.Cluster{Raw: []byte(`{"members": [{"name": "c10", "state": "alive"}, {"name": "c2", "state": "alive"}]}`)}
	require.NoError(t, json.Unmarshal(s.Raw, s))
	var out strings.Builder
	require.NoError(t, printMembers(&out, s, false))
	assert.Regexp(t, `(?s)c2 .*c10 `, out.String())
}
