// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fact_test

import (
	"fmt"
	"log"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/persistence"
	"ferrite/persistence/fact"
	"ferrite/persistence/memory"
)

func newStore(t *testing.T) persistence.Store {
	s := memory.New(memory.Options{})
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func increment(count *int, _ bool) (bool, error) {
	*count++
	return true, nil
}

func TestUpdateAsksAgainAfterAConflict(t *testing.T) {
	one := fact.One[int]{Store: newStore(t), Key: fact.Images.Key()}
	before, _ := one.Get()
	require.NoError(t, one.Update(t.Context(), func(count *int, found bool) (bool, error) {
		if !found {
			require.NoError(t, one.Update(t.Context(), increment))
		}
		return increment(count, found)
	}))

	after, _ := one.Get()
	require.Equal(t, []int{0, 2}, []int{*before, *after})
	require.Zero(t, testing.AllocsPerRun(10, func() { one.Get() }))
}

func TestASingleSettingHasNoNames(t *testing.T) { // L5
	require.Panics(t, func() { fact.Images.KeyOf("-approvals") })
	require.Equal(t, "health/n1", fact.Health.KeyOf("n1").ID)
	require.Equal(t, "c1", fact.Conductors.KeyOf("c1").ID)
}

func TestAValueThatCannotBeDecodedIsReported(t *testing.T) {
	var logged strings.Builder
	defer log.SetOutput(log.Writer())
	log.SetOutput(&logged)
	s, key := newStore(t), fact.Images.Key()
	require.NoError(t, persistence.NewSetting(s, key).Update(t.Context(), func([]byte) []byte { return []byte("{") }))

	one := fact.One[int]{Store: s, Key: key, Strict: true}
	require.ErrorContains(t, one.Update(t.Context(), increment), `setting "images" cannot be read`)

	one.Get()
	one.Strict = false
	require.NoError(t, one.Update(t.Context(), increment))
	require.Equal(t, 1, strings.Count(logged.String(), "cannot be read"))
}

func TestSweepChangesEachRecordOnce(t *testing.T) {
	many := fact.Many[int]{Store: newStore(t), Row: fact.Persons}
	for i := range fact.MaxBatch + 2 {
		require.NoError(t, many.Update(t.Context(), fmt.Sprint(i), increment))
	}

	require.NoError(t, many.Sweep(t.Context(), func(name string, count *int) fact.Verdict {
		if name != "99" { // the last one
			*count++
			return fact.Write
		}
		if *count == 1 { // a conflict in the second batch
			require.NoError(t, many.Update(t.Context(), name, increment))
		}
		return fact.Remove
	}))

	require.Len(t, many.List(), fact.MaxBatch+1)
	for name, count := range many.All() {
		require.Equal(t, 2, *count, name)
	}
}
