// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"bytes"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/netutil/urlhosts"
	"ferrite/internal/testkit/testwait"
)

// current returns the bytes of a source's copy, or the error's text.
func current(t *testing.T, c *Cache, source string) string {
	img, err := c.Current(t.Context(), source, time.Minute)
	if err != nil {
		return err.Error()
	}
	data, _ := os.ReadFile(img.Path)
	return string(data)
}

func TestAThousandMachinesShareOneDownloadEvenIfEachAnswerHasANewDate(t *testing.T) {
	var date atomic.Int64
	release := make(chan struct{})
	c, source := newCache(t, Config{}), serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Range") == "" {
			<-release
		}
		http.ServeContent(w, r, "", time.Unix(1e9+date.Add(1), 0), strings.NewReader("kernel"))
	})
	c.timing.version = 0
	_, err := c.Current(t.Context(), source, time.Millisecond)
	require.ErrorIs(t, err, ErrPending)
	var machines sync.WaitGroup
	for range 1000 {
		machines.Go(func() { assert.Equal(t, "kernel", current(t, c, source)) })
	}
	testwait.Until(t, "all machines to wait", func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		waiters := 0
		for _, e := range c.entries {
			waiters += e.job.waiters
		}
		return waiters == 1000
	})
	close(release)
	machines.Wait()
	wantDownloaded(t, c, int64(len("kernel")))
}

func TestTheCopyFollowsItsSourceAndOutlastsAnOutage(t *testing.T) {
	var answer atomic.Value
	c, source := newCache(t, Config{}), serve(t, func(w http.ResponseWriter, r *http.Request) { answer.Load().(http.HandlerFunc)(w, r) })
	c.timing.version, c.timing.unversioned = 0, 0
	becomes := func(want string, h http.HandlerFunc) {
		t.Helper()
		answer.Store(h)
		testwait.Until(t, want, func() bool { return strings.HasSuffix(current(t, c, source), want) })
	}
	undated := func(end string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(append(make([]byte, HeadSize), end...)))
		}
	}
	becomes("one", undated("one"))
	becomes("two", undated("two"))
	becomes("three", content([]byte("three")))
	becomes("404 Not Found", http.NotFound)
	becomes("four", content([]byte("four")))

	c.Close()
	c = newCache(t, c.cfg)
	answer.Store(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	require.NotContains(t, current(t, c, source), "502")
	assert.Contains(t, current(t, c, source+"?sig=guess"), "502", "a copy belongs to the whole URL")

	c.Close()
	c = newCache(t, c.cfg)
	c.timing.patience = 0
	answer.Store(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	require.NotContains(t, current(t, c, source), "http")
	assert.False(t, c.checkVersion(source).outdated(), "the copy was served while the question was open")
}

func TestADownloadFromAListedHostIsNotRedirectedElsewhere(t *testing.T) {
	var reached atomic.Bool
	elsewhere := serve(t, func(http.ResponseWriter, *http.Request) { reached.Store(true) })
	listed := serve(t, http.RedirectHandler(elsewhere, http.StatusFound).ServeHTTP)
	c := newCache(t, Config{ProjectHosts: []string{strings.TrimPrefix(listed, "http://")}})
	_, err := c.Current(t.Context(), listed+"/kernel", time.Minute)
	require.ErrorIs(t, err, urlhosts.ErrNotListed)
	require.ErrorIs(t, c.Check(Source{URL: listed + "/disk", Checksum: sumOf(nil)}), urlhosts.ErrNotListed)
	require.ErrorIs(t, c.Check(Source{URL: listed + "/disk", Checksum: listed + "/SHA256SUMS"}), urlhosts.ErrNotListed)
	assert.False(t, reached.Load())
}
