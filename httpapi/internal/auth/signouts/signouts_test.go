// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package signouts

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/persistence/memory"
)

func newRegistry() *Registry {
	return New(memory.New(memory.Options{}), func() apitoken.Lineage { return apitoken.Lineage{Cluster: "a"} })
}

func TestAFullRecordEndsOnlyTheOldestSessionsOfItsUser(t *testing.T) {
	r, soon := newRegistry(), time.Now().Add(time.Hour)
	oldest, others, newest := r.Stamp("ann", soon), r.Stamp("bob", soon), r.Stamp("ann", soon.Add(time.Hour))

	var ended []Stamp
	for i := range 2 * maxEnded {
		s := r.Stamp("ann", soon.Add(time.Duration(i+1)*time.Second))
		require.NoError(t, r.End(t.Context(), s))
		ended = append(ended, s)
	}

	assert.Len(t, r.users.List()[0].Ended, maxEnded)
	for _, s := range append(ended, oldest) {
		require.ErrorIs(t, r.Check(s), ErrSignedOut)
	}
	require.NoError(t, r.Check(others))
	require.NoError(t, r.Check(newest))
}

func TestARecordGoesADayAfterItsSessionsHaveExpired(t *testing.T) {
	r := newRegistry()
	for user, age := range map[string]time.Duration{"ann": keep + time.Minute, "bob": keep - time.Hour, "eve": -time.Hour} {
		require.NoError(t, r.End(t.Context(), r.Stamp(user, time.Now().Add(-age))))
	}
	assert.Len(t, r.users.List(), 2)
	assert.Nil(t, r.users.Find(digest("ann")))
}
