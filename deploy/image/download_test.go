// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"bytes"
	"errors"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// cutOff breaks the connection after 1000 bytes.
type cutOff struct{ http.ResponseWriter }

func (w cutOff) Write(p []byte) (int, error) {
	w.ResponseWriter.Write(p[:min(len(p), 1000)])
	w.ResponseWriter.(http.Flusher).Flush()
	panic(http.ErrAbortHandler)
}

// stalling sends the start of a file and then nothing.
func stalling(start []byte) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Write(start)
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	}
}

func TestBrokenDownloadsResume(t *testing.T) {
	data, c := noise(1, 20_000), newCache(t, Config{})
	url := serve(t, func(w http.ResponseWriter, r *http.Request) { content(data)(cutOff{w}, r) })
	delivers(t, c, Source{URL: url, Checksum: sumOf(data)}, data)
	wantDownloaded(t, c, 20_000)
}

func TestServerWithoutRangesIsReadFromTheStart(t *testing.T) {
	data := noise(1, 20_000)
	var requests atomic.Int32
	url := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) == 1 {
			w = cutOff{w}
		}
		w.Write(data)
	})
	delivers(t, newCache(t, Config{}), Source{URL: url, Checksum: sumOf(data)}, data)
}

func TestDownloadsResumeAfterARestart(t *testing.T) {
	data := noise(1, 20_000)
	for want, start := range map[int64][]byte{15_000: data[:5000], 35_000: noise(2, 5000), 20_000: noise(2, 30_000)} {
		c := newCache(t, Config{})
		if _, err := c.Get(t.Context(), Source{URL: serve(t, stalling(start)), Checksum: sumOf(data)}, 0); !errors.Is(err, ErrPending) {
			t.Fatal(err)
		}
		testwait.Until(t, "the first part", func() bool { return c.Stats().Downloaded == int64(len(start)) })
		c.Close()
		c = newCache(t, c.cfg)
		delivers(t, c, publish(t, data), data)
		wantDownloaded(t, c, want)
	}
}

func TestSilentServerEndsTheDownload(t *testing.T) {
	c := newCache(t, Config{})
	c.timing.stall = 20 * time.Millisecond
	_, err := c.Get(t.Context(), Source{URL: serve(t, stalling(nil)), Checksum: sumOf(nil)}, time.Minute)
	wantError(t, err, "after 0 bytes", "sent nothing")
}

func TestAbandonedDownloadEnds(t *testing.T) {
	c := newCache(t, Config{})
	c.timing.unused, c.timing.stall = time.Millisecond, time.Hour
	c.Get(t.Context(), Source{URL: serve(t, stalling(nil)), Checksum: sumOf(nil)}, 0)
	testwait.Until(t, "the end of the job", func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return !c.entries[checksumKey(sumOf(nil))].busy()
	})
}

func TestServerThatRefusesRangesIsReadFromTheStart(t *testing.T) {
	data := noise(1, 20_000)
	for _, status := range []int{http.StatusBadRequest, http.StatusForbidden, http.StatusNotImplemented} {
		var whole atomic.Int32
		url := serve(t, func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Range") != "" {
				w.WriteHeader(status)
				return
			}
			if whole.Add(1) == 1 {
				w = cutOff{w}
			}
			w.Write(data)
		})
		c := newCache(t, Config{})
		delivers(t, c, Source{URL: url, Checksum: sumOf(data)}, data)
		require.NoError(t, c.Reachable(url))
	}
}

func TestARangeThatDoesNotContinueTheFileIsNotAppended(t *testing.T) {
	data := noise(1, 20_000)
	for name, c := range map[string]struct {
		first      []byte
		etag, span string
	}{
		"another size":   {first: noise(2, 30_000)},
		"another ETag":   {first: noise(2, 20_000), etag: `"old"`},
		"another offset": {first: data, span: "bytes=512-"},
	} {
		var requests atomic.Int32
		url := serve(t, func(w http.ResponseWriter, r *http.Request) {
			r.Header.Del("If-Range")
			file, etag := data, `"new"`
			if n := requests.Add(1); n == 1 {
				file, etag, w = c.first, c.etag, cutOff{w}
			} else if n == 2 && c.span != "" {
				r.Header.Set("Range", c.span)
			}
			w.Header().Set("ETag", etag)
			http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(file))
		})
		t.Run(name, func(t *testing.T) { delivers(t, newCache(t, Config{}), Source{URL: url, Checksum: sumOf(data)}, data) })
	}
}
