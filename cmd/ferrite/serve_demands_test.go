// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAnUnmetDemandOnChecksumsStopsTheStart(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0") // it ends a start that ignores the demand
	require.NoError(t, err)
	defer taken.Close()
	file := filepath.Join(t.TempDir(), "ironic.conf")
	require.NoError(t, os.WriteFile(file, []byte("[agent]\nallow_md5_checksum = false\n"), 0o600))

	out := transcript("serve --nats-listen= --api-listen " + taken.Addr().String() + " --data-dir " + t.TempDir() + " --config " + file)
	assert.Regexp(t, "^2\n.*MD5 checksums are accepted", out)
}
