// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"os"
	"path/filepath"
	"testing"

	"ferrite/httpapi"

	"github.com/stretchr/testify/require"
)

func TestMistakesInNetworkTraits(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "traits.yaml")
	for text, want := range map[string]string{
		"- a": "wanted traits", "A:": "A: wanted a list of actions", "A: {actions: [{count: 2}]}": "field count not found",
		"A: {actions: [{action: bond_ports}]}":                              `found "bond_ports"`,
		"A: {actions: [{action: group_and_attach_ports}]}":                  "at least 2 ports",
		"A: {actions: [{action: attach_port, min_count: 2, max_count: 1}]}": "found 2 and 1",
		"\ufeffA:\r\n  actions: [{action: attach_port, filter: fast}]":      "A: action 1: filter: wanted",
	} {
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		_, err := httpapi.ReadNetworkTraits(file)
		require.ErrorContains(t, err, want)
	}
}
