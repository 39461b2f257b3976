// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package web_test

import (
	"encoding/hex"
	"math"
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

type (
	vector [3]float64
	matrix [3]vector
)

func (a vector) dot(b vector) float64 { return a[0]*b[0] + a[1]*b[1] + a[2]*b[2] }

func (a vector) each(f func(float64) float64) vector { return vector{f(a[0]), f(a[1]), f(a[2])} }

func (m matrix) times(v vector) vector { return vector{m[0].dot(v), m[1].dot(v), m[2].dot(v)} }

// sights act on linear RGB (Machado, Oliveira and Fernandes 2009, full severity).
var sights = map[string]matrix{
	"normal":       {{1, 0, 0}, {0, 1, 0}, {0, 0, 1}},
	"protanopia":   {{0.152286, 1.052583, -0.204868}, {0.114503, 0.786281, 0.099216}, {-0.003882, -0.048116, 1.051998}},
	"deuteranopia": {{0.367322, 0.860646, -0.227968}, {0.280085, 0.672501, 0.047413}, {-0.011820, 0.042940, 0.968881}},
	"tritanopia":   {{1.255528, -0.076749, -0.178779}, {-0.078411, 0.930809, 0.147602}, {0.004733, 0.691367, 0.303900}},
}

func linear(colour string) vector {
	b, _ := hex.DecodeString(colour)
	return vector{float64(b[0]), float64(b[1]), float64(b[2])}.each(func(c float64) float64 {
		if c /= 255; c <= 0.04045 {
			return c / 12.92
		}
		return math.Pow((c+0.055)/1.055, 2.4)
	})
}

func oklab(rgb vector) vector {
	cones := matrix{{0.412221, 0.536333, 0.051446}, {0.211903, 0.680700, 0.107397}, {0.088302, 0.281719, 0.629979}}
	lab := matrix{{0.210454, 0.793618, -0.004072}, {1.977998, -2.428592, 0.450594}, {0.025904, 0.782772, -0.808676}}
	return lab.times(cones.times(rgb.each(func(c float64) float64 { return min(max(c, 0), 1) })).each(math.Cbrt))
}

func distance(sight matrix, a, b vector) float64 {
	a, b = oklab(sight.times(a)), oklab(sight.times(b))
	return math.Hypot(math.Hypot(a[0]-b[0], a[1]-b[1]), a[2]-b[2])
}

// contrast is WCAG's ratio.
func contrast(a, b vector) float64 {
	luminance := vector{0.2126, 0.7152, 0.0722}
	ratio := (a.dot(luminance) + 0.05) / (b.dot(luminance) + 0.05)
	return max(ratio, 1/ratio)
}

func token(t *testing.T, theme, name string) vector {
	css, err := os.ReadFile("src/tokens.css")
	require.NoError(t, err)
	pattern := regexp.MustCompile(`--` + name + `:\s*(?:light-dark\(#(?P<light>\w{6}), #(?P<dark>\w{6})\)|#(?P<both>\w{6}))`)
	found := pattern.FindStringSubmatch(string(css))
	require.NotNil(t, found, name)
	return linear(found[pattern.SubexpIndex(theme)] + found[pattern.SubexpIndex("both")])
}

func TestStateColoursDifferForColourBlindPeople(t *testing.T) {
	const least = 0.1
	require.Less(t, distance(sights["deuteranopia"], linear("d62728"), linear("2ca02c")), least, "the usual red and green must fail")
	for _, together := range [][]string{
		{"s-on", "s-off", "s-moving", "s-held", "s-fault", "s-unknown", "s-stopped"},
		{"c-0", "c-1", "c-2", "c-3", "c-4"}, // owners and conductors
		{"q-0", "s-fault"},                  // freshness
	} {
		for _, theme := range []string{"light", "dark"} {
			for i, a := range together {
				for _, b := range together[:i] {
					for name, sight := range sights {
						assert.Greater(t, distance(sight, token(t, theme, a), token(t, theme, b)), least, "%s and %s, %s, %s", a, b, theme, name)
					}
				}
			}
		}
	}
}

// axe cannot judge text on a canvas or in SVG.
func TestTextColoursHaveContrast(t *testing.T) {
	surfaces := []string{"bg", "surface", "raised"}
	for text, backgrounds := range map[string][]string{
		"text": surfaces, "text-2": surfaces, "text-3": surfaces, "accent": surfaces, "danger": surfaces,
		"on-accent": {"accent"}, "on-state": {"s-on", "s-off"},
	} {
		for _, theme := range []string{"light", "dark"} {
			for _, background := range backgrounds {
				assert.GreaterOrEqual(t, contrast(token(t, theme, text), token(t, theme, background)), 4.5, "%s on %s, %s", text, background, theme)
			}
		}
	}
}
