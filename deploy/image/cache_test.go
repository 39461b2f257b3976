// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"bytes"
	"crypto/md5"
	"crypto/sha256"
	"crypto/sha512"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("got %v, want an error with %q", err, part)
		}
	}
}

func newCache(t *testing.T, cfg Config) *Cache {
	t.Helper()
	if cfg.Dir == "" {
		cfg.Dir = filepath.Join(t.TempDir(), "images")
	}
	if cfg.MaxBytes == 0 {
		cfg.MaxBytes = 1 << 30
	}
	c, err := Open(cfg)
	must(t, err)
	c.timing.retry = time.Millisecond
	t.Cleanup(c.Close)
	return c
}

func noise(seed byte, size int) []byte {
	data := make([]byte, size)
	rand.NewChaCha8([32]byte{seed}).Read(data)
	return data
}

func sumOf(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }

func serve(t *testing.T, h http.HandlerFunc) string {
	s := httptest.NewServer(h)
	t.Cleanup(func() { s.CloseClientConnections(); s.Close() })
	return s.URL
}

func content(data []byte) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		http.ServeContent(w, r, "", time.Unix(1e9, 0), bytes.NewReader(data))
	}
}

func publish(t *testing.T, data []byte) Source {
	return Source{URL: serve(t, content(data)) + "/disk.img", Checksum: sumOf(data)}
}

// delivers checks that a machine receives want for a source.
func delivers(t *testing.T, c *Cache, s Source, want []byte) Image {
	t.Helper()
	img, err := c.Get(t.Context(), s, time.Minute)
	must(t, err)
	res, err := http.Get(serve(t, func(w http.ResponseWriter, r *http.Request) { c.Serve(w, r, img) }))
	must(t, err)
	defer res.Body.Close()
	got, err := io.ReadAll(res.Body)
	must(t, err)
	if !bytes.Equal(got, want) || img.SHA256 != sumOf(want) || img.Size != int64(len(want)) || res.Uncompressed != img.Packed {
		t.Fatalf("got %d bytes with sum %s as %+v, want %d with %s", len(got), sumOf(got), img, len(want), sumOf(want))
	}
	if img.Packed && !slices.Contains(res.TransferEncoding, "chunked") {
		t.Error("a packed image does not come in chunks, so the agent would unpack too much of it at once")
	}
	return img
}

func wantDownloaded(t *testing.T, c *Cache, want int64) {
	t.Helper()
	if got := c.Stats().Downloaded; got != want {
		t.Errorf("downloaded %d bytes, want %d", got, want)
	}
}

func TestCallersShareOneDownloadThatSurvivesARestart(t *testing.T) {
	data, c := noise(1, 100_000), newCache(t, Config{})
	s := publish(t, data)
	var wg sync.WaitGroup
	for range 50 {
		wg.Go(func() {
			checked := c.Check(s)
			if _, err := c.Get(t.Context(), s, time.Minute); err != nil || checked != nil {
				t.Error(checked, err)
			}
		})
	}
	wg.Wait()
	wantDownloaded(t, c, 100_000)
	c.Close()
	c, s.URL = newCache(t, c.cfg), serve(t, http.NotFound)
	must(t, c.Check(s))
	delivers(t, c, s, data)
}

func TestDamagedEntriesAreReplaced(t *testing.T) {
	data, c := noise(1, 1000), newCache(t, Config{})
	s := publish(t, data)
	img := delivers(t, c, s, data)
	must(t, os.WriteFile(img.Path, noise(2, 1000), 0o600))
	must(t, os.Chtimes(img.Path, time.Time{}, time.Unix(1e9, 0))) // the clock of a file system is coarse
	delivers(t, c, s, data)
	must(t, os.RemoveAll(c.cfg.Dir))
	delivers(t, c, s, data)
	c.Close()
	must(t, os.Truncate(img.Path, 10))
	delivers(t, newCache(t, c.cfg), s, data)
}

func TestFormsOfChecksums(t *testing.T) {
	data := noise(1, 1000)
	file := func(text string) string { return serve(t, content([]byte(text))) }
	for _, sum := range []string{
		strings.ToUpper(sumOf(data)), fmt.Sprintf("%x", md5.Sum(data)), fmt.Sprintf("%x", sha512.Sum512(data)),
		file(sumOf(data) + "\n"),
		file("\uFEFF" + sumOf(data) + " *./disk.img\r\n" + sumOf(nil) + "  other.img\r\n"),
		file("# signed\nSHA256 (disk.img) = " + sumOf(data)),
	} {
		delivers(t, newCache(t, Config{}), Source{URL: publish(t, data).URL, Checksum: sum}, data)
	}
	for sum, want := range map[string]string{"": "no checksum", "abab": "hexadecimal", file(sumOf(nil) + "  other.img"): `no sum of "disk.img"`, serve(t, http.NotFound): "404"} {
		wantError(t, newCache(t, Config{}).Check(Source{URL: publish(t, data).URL, Checksum: sum}), want)
	}
}

