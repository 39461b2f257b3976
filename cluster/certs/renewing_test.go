// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"crypto/x509"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/admin"
	"ferrite/persistence/raftstore"
)

func save(t *testing.T, parts ...[]byte) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(file, slices.Concat(parts...), 0o600))
	return file
}

func TestRenewalFollowsTheClock(t *testing.T) {
	const day = 24 * time.Hour
	cert, key, err := NewAuthority()
	require.NoError(t, err)
	a, err := ReadAuthority(save(t, cert), save(t, key))
	require.NoError(t, err)
	r, err := a.Renewing(Request{Name: "c1", Hosts: []string{"10.0.0.1", "c1"}, Lifetime: 90 * day, Peer: true})
	require.NoError(t, err)
	last := r.TLS()
	require.NoError(t, raftstore.CheckTLS(last, "10.0.0.1", "c1"))
	for _, step := range []struct {
		after  time.Duration
		renews bool
	}{{29 * day, false}, {31 * day, true}, {32 * day, false}, {900 * day, true}, {0, true}} {
		now := time.Now().Add(step.after)
		next := r.at(now)
		assert.Equal(t, step.renews, next != last, step.after)
		for _, peerTime := range []time.Time{now.Add(-time.Hour), now.Add(admin.RenewSoon)} {
			_, err := Shown(next).Leaf.Verify(x509.VerifyOptions{Roots: next.RootCAs, CurrentTime: peerTime})
			require.NoError(t, err)
		}
		last = next
	}
}

func TestTheKeySelectsTheAuthority(t *testing.T) {
	old, _, err := NewAuthority()
	require.NoError(t, err)
	cert, key, err := NewAuthority()
	require.NoError(t, err)
	_, err = ReadAuthority(save(t, old), save(t, key))
	require.ErrorContains(t, err, "matches no authority")
	a, err := ReadAuthority(save(t, old, cert), save(t, key))
	require.NoError(t, err)
	api, err := a.Renewing(Request{Name: "c1", Lifetime: time.Hour})
	require.NoError(t, err)
	require.ErrorContains(t, raftstore.CheckTLS(api.TLS()), "both directions", "the API's certificate must not open a peer's port")
}

func TestAShortCertificateWarnsOnlyWhenOverdue(t *testing.T) {
	cert, key, err := NewAuthority()
	require.NoError(t, err)
	a, err := ReadAuthority(save(t, cert), save(t, key))
	require.NoError(t, err)
	r, err := a.Renewing(Request{Name: "c1", Lifetime: 9 * time.Hour, Peer: true})
	require.NoError(t, err)
	now, both := time.Now(), Expiries(r.TLS(), r.TLS())
	require.Len(t, both, 2)
	for _, e := range both {
		assert.False(t, reminders{}.due(e, now), e.Setting)
	}
	e := raftstore.ExpiryOf(r.TLS())
	assert.True(t, e.OnSchedule(now.Add(4*time.Hour)))
	assert.False(t, e.OnSchedule(now.Add(7*time.Hour)))
}
