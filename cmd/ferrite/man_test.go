// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestManPagesKeepTheHelpText(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("SOURCE_DATE_EPOCH", "1000000000")
	require.Equal(t, "0\n", transcript("man man1"))
	for name, want := range map[string]string{
		"ferrite":             "\n  130  ",
		"ferrite-node":        "r[01-10]n[01-20]",
		"ferrite-node-enroll": "bmc_port, bmc_user",
		"ferrite-serve":       `"Sep 2001"`,
	} {
		page, err := os.ReadFile("man1/" + name + ".1")
		require.NoError(t, err)
		assert.Contains(t, string(page), want)
	}
}
