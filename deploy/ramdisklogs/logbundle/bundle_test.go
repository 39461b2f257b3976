// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logbundle

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// sent makes an agent's archive from names and texts. A text that begins with an arrow is the target of a link.
func sent(t *testing.T, pairs ...string) string {
	t.Helper()
	var b bytes.Buffer
	z, _ := gzip.NewWriterLevel(&b, gzip.NoCompression)
	w := tar.NewWriter(z)
	for i := 0; i < len(pairs); i += 2 {
		if target, ok := strings.CutPrefix(pairs[i+1], "->"); ok {
			require.NoError(t, w.WriteHeader(&tar.Header{Name: pairs[i], Typeflag: tar.TypeSymlink, Linkname: target}))
			continue
		}
		require.NoError(t, w.WriteHeader(&tar.Header{Name: pairs[i], Size: int64(len(pairs[i+1]))}))
		_, err := w.Write([]byte(pairs[i+1]))
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	require.NoError(t, z.Close())
	return base64.StdEncoding.EncodeToString(b.Bytes())
}

func unchanged(text string) string { return text }

func TestNamesAndTextFromARamdiskAreHarmless(t *testing.T) {
	files, err := Unpack(sent(t, "../../etc/cron.d/x", "a\x1b[2Jb\u202e\r\n\tschön, and long enough to be text\xff\n", "/etc/cron.d/x", "", "..", "", "--x\n<b>", "",
		"link", "->/etc/passwd", "var/log/wtmp", "a\x00\x00\x00", strings.Repeat("n", 300), ""))
	require.NoError(t, err)
	about, files, err := Open(Pack(About{Problem: "a\x1bb"}, files, unchanged))
	require.NoError(t, err)
	var names []string
	for _, f := range files {
		names = append(names, f.Name)
		assert.True(t, filepath.IsLocal(f.Name), f.Name)
	}
	assert.Equal(t, []string{"etc/cron.d/x", "etc/cron.d/x.2", "unnamed", "x__b_", strings.Repeat("n", 92)}, names)
	assert.Equal(t, `a\x1b[2Jb\u202e`+"\n\tschön, and long enough to be text"+`\xff`+"\n", files[0].Text)
	assert.Equal(t, `a\x1bb`, about.Problem)
}

func TestALongJournalKeepsItsEndAndDisplacesNoShortFile(t *testing.T) {
	line := strings.Repeat("x", 999) + "\n"
	files, err := Unpack(sent(t, "journal", "the start\n"+strings.Repeat(line, 9000)+"the end\n", "lsblk", "sda\n"))
	require.NoError(t, err)
	require.Len(t, files, 2)
	assert.InDelta(t, MaxUnpacked-1000, len(files[0].Text)+len(files[1].Text), 1000)
	assert.True(t, files[0].Cut && strings.HasPrefix(files[0].Text, line) && strings.HasSuffix(files[0].Text, "\nthe end\n"))
	assert.Equal(t, File{Name: "lsblk", Text: "sda\n"}, files[1])
}

func TestTextThatDoesNotCompressIsCutToThePackedLimit(t *testing.T) {
	noise := make([]byte, MaxPacked+MaxPacked/3)
	random := rand.New(rand.NewPCG(1, 2))
	for i := range noise {
		if noise[i] = byte(' ' + random.IntN(95)); i%100 == 0 {
			noise[i] = '\n'
		}
	}
	archive := Pack(About{}, []File{{Name: "journal", Text: string(noise) + "\nthe end\n"}}, unchanged)
	assert.LessOrEqual(t, len(archive), MaxPacked)
	_, files, err := Open(archive)
	require.NoError(t, err)
	assert.True(t, files[0].Cut && strings.HasSuffix(files[0].Text, "the end\n") && len(files[0].Text) > MaxPacked/2)
}

func TestABadArchiveGivesWhatWasReadAndAReason(t *testing.T) {
	_, err := Unpack("AAAA")
	require.ErrorContains(t, err, "not a gzipped tar")

	whole := sent(t, "first", "kept\n", "second", strings.Repeat("a line\n", 2000))
	files, err := Unpack(whole[:len(whole)/8*4])
	require.ErrorContains(t, err, "damaged")
	assert.Equal(t, "kept\n", files[0].Text)

	var many []string
	for i := range MaxFiles + 1 {
		many = append(many, fmt.Sprint(i), "")
	}
	files, err = Unpack(sent(t, many...))
	require.ErrorContains(t, err, "more than 500 files")
	assert.Len(t, files, MaxFiles)

	var huge bytes.Buffer
	z := gzip.NewWriter(&huge)
	require.NoError(t, tar.NewWriter(z).WriteHeader(&tar.Header{Name: "journal", Size: 1 << 40}))
	require.NoError(t, z.Close())
	_, err = Unpack(base64.StdEncoding.EncodeToString(huge.Bytes()))
	require.ErrorContains(t, err, "unpacks to more than")
}
