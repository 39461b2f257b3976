// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machines_test

import (
	"encoding/json"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"

	"ferrite/bench/internal/machines"
	"ferrite/deploy/configdrive"
)

func compressed(t *testing.T, data []byte) float64 {
	t.Helper()
	z, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1))
	require.NoError(t, err)
	return float64(len(z.EncodeAll(data, nil)))
}

func inventoryOf(t *testing.T, index int) []byte {
	t.Helper()
	inventory, pluginData := machines.Inventory(index)
	text, err := json.Marshal([]any{inventory, pluginData})
	require.NoError(t, err)
	return text
}

// The extra hardware data of a real blade server shrinks to a 5.6th with zstd.
func TestAnInventoryHas100KBAndCompressesNoBetterThanARealOne(t *testing.T) {
	text := inventoryOf(t, 7)
	t.Logf("%d bytes, %.0f compressed", len(text), compressed(t, text))
	require.InDelta(t, 100_000, len(text), 5000)
	require.InDelta(t, 5.6, float64(len(text))/compressed(t, text), 0.6)
	require.Equal(t, text, inventoryOf(t, 7))
	require.NotEqual(t, text, inventoryOf(t, 8))
}

func TestBIOSSettingsHaveARegistryAndDifferBetweenMachines(t *testing.T) {
	names := map[string]bool{}
	for _, s := range machines.BIOS(7) {
		names[s.Name] = true
		require.True(t, s.Allowed != nil || s.Upper != nil || s.Longest != nil, s.Name)
		require.Equal(t, s, s.WithoutSecret())
	}
	require.Len(t, names, 400)
	require.NotEqual(t, machines.BIOS(7), machines.BIOS(8))
}

func TestADriveIsValidAndItsContentDoesNotCompress(t *testing.T) {
	for _, size := range []int{1000, 20_000, 200_000} {
		drive := machines.Drive(7, size)
		require.InEpsilon(t, size, len(drive), 0.01)
		require.Greater(t, compressed(t, []byte(drive)), 0.74*float64(size), "base64 has six bits in a byte")
		packed, err := configdrive.Pack(drive, configdrive.Node{})
		require.NoError(t, err)
		require.Equal(t, drive, packed)
		require.NotEqual(t, drive, machines.Drive(8, size))
	}
}
