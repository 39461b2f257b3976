// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package errcode

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestReleasedCodesKeepTheirRetry(t *testing.T) {
	released, err := os.ReadFile("testdata/released.txt")
	require.NoError(t, err)

	retries := map[string]string{}
	for _, e := range All() {
		retries[e.Code] = e.Retry
	}

	for line := range strings.Lines(string(released)) {
		code, retry, _ := strings.Cut(strings.TrimSpace(line), " ")
		assert.Equal(t, retry, retries[code], code)
	}
}
