// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnImageWhoseURLIsNotHTTPCannotBeDownloaded(t *testing.T) {
	t.Parallel()
	download := func(source string) error {
		_, err := new(process).download(imageInfo{URLs: []string{source}})
		return err
	}
	for _, source := range []string{"oci://registry.example/os:9", "file:///disk.raw", "0b9ab1c4-52b3-4f0e-9c1e-6f0d5f2f7a11", "http"} {
		require.ErrorContains(t, download(source), "no connection adapters", source)
	}
	require.NoError(t, download("https://images.example/disk.raw"), "the simulator reads from loopback only, and assumes the rest")
}
