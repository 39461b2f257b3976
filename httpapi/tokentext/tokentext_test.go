// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package tokentext

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestATokenCarriesItsName(t *testing.T) {
	for _, name := range []string{"a", "ci_2.x-Y", "ferrite_ci", "a_", strings.Repeat("n", maxName)} {
		found, ok := Name(New(name))
		assert.True(t, ok, name)
		assert.Equal(t, name, found)
	}
	whole := New("ci")
	assert.NotEqual(t, whole, New("ci"))
	for _, text := range []string{"", "ferrite_", whole[1:], whole[:len(whole)-1], whole + "A", strings.ToLower(whole), New(""), New("a:b"), New("a/b"), New("-a"), New("ä")} {
		_, ok := Name(text)
		assert.False(t, ok, text)
	}
	assert.False(t, ValidName(strings.Repeat("n", maxName+1)))
}

func TestAPastedTokenIsRecognized(t *testing.T) {
	token := New("my_ci")
	for _, text := range []string{token, token + "\r", " " + token + ".", "Bearer " + token, token[:len(token)-3]} {
		assert.Equal(t, "my_ci", NameIn(text))
		assert.Contains(t, Mask(text), "ferrite_my_ci_******")
		assert.NotContains(t, Mask(text), token[len(token)-32:len(token)-24])
	}
	assert.Equal(t, "ferrite_ci_A", NameIn("ferrite_ci_A"))
}
