// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/persistence"
	"ferrite/persistence/state"
)

func TestWhatAnOlderVersionStoredInClearIsSealedAfterAStart(t *testing.T) { // L3
	const url = "http://u:hush@files.example/a"
	dir := t.TempDir()
	s := filledKeeping(t, dir, 1, nil)
	k := persistence.Key{Kind: persistence.KindNode, ID: "u"}
	e, err := s.Codec.Prepare(persistence.Tx{If: []persistence.Cond{{Key: k}}, Events: []persistence.Event{{Subject: "s", Body: []byte(`{"snmp_community":"hush","a":"` + url + `"}`)}}})
	require.NoError(t, err)
	e.Puts = []state.EntryPut{
		{Key: k, Data: []byte("\x01" + `{"UUID":"u","Description":"` + url + `"}`)},
		{Key: persistence.Key{Kind: persistence.KindNode, ID: "v"}, Data: []byte("\x01" + `{"UUID":"v","DriverInfo":{"snmp_community":"hush"}}`)},
		{Key: persistence.Key{Kind: persistence.KindBIOS, ID: "u"}, Data: []byte("\x01" + `{"UUID":"u","Settings":[{"Name":"AdminPassword","Value":"hush"}]}`)},
		{Key: persistence.Key{Kind: persistence.KindHistory, ID: "u/1"}, Data: []byte("\x01" + `{"Event":"` + url + `"}`)},
	}
	rev, err := s.propose(t.Context(), e)
	require.NoError(t, err)
	require.NoError(t, s.Close())

	s = openRaft(t, raftConfigIn(dir))
	testwait.Until(t, "a backup without the secret", func() bool {
		var backup bytes.Buffer
		_, err := s.Backup(&backup)
		return err == nil && !bytes.Contains(backup.Bytes(), []byte("hush"))
	})
	n, _ := s.Node("u")
	assert.Equal(t, url, n.Description)
	assert.Equal(t, rev, n.Rev)
	left, err := s.Exposed(t.Context())
	require.NoError(t, err)
	assert.Empty(t, left)
}
