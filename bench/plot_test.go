// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheLegendIsBelowThePlot(t *testing.T) {
	base := filepath.Join(t.TempDir(), "x")
	c := Chart{Name: "takeover", X: "seconds", LogX: true, Share: true, Steps: true, Curves: []Curve{
		{Name: "noticed", X: []float64{1, 2}, Y: []float64{0, 1}},
		{Name: "swept", X: []float64{2, 9}, Y: []float64{0, 1}},
	}}
	require.NoError(t, c.Draw(base))
	svg, err := os.ReadFile(base + "-takeover.svg")
	require.NoError(t, err)

	heightOf := func(text string) float64 {
		found := regexp.MustCompile(` y="([^"]+)"[^>]*>` + text + `<`).FindSubmatch(svg)
		require.NotNil(t, found, text)
		y, err := strconv.ParseFloat(string(found[1]), 64)
		require.NoError(t, err)
		return -y
	}
	assert.Less(t, heightOf("noticed"), heightOf("seconds"))
	assert.Positive(t, heightOf("swept"))
}
