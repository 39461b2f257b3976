// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestQueriesInARowAreOneReading(t *testing.T) {
	log := queryLog{{1, 2, 3, 61, 62, 63}, {10, 11, 65}}

	require.Equal(t, []time.Duration{1, 10, 61, 65}, log.readings(60))
}

func TestTheOldestStateIncludesBMCsThatAreNoLongerRead(t *testing.T) {
	require.EqualValues(t, 70, queryLog{{10, 80}, {50}}.oldest(100))
	require.EqualValues(t, 95, queryLog{{10, 80}, {5}}.oldest(100))
	require.EqualValues(t, 100, queryLog{{10, 80}, nil}.oldest(100))
}
