// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bitset

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestASetShrinksWithItsHighestNumber(t *testing.T) {
	var s Set
	for _, i := range []int{900, 0, 7, 8, 7} {
		s.Add(i)
	}
	assert.Equal(t, []int{0, 7, 8, 900}, slices.Collect(s.All()))
	assert.Equal(t, 4, s.Len())

	s.Remove(900)
	s.Remove(5000)
	assert.Equal(t, Set{0x81, 0x01}, s, "this is how a job stores it")
	assert.False(t, s.Has(900))
}
