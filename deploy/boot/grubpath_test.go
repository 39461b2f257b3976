// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestADistributionsGRUBFindsItsConfiguration(t *testing.T) {
	for setting, want := range map[string]string{"/boot/grub/grub.cfg": "", "EFI/boot/grub.cfg": "", "/EFI/centos/grub.cfg": "EFI/centos/grub.cfg"} {
		got, err := FurtherGRUBConfig(setting)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
	_, err := FurtherGRUBConfig("../grub.cfg")
	require.ErrorContains(t, err, "grub_config_path")

	iso := tempFile(t, "")
	cd := Template{Kernel: tempFile(t, "k"), Ramdisk: tempFile(t, "r"), Bootloader: tempFile(t, tool(t, "cat", debianGRUB)), GRUBConfig: "EFI/centos/grub.cfg", Network: true}
	require.NoError(t, cd.Build(iso, t.TempDir()))
	require.Equal(t, "source /"+grubPath+"\n", tool(t, "isoinfo", "-R", "-i", iso, "-x", "/EFI/centos/grub.cfg"))
}
