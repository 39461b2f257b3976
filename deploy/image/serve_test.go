// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"ferrite/internal/testkit/testwait"
)

// watched is a client that reports each chunk.
type watched struct {
	*httptest.ResponseRecorder
	flushed func()
}

func (w watched) Flush() { w.flushed() }

func TestQueuedStreamsTrickleUntilASlotIsFree(t *testing.T) {
	data, c := noise(1, 20*trickleChunk), newCache(t, Config{Streams: 1})
	img, err := c.Get(t.Context(), publish(t, data), time.Minute)
	must(t, err)
	c.timing.trickle = time.Millisecond
	granted, release := c.queue(t.Context())
	<-granted
	got, chunks := httptest.NewRecorder(), 0
	c.Serve(watched{got, func() {
		if chunks++; chunks == 3 {
			c.timing.trickle = time.Minute
			release()
		}
	}}, httptest.NewRequest("GET", "/", nil), img)
	if chunks != 4 || !bytes.Equal(got.Body.Bytes(), data) {
		t.Errorf("got %d bytes in %d chunks, want three small chunks and the rest", got.Body.Len(), chunks)
	}
}

func TestStuckClientLosesItsSlot(t *testing.T) {
	c := newCache(t, Config{Streams: 1})
	img, err := c.Get(t.Context(), publish(t, noise(1, 1000)), time.Minute)
	must(t, err)
	c.timing.slow = time.Millisecond
	c.Serve(watched{httptest.NewRecorder(), func() {
		testwait.Until(t, "a free slot", func() bool { return len(c.streams) == 0 })
	}}, httptest.NewRequest("GET", "/", nil), img)
}

func TestRawImagesHaveRanges(t *testing.T) {
	data, c := noise(1, 1000), newCache(t, Config{})
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)
	r.Header.Set("Range", "bytes=100-199")
	c.Serve(w, r, delivers(t, c, publish(t, data), data))
	if w.Code != http.StatusPartialContent || !bytes.Equal(w.Body.Bytes(), data[100:200]) {
		t.Errorf("got %d with %d bytes", w.Code, w.Body.Len())
	}
}
