// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAutomaticLesseeIsOffUnlessOneOfItsSettingsIsGiven(t *testing.T) {
	for env, want := range map[string]bool{
		"":                              false,
		"FERRITE_AUTOMATIC_LESSEE=true": true,
		"FERRITE_AUTOMATIC_LESSEE_SOURCE=request":                                true,
		"FERRITE_AUTOMATIC_LESSEE_SOURCE=request FERRITE_AUTOMATIC_LESSEE=false": false,
	} {
		c, err := Load(nil, strings.Fields(env))
		require.NoError(t, err)
		assert.Equal(t, want, c.Bool("automatic_lessee"), env)
	}
}
