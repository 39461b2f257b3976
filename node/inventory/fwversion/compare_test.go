// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fwversion

import (
	"cmp"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestOrder(t *testing.T) {
	for _, rising := range [][]string{{"A9", "a10", "B01"}, {"1", "2.1", "2.1.1", "2.1a", "2.1B", "2.9", "2.10", "10"}} {
		for i, a := range rising {
			for j, b := range rising {
				assert.Equal(t, Order(cmp.Compare(i, j)), Compare(a, b), "%q and %q", a, b)
			}
		}
	}
}

func TestReportedVersions(t *testing.T) {
	data, err := os.ReadFile("testdata/pairs.json")
	require.NoError(t, err)
	var pairs [][3]string
	require.NoError(t, json.Unmarshal(data, &pairs))
	signs := map[Order]string{Less: "<", Equal: "=", Greater: ">", Incomparable: "?"}
	for _, p := range pairs {
		assert.Equal(t, p[1], signs[Compare(p[0], p[2])], "%q and %q", p[0], p[2])
		assert.Zero(t, testing.AllocsPerRun(1, func() { Compare(p[0], p[2]) }))
	}
}

func TestAnOrderHoldsInBothDirections(t *testing.T) {
	pieces := rapid.SliceOfN(rapid.SampledFrom([]string{"0", "1", "2.", "10", "10.00", "1000", ".", ".", "a", "F", "v", "rc", "-", " ", "(", "/", "é"}), 0, 7)
	rapid.Check(t, func(t *rapid.T) {
		common := strings.Join(pieces.Draw(t, "common"), "")
		a, b := common+strings.Join(pieces.Draw(t, "a"), ""), common+strings.Join(pieces.Draw(t, "b"), "")
		if there, back := Compare(a, b), Compare(b, a); there != Incomparable && back != Incomparable {
			require.Equal(t, there, -back)
		}
	})
}
