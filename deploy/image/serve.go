// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"time"

	"github.com/klauspost/compress/gzip"
)

const (
	fastChunk    = 4 << 20
	trickleChunk = 64 << 10         // keeps a queued agent from giving up, which it does after 60 s of silence
	writeTimeout = 15 * time.Minute // for one chunk: packed zeros expand a thousandfold on the machine's disk
)

// Serve answers a GET or HEAD with the raw bytes of an image. A packed image travels with Content-Encoding gzip and has no ranges.
func (c *Cache) Serve(w http.ResponseWriter, r *http.Request, img Image) {
	f, err := os.Open(img.Path)
	if err != nil {
		http.Error(w, "the image has just left the cache: try again", http.StatusServiceUnavailable)
		return
	}
	defer f.Close()
	s, h := stream{w, c, r.Context()}, w.Header()
	h.Set("Content-Type", "application/octet-stream")
	if !img.Packed {
		h.Set("ETag", strconv.Quote(img.SHA256))
		http.ServeContent(s, r, "", time.Time{}, f)
		return
	}
	h.Set("Vary", "Accept-Encoding")
	body := &io.LimitedReader{R: f, N: img.Size}
	if acceptsGzip.MatchString(r.Header.Get("Accept-Encoding")) {
		// Without a length the answer goes in chunks of 32 KiB, which the agent unpacks one by one. Otherwise it unpacks 1 MiB at once:
		// a gigabyte of zeros, whose remainder it copies for each megabyte that it writes.
		h.Set("Content-Encoding", "gzip")
		body.N = diskUsage(img.Path)
	} else if body.R, err = gzip.NewReader(f); err != nil {
		http.Error(w, "the cached image is damaged", http.StatusServiceUnavailable)
		return
	} else {
		h.Set("Content-Length", strconv.FormatInt(body.N, 10))
	}
	if r.Method != http.MethodHead {
		_, _ = s.ReadFrom(body) // the client sees a short body and tries again
	}
}

// acceptsGzip matches gzip without a weight, or with one above zero.
var acceptsGzip = regexp.MustCompile(`(?i)\bgzip\s*($|,|;\s*q=[0.]*[1-9])`)

// stream is a response that shares the bandwidth: it sends at full speed while it has a slot, and trickles while it is queued.
type stream struct {
	http.ResponseWriter
	cache *Cache
	ctx   context.Context
}

// ReadFrom sends a body in chunks. It unwraps the limited reader, because sendfile looks through only one.
func (s stream) ReadFrom(r io.Reader) (sent int64, err error) {
	body, ok := r.(*io.LimitedReader)
	if !ok {
		return 0, errors.New("image: a stream needs a length")
	}
	c, control := s.cache, http.NewResponseController(s.ResponseWriter)
	c.open.Add(1)
	defer c.open.Add(-1)
	granted, release := c.queue(s.ctx)
	defer func() {
		release()
		_ = control.SetWriteDeadline(time.Time{})
	}()
	for sent < body.N && err == nil {
		chunk := int64(fastChunk)
		select {
		case <-granted:
		case <-time.After(c.timing.trickle):
			chunk = trickleChunk
		case <-s.ctx.Done():
			return sent, s.ctx.Err()
		}
		_ = control.SetWriteDeadline(time.Now().Add(writeTimeout))
		slow := time.AfterFunc(c.timing.slow, release) // a machine that has died must not hold up the queue
		var n int64
		if n, err = io.CopyN(s.ResponseWriter, body.R, min(chunk, body.N-sent)); err == nil {
			err = control.Flush()
		}
		if !slow.Stop() {
			granted, release = c.queue(s.ctx)
		}
		sent += n
		c.sent.Add(n)
	}
	return sent, err
}

// queue waits for a slot in order of arrival. release gives up the slot, or the place in the queue.
func (c *Cache) queue(ctx context.Context) (granted <-chan struct{}, release func()) {
	ctx, cancel := context.WithCancel(ctx)
	ready := make(chan struct{})
	go func() {
		select {
		case c.streams <- struct{}{}:
			close(ready)
			<-ctx.Done()
			<-c.streams
		case <-ctx.Done():
		}
	}()
	return ready, cancel
}
