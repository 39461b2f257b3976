// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cpuarch

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/host/cpuarch/archtest"
)

func TestProgramsAreRecognizedByTheirStart(t *testing.T) {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	fmt.Fprint(z, archtest.ARM64Kernel)
	require.NoError(t, z.Flush()) // without its end, as the start of a long file
	fat := fmt.Sprintf("%-510s\x55\xaa", "FAT16")
	for start, want := range map[string]string{
		archtest.X86Kernel: X86, archtest.X86Loader: X86, archtest.ARM64Kernel: ARM64, archtest.ARM64Loader: ARM64, packed.String(): ARM64,
		fat + "BOOTX64 EFI": X86, fat + "BOOTAA64EFI": ARM64, fat + "BOOTX64 EFI BOOTAA64EFI": "", fat: "", "<html>": "",
		archtest.X86Loader[:0x3c] + "\xff\xff\xff\xff": "",
	} {
		require.Equal(t, want, OfProgram([]byte(start)), "%q", start)
		for cut := range len(start) {
			require.NotPanics(t, func() { OfProgram([]byte(start[:cut])) })
		}
	}
}

func TestListsKnowBothSpellings(t *testing.T) {
	l := List{"ARM64:http://h:80/a", "x86_64: file:///x"}
	require.NoError(t, l.Validate("s", "e"))
	require.Equal(t, "http://h:80/a", l.Get(OfNode(map[string]any{"cpu_arch": "aarch64"})))
	require.Equal(t, "file:///x", l.Get(OfNode(map[string]any{"cpu_arch": "amd64"})))
	require.Empty(t, l.Get(OfNode(map[string]any{"cpu_arch": 64.0})))
	for _, bad := range []List{{"http://u:hush@h/a"}, {"aarch64"}, {":hush"}, {"aarch64=http:hush"}, {"arm64:a", "aarch64:hush"}} {
		err := bad.Validate("s", "e")
		require.Error(t, err, bad)
		require.NotContains(t, err.Error(), "hush")
	}
}
