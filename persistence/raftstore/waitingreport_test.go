// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/persistence"
)

func TestTheOthersLearnWhatARepairWaitsFor(t *testing.T) {
	inWard(t, func(t *testing.T, w *ward) {
		w.three()
		w.leave("c2")
		w.loseLog("c3")
		c3 := w.starting("c3")
		w.awaitTold("to have a leader without this one")
		time.Sleep(10 * time.Second)
		waiter := memberOf(t, w.of["c1"], "c3")
		require.Nil(t, waiter.Status)
		assert.Equal(t, persistence.DataDamaged, waiter.Told.Kind)
		assert.Contains(t, waiter.Told.Text, "to have a leader without this one")

		w.start("c2")
		c3()
		assert.Zero(t, memberOf(t, w.of["c1"], "c3").Told)
	})
}
