// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rig

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAnEmptiedDiskStaysEmptyAfterAPowerCut(t *testing.T) {
	if !Isolated() {
		unshare, err := Unshare()
		if err != nil {
			t.Skip(err)
		}

		out, err := Again(t, unshare).CombinedOutput()
		require.NoError(t, err, "%s", out)
		return
	}

	dir := t.TempDir()
	d := NewDisk(t, dir, "32M")
	if d == nil || !d.Loop {
		t.Skip("a power cut needs ext4 on a loop device")
	}
	d.Fill(0)
	require.NoError(t, exec.Command("sync", "-f", dir).Run())

	d.Empty()
	d.Cut()
	d.Again()

	assert.NoFileExists(t, d.filler())
}
