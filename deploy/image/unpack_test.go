// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

func gzipped(t *testing.T, data []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	z, _ := gzip.NewWriterLevel(&out, gzip.BestSpeed)
	_, err := z.Write(data)
	require.NoError(t, err)
	require.NoError(t, z.Close())
	return out.Bytes()
}

// madeBy runs a shell line on the file raw, and returns what it prints.
func madeBy(t *testing.T, line string, raw []byte) []byte {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", line)
	cmd.Dir = t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(cmd.Dir, "raw"), raw, 0o600))
	out, err := cmd.Output()
	require.NoError(t, err, line)
	return out
}

func TestFilesOfTheRealCompressorsAreUnpacked(t *testing.T) {
	slow.Test(t, "it runs gzip, xz, zstd, bzip2 and qemu-img")
	t.Parallel()
	raw := slices.Concat(noise(1, 20<<10), make([]byte, 300<<10), noise(2, 512), make([]byte, 128<<10))
	c := newCache(t, Config{MaxUnpacked: 1 << 20})
	for _, tool := range []string{"gzip", "xz -1", "zstd -q", "bzip2"} {
		for _, line := range []string{"%s <raw", "head -c 100 raw | %[1]s; tail -c +101 raw | %[1]s", "qemu-img convert -f raw -O qcow2 raw q; %s <q"} {
			s := publish(t, madeBy(t, fmt.Sprintf(line, tool), raw))
			require.NoError(t, c.Check(s))
			assert.True(t, c.Compressed(s))
			delivers(t, c, s, raw)
		}
	}
	for _, line := range []string{
		"pzstd -q -p 2 -c raw", "xz -T2 --block-size=64KiB --check=sha256 --x86 --lzma2=preset=1 <raw; head -c 8 /dev/zero",
		"gzip <raw | dd bs=10k iflag=fullblock conv=sync", "gzip <raw; echo signature", "bzip2 <raw | dd bs=10k iflag=fullblock conv=sync",
	} {
		delivers(t, c, publish(t, madeBy(t, line, raw)), raw)
	}
	for line, want := range map[string]string{
		"qemu-img create -q -f qcow2 -b raw -F raw q; xz -1 <q": "it has a backing file",
		"qemu-img create -q -f qcow2 q 1G; zstd <q":             "its disk has 1073741824 bytes",
		"qemu-img convert -f raw -O vmdk raw q; bzip2 <q":       "it is a VMDK image",
		"tar cz raw":                         "inside its gzip compression: it is packed by tar",
		"gzip <raw | xz -1":                  "inside its xz compression: it is packed by gzip",
		"xz --arm64 --lzma2=preset=1 <raw":   "a filter or check of xz",
		"bzip2 <raw; printf x; bzip2 <raw":   "neither another part nor a signature",
		"xz -1 </dev/null":                   "it is empty",
		"cat raw | zstd --long=28":           "a window of more than 128 MiB",
		"xz --lzma2=dict=192MiB,mf=hc3 <raw": "a window of more than 128 MiB",
	} {
		_, err := c.Get(t.Context(), publish(t, madeBy(t, line, raw)), time.Minute)
		require.ErrorContains(t, err, want, line)
	}
}

// A publisher may compute the checksum of a file whose upload broke off.
func TestACutOffFileIsNeverTakenForAShorterDisk(t *testing.T) {
	slow.Test(t, "it runs gzip, xz, zstd and bzip2")
	t.Parallel()
	for _, tool := range []string{"gzip", "xz", "zstd", "bzip2"} {
		whole := madeBy(t, tool+" -1 <raw", slices.Concat(noise(1, 40), make([]byte, 600)))
		two := slices.Concat(whole, whole)
		for size := 1; size < len(two); size++ {
			decoder, err := decoders[tool](bytes.NewReader(two[:size]))
			if err == nil {
				_, err = io.Copy(io.Discard, &decoded{ctx: t.Context(), from: decoder, compression: tool, most: 1 << 20})
				require.NotErrorIs(t, err, io.ErrUnexpectedEOF, "copySparse would take it for the end")
				require.NoError(t, decoder.Close())
			}
			assert.Equal(t, size == len(whole), err == nil, "%s, %d of 2 times %d bytes: %v", tool, size, len(whole), err)
		}
	}
}

func TestUnpackingStaysWithinItsLimits(t *testing.T) {
	t.Parallel()
	zeros, dense := make([]byte, 2<<20), noise(1, 200<<10)
	damaged := gzipped(t, dense)
	damaged[len(damaged)-6]++
	for want, row := range map[string]struct {
		cfg  Config
		file []byte
		sum  string
	}{
		"raise image_unpack_max_mb":      {cfg: Config{MaxUnpacked: 2<<20 - 1}, file: gzipped(t, zeros)},
		"raise image_cache_size_mb":      {cfg: Config{MaxUnpacked: 1 << 20, MaxBytes: 300 << 10}, file: gzipped(t, dense)},
		"not in permitted_image_formats": {cfg: Config{MaxUnpacked: 1 << 20, Formats: []string{QCOW2}}, file: gzipped(t, dense)},
		"examine it with gzip -t":        {cfg: Config{MaxUnpacked: 1 << 20}, file: damaged},
		"wrong checksum":                 {cfg: Config{MaxUnpacked: 1 << 20}, file: gzipped(t, dense), sum: sumOf(dense)},
		"it is packed by gzip":           {file: gzipped(t, dense)},
	} {
		c, s := newCache(t, row.cfg), publish(t, row.file)
		if row.sum != "" {
			s.Checksum = row.sum
		}
		_, err := c.Get(t.Context(), s, time.Minute)
		require.ErrorContains(t, err, want)
		assert.Zero(t, c.Stats().Bytes+diskUsage(c.cfg.Dir), want)
	}
	c := newCache(t, Config{MaxUnpacked: 2 << 20, MaxBytes: 64 << 10, Formats: []string{Raw}})
	delivers(t, c, publish(t, gzipped(t, zeros)), zeros) // zeros take no room
}

func TestAnUnpackedImageOutlastsARestart(t *testing.T) {
	t.Parallel()
	for _, description := range []string{"image.json", "unpacked.json"} { // 0.4.0 writes the second
		raw := noise(1, 4096)
		cfg := Config{Dir: t.TempDir(), MaxUnpacked: 1 << 20}
		c, s := newCache(t, cfg), publish(t, gzipped(t, raw))
		dir := filepath.Dir(delivers(t, c, s, raw).Path)
		c.Close()
		require.NoError(t, os.Rename(filepath.Join(dir, "image.json"), filepath.Join(dir, description)))
		c = newCache(t, cfg)
		s.URL = serve(t, content(nil))
		assert.True(t, c.Compressed(s), description)
		delivers(t, c, s, raw)
	}
}

func TestZerosBecomeHoles(t *testing.T) {
	t.Parallel()
	data := slices.Concat(make([]byte, 1<<20), noise(1, 100), make([]byte, 1<<20))
	f, err := os.Create(filepath.Join(t.TempDir(), "sparse"))
	require.NoError(t, err)
	defer f.Close()
	size, err := copySparse(f, f, bytes.NewReader(data))
	require.NoError(t, err)
	got, err := os.ReadFile(f.Name())
	require.NoError(t, err)
	assert.True(t, size == int64(len(data)) && bytes.Equal(got, data))
	info, err := f.Stat()
	require.NoError(t, err)
	assert.Less(t, info.Sys().(*syscall.Stat_t).Blocks*512, int64(1<<20))
}