func TestWrongChecksumIsNamedWithoutSecretsAndLeavesNothing(t *testing.T) {
	good, bad, c := noise(1, 1000), noise(2, 1000), newCache(t, Config{})
	plain := publish(t, bad).URL
	_, err := c.Get(t.Context(), Source{URL: strings.Replace(plain, "//", "//me:hunter2@", 1) + "?sig=hunter2", Checksum: sumOf(good)}, time.Minute)
	wantError(t, err, plain+": ", "1000 bytes", "wanted sha256 "+sumOf(good), "found "+sumOf(bad))
	if left, _ := os.ReadDir(c.cfg.Dir); len(left) > 0 || c.Stats().Bytes > 0 || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("left %v and %+v after %v", left, c.Stats(), err)
	}
	delivers(t, c, publish(t, good), good) // a bad mirror does not spoil a good one
}

func TestEvictionSparesRecentImagesAndThoseInUse(t *testing.T) {
	var inUse, all []Source
	c := newCache(t, Config{MaxBytes: 35_000, InUse: func() []Source { return inUse }})
	for i := range byte(4) {
		all = append(all, publish(t, noise(i, 10_000)))
	}
	inUse = all[:1]
	for _, i := range []byte{0, 1, 2, 1, 3, 0, 1} { // 3 evicts 2
		delivers(t, c, all[i], noise(i, 10_000))
	}
	wantDownloaded(t, c, 40_000)
	inUse = all
	wantError(t, c.Check(all[2]), "cache is full", "are missing", "image_cache_size_mb")
	endless := serve(t, func(w http.ResponseWriter, _ *http.Request) { io.Copy(w, rand.NewChaCha8([32]byte{})) })
	for _, s := range []Source{all[2], {URL: endless, Checksum: sumOf(nil)}} {
		if _, err := c.Get(t.Context(), s, time.Minute); !errors.Is(err, ErrFull) {
			t.Errorf("got %v, want a full cache", err)
		}
	}
	if used := diskUsage(c.cfg.Dir); used > 35_000 || used != c.Stats().Bytes {
		t.Errorf("%d bytes on disk, %d counted", used, c.Stats().Bytes)
	}
	wantError(t, newCache(t, Config{KeepFree: 1 << 60}).Check(all[0]), "make room on the disk")
}

func TestLocalFiles(t *testing.T) {
	dir, outside := t.TempDir(), filepath.Join(t.TempDir(), "private")
	c := newCache(t, Config{Folders: []string{dir}})
	for _, data := range [][]byte{noise(1, 1000), noise(2, 2000)} { // a replaced file is noticed
		must(t, os.WriteFile(dir+"/disk.raw", data, 0o600))
		delivers(t, c, Source{URL: "file://" + dir + "/disk.raw"}, data)
	}
	must(t, errors.Join(os.WriteFile(outside, []byte("x"), 0o600), os.Symlink(outside, dir+"/link"), syscall.Mkfifo(dir+"/pipe", 0o600)))
	for _, path := range []string{outside, dir + "/../002/private", dir + "/link", dir + "/pipe", dir + "/missing", dir} {
		wantError(t, c.Check(Source{URL: "file://" + path}), "boot_folders")
	}
}

func TestBuildRunsOnceForEachVersionOfItsInputs(t *testing.T) {
	dir, builds := t.TempDir(), 0
	c := newCache(t, Config{Folders: []string{dir}})
	r := Recipe{Name: "copy", Inputs: []string{"file://" + dir + "/in"}, Make: func(out, _ string, in []string) error {
		builds++
		return os.Rename(in[0], out)
	}}
	for i, text := range []string{"first", "second"} {
		must(t, os.WriteFile(dir+"/in", []byte(text), 0o600))
		for range 2 {
			img, err := c.Build(t.Context(), r, time.Minute)
			must(t, err)
			if got, _ := os.ReadFile(img.Path); string(got) != text || builds != i+1 {
				t.Errorf("got %q after %d builds, want %q", got, builds, text)
			}
		}
	}
	r.Name, r.Make = "faulty", func(string, string, []string) error { panic("out of range") }
	_, err := c.Build(t.Context(), r, time.Minute)
	wantError(t, err, "out of range")
}
