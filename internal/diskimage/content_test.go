// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package diskimage

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOnlyAPartitionTableMakesADisk(t *testing.T) {
	assert.Equal(t, Content{Seen: true, Size: 2560, Used: 2560}, Describe(Sample(make([]byte, 2048)), 2560))
	for start, want := range map[string]string{"a text": "a text file", "\x00\x00": "a blank disk", "\xff\x00": "a file of an unknown kind", "hsqs\x00": "a SquashFS file system"} {
		assert.Equal(t, Content{Seen: true, Bare: want}, Describe([]byte(start), -1))
	}
}

func TestADamagedGPTLeavesTheEndUnknown(t *testing.T) {
	start := append([]byte(strings.Repeat("\x00", sector)+"EFI PART"), bytes.Repeat([]byte{0xff}, StartSize)...)
	for _, length := range []int{sector + 8, sector + 80, StartSize} {
		assert.Equal(t, Content{Seen: true}, Describe(start[:length], 0))
	}
}
