// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openfiles

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnOpenFileIsNotSpare(t *testing.T) {
	open := func() {
		f, err := os.Open(os.DevNull)
		require.NoError(t, err)
		t.Cleanup(func() { _ = f.Close() })
	}
	open() // the runtime opens its poller too
	before := Spare()
	require.Less(t, before, Limit()-leastReserve)
	require.Less(t, before, Limit()*4/5)

	open()
	require.Equal(t, before-1, Spare())
}

func TestBorrowersAreCalledBeforeTheReserveIsUsedUp(t *testing.T) {
	useReserve := func() {
		for range Limit() / reservePart {
			Opened()
		}
	}
	calls := 0
	end := Borrow(func() { calls++ })
	useReserve()
	require.Greater(t, calls, 4)

	end()
	calls = 0
	useReserve()
	require.Zero(t, calls)
}
