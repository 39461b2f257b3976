// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package clusterkey

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestARetiredKeyCountsOnlyForThePast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		old, fresh := []byte("old"), []byte("fresh")
		var s Signers
		s.Use([][]byte{old})
		before := time.Now()
		time.Sleep(time.Hour)
		s.Use([][]byte{fresh})
		time.Sleep(time.Hour)
		s.Use([][]byte{fresh})

		assert.Equal(t, [][]byte{fresh}, s.InUse())
		assert.Equal(t, [][]byte{fresh, old}, s.UsedSince(before))
		assert.Equal(t, [][]byte{fresh}, s.UsedSince(time.Now().Add(-time.Minute)))
	})
}
