// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jsonvalue

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMembers(t *testing.T) {
	for text, want := range map[string]any{
		`{"b":1,"a":{"c":{"b":2},"b":[3,"x"]},"never read`: []any{3.0, "x"},
		`{"a":{"b":[9007199254740993,1]}}`:                 []any{json.Number("9007199254740993"), 1.0},
		`{"a":{"c":1},"b":2}`:                              nil,
		`{"a":null}`:                                       nil,
	} {
		got, err := Members([]byte(text), "a", []string{"b"})
		require.NoError(t, err, text)
		require.Equal(t, want, got["b"], text)
		require.NotContains(t, got, "c")
	}
	_, err := Members([]byte(`{"a":{"b":[1`), "a", []string{"b"})
	require.Error(t, err)
}
