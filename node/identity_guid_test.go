// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAGUIDIsTheSameInEachByteOrder(t *testing.T) {
	g := ParseGUID("{00112233-4455-6677-8899-AABBCCDDEEFF}")
	assert.Equal(t, "00112233-4455-6677-8899-aabbccddeeff", g.String())
	for _, text := range []string{"33221100-5544-7766-8899-aabbccddeeff", "ffeeddcc-bbaa-9988-7766-554433221100", "ccddeeff-aabb-8899-7766-554433221100"} {
		assert.True(t, g.Is(ParseGUID(text)), text)
		assert.True(t, ParseGUID(text).Is(g), text)
	}
	assert.False(t, g.Is(ParseGUID("00112233-4455-6677-8899-aabbccddffee")))
}

func TestPlaceholdersAreNoGUIDs(t *testing.T) {
	for _, text := range []string{
		"", "unknown", "ffffffff-ffff-ffff-ffff-ffffffffffff", "00020003-0004-0005-0006-000700080009", "44454c4c-0000-1020-8020-80c04f202020",
		"100f0e0d-0c0b-0a09-0807-060504030201",
	} {
		assert.Zero(t, ParseGUID(text).OrNone(), text)
	}
	assert.NotZero(t, ParseGUID("00000000-0000-0000-0000-ac1f6b123456").OrNone(), "some boards have only their MAC address in it")
}
