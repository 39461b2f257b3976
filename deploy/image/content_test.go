// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/diskimage"
	"ferrite/internal/testkit/slow"
)

// samples makes images of 64 MiB with the programs that people make them with. The one that is unpacked has 4 MiB, because unpacking is
// slow under the race detector.
const samples = `
PATH=$PATH:/usr/sbin
truncate -s 64M mbr.raw gpt.raw gpt4k.raw ext4.raw
echo ,20M | sfdisk -q mbr.raw
printf 'label: gpt\n,20M\n' | sfdisk -q gpt.raw
printf 'g\nn\n1\n256\n+20M\nw\n' | fdisk -b 4096 gpt4k.raw
mkfs.ext4 -q ext4.raw
qemu-img convert -O qcow2 gpt.raw gpt.qcow2
qemu-img convert -c -O qcow2 ext4.raw ext4.qcow2
qemu-img create -q -f qcow2 blank.qcow2 40G
mkdir cd; echo data >cd/file
xorriso -as mkisofs -o data.iso cd
xorriso -as mkisofs -o hybrid.iso -append_partition 2 0xef cd/file cd
truncate -s 4M small.raw; mkfs.ext4 -q small.raw; xz -0c small.raw >ext4.raw.xz
xz -0k --format=lzma gpt.raw
`

func TestWhatRealProgramsHaveMadeIsRecognized(t *testing.T) {
	slow.Test(t, "it needs qemu-img, fdisk, xorriso, mkfs.ext4 and xz")
	dir := t.TempDir()
	script := exec.CommandContext(t.Context(), "sh", "-ec", samples)
	script.Dir = dir
	out, err := script.CombinedOutput()
	require.NoError(t, err, "%s", out)
	files := httptest.NewServer(http.FileServer(http.Dir(dir)))
	defer files.Close()
	cache, err := Open(Config{Dir: t.TempDir(), MaxBytes: 1 << 30, MaxUnpacked: 1 << 30, Folders: []string{dir}})
	require.NoError(t, err)
	defer cache.Close()

	const size, used, ext4 = 64 << 20, 21 << 20, "an ext2, ext3 or ext4 file system"
	for name, want := range map[string]diskimage.Content{
		"mbr.raw":     {Format: Raw, Size: size, Used: used},
		"gpt.raw":     {Format: Raw, Size: size, Used: used},
		"gpt4k.raw":   {Format: Raw, Size: size, Used: used},
		"gpt.qcow2":   {Format: QCOW2, Size: size, Used: used},
		"ext4.raw":    {Format: Raw, Size: size, Bare: ext4},
		"ext4.qcow2":  {Format: QCOW2, Size: size, Bare: ext4},
		"blank.qcow2": {Format: QCOW2, Size: 40 << 30, Bare: "a blank disk"},
		"ext4.raw.xz": {},
	} {
		want.Seen = true
		assert.Equal(t, want, Examine(t.Context(), files.Client(), files.URL+"/"+name), name)
		assert.Equal(t, want, cache.Content(Source{URL: "file://" + filepath.Join(dir, name)}), name)
	}
	for name, want := range map[string]string{"hybrid.iso": "", "data.iso": "an ISO 9660 image for CD drives", "gpt.raw.lzma": "a file packed by lzma"} {
		found := Examine(t.Context(), files.Client(), files.URL+"/"+name)
		assert.True(t, found.Seen, name)
		assert.Equal(t, want, found.Bare, name)
	}

	packed, err := os.ReadFile(filepath.Join(dir, "ext4.raw.xz"))
	require.NoError(t, err)
	source := Source{URL: files.URL + "/ext4.raw.xz", Checksum: fmt.Sprintf("%x", sha256.Sum256(packed))}
	_, err = cache.Get(t.Context(), source, time.Minute)
	require.NoError(t, err)
	assert.Equal(t, diskimage.Content{Seen: true, Size: 4 << 20, Bare: ext4}, cache.Content(source), "the cached copy shows what is inside")

	disk, err := os.ReadFile(filepath.Join(dir, "gpt.qcow2"))
	require.NoError(t, err)
	noRanges := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(disk) }))
	defer noRanges.Close()
	assert.Equal(t, diskimage.Content{Seen: true, Format: QCOW2, Size: size}, Examine(t.Context(), noRanges.Client(), noRanges.URL), "unread clusters are not blank")
	assert.Zero(t, Examine(t.Context(), files.Client(), files.URL+"/missing"))
}
