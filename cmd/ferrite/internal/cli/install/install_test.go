// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// images is a web server with files by path, and what was asked for.
func images(t *testing.T, files map[string]string) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text, ok := files[r.URL.Path]
		if !ok {
			http.NotFound(w, r)
			return
		}
		http.ServeContent(w, r, "", time.Time{}, strings.NewReader(text))
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// TestWhatIsLearntOfAnImage: sums are taken as given, read or computed; an image that agents would write as it is, though it is packed, is
// refused.
func TestWhatIsLearntOfAnImage(t *testing.T) {
	const raw, qcow = "a disk", "QFI\xfb and more"
	sum := fmt.Sprintf("%x", sha256.Sum256([]byte(raw)))
	long := strings.Repeat("ab", 64)
	base := images(t, map[string]string{
		"/a/disk.raw": raw, "/b/disk.raw": raw, "/b/disk.raw.sha256": sum, "/c/disk.qcow2": qcow, "/c/SHA512SUMS": "00  other\n" + long + " *disk.qcow2\n",
		"/d/disk.raw": raw, "/d/CHECKSUM": "SHA512 (disk.raw) = " + long, "/e/disk.raw": raw, "/e/disk.raw.SHA256SUM": long[:64] + "  disk.raw",
		"/bsd": "SHA256 (disk.raw) = " + strings.ToUpper(sum) + "\n", "/x.gz": "\x1f\x8b...", "/x.zip": "PK\x03\x04...", "/page": "<!DOCTYPE html>",
	})
	for _, row := range []struct{ image, checksum, want string }{
		{"/a/disk.raw", "", "raw sha256 " + sum},
		{"/a/disk.raw", long, "raw sha512 " + long},
		{"/a/disk.raw", base + "/bsd", "raw sha256 " + sum},
		{"/b/disk.raw", "", "raw sha256 " + sum},
		{"/c/disk.qcow2", "", "qcow2 sha512 " + long},
		{"/d/disk.raw", "", "raw sha512 " + long},
		{"/e/disk.raw", "", "raw sha256 " + long[:64]},
		{"/gone.raw", long, "raw sha512 " + long}, // the machines may reach what we do not
		{"/gone.img", long, "unknown sha512 " + long},
		{"/gone.qcow2", long, "unknown sha512 " + long},
		{"/gone.raw", "", "404"},
		{"/a/disk.raw", "abc", "wanted a SHA-256"},
		{"/a/disk.raw", base + "/c/SHA512SUMS", "has no SHA-256 or SHA-512 of disk.raw"},
		{"/x.gz", long, " sha512 " + long},
		{"/x.zip", "", "packed by zip"},
		{"/page", long, "web page"},
	} {
		i, err := FindImage(t.Context(), io.Discard, base+row.image, row.checksum)
		got := fmt.Sprintf("%s %s %s", cmp.Or(i.Format, "unknown"), algoOf(i.Checksum), i.Checksum)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, row.want) {
			t.Errorf("%s with %q: %s, wanted %s", row.image, row.checksum, got, row.want)
		}
	}
	if _, err := FindImage(t.Context(), io.Discard, "file:///disk.raw", ""); err == nil || !strings.Contains(err.Error(), "http") {
		t.Errorf("a file is an image: %v", err)
	}
}
