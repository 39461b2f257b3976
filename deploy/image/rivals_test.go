// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"errors"
	"net/http"
	"testing"
	"time"
)

func TestACrawlingSourceGivesWayToAnother(t *testing.T) { // A6
	c, good := newCache(t, Config{}), noise(1, 1<<20)
	c.timing.crawl = 20 * time.Millisecond
	crawls := Source{serve(t, func(w http.ResponseWriter, r *http.Request) {
		for ; r.Context().Err() == nil; time.Sleep(2 * time.Millisecond) {
			_, _ = w.Write([]byte{0})
			w.(http.Flusher).Flush()
		}
	}), sumOf(good)}
	until(t, "it has crawled for a while alone", func() bool {
		if _, err := c.Get(t.Context(), crawls, time.Millisecond); !errors.Is(err, ErrPending) {
			t.Fatalf("got %v, wanted a slow source to go on while no other waits", err)
		}
		return c.downloaded.Load() > 40
	})
	delivers(t, c, publish(t, good), good)
}
