// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	"ferrite/internal/sched/ctxtime"
)

// maxAttempts is how many attempts in a row may fail without getting further than an earlier one.
const maxAttempts = 5

// transfer is a download into a file of an entry.
type transfer struct {
	cache     *Cache
	entry     *entry
	source    string
	file      *os.File
	offset    int64 // bytes in the file
	size      int64 // of the whole file by the last answer; 0 or less = unknown
	validator string
	request   requester
}

// requester opens a file at its source.
type requester func(ctx context.Context, source string, header http.Header) (*response, error)

// resume runs fetch, which continues the entry's partial file and removes it if its checksum is wrong. A part that was there before may be
// damaged, or from another server, so a wrong checksum then leads to a second run.
func (e *entry) resume(fetch func() (Image, error)) (Image, error) {
	resumed := diskUsage(e.path(partialFile)) > 0
	img, err := fetch()
	if resumed && errors.Is(err, errChecksum) {
		return fetch()
	}
	return img, err
}

// download appends the rest of source to the file at path.
func (c *Cache) download(ctx context.Context, e *entry, source, path string, request requester) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer f.Close()
	t := transfer{cache: c, entry: e, source: source, file: f, offset: diskUsage(path), request: request}
	began, furthest := time.Now(), t.offset
	for failures := 1; ; failures++ {
		if err = t.attempt(ctx); err == nil {
			return f.Close()
		}
		if t.offset > furthest {
			furthest, failures = t.offset, 1
		}
		if !isTransient(err) || failures == maxAttempts {
			if t.offset == 0 || !isTransient(err) && ctx.Err() == nil {
				_ = os.Remove(path) // nothing to resume
			}
			return fmt.Errorf("the download failed after %d bytes and %.0f s: %w", t.offset, time.Since(began).Seconds(), err)
		}
		if !ctxtime.Sleep(ctx, c.timing.retry<<(failures-1)) {
			return ctx.Err()
		}
		c.cfg.Logger.Warn("the download of an image broke off and is resumed", "source", redacted(source), "bytes", t.offset, "error", err)
	}
}

func (t *transfer) attempt(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stall := t.cache.timing.stall
	watchdog := time.AfterFunc(stall, func() { cancel(fmt.Errorf("the server sent nothing for %s", stall)) })
	defer watchdog.Stop()
	r, err := t.open(ctx)
	if err != nil {
		return err
	}
	defer r.Close()
	if err := t.cache.reserve(t.entry, r.size-t.offset); err != nil {
		return err
	}
	for buf := make([]byte, 256<<10); ; {
		watchdog.Reset(stall)
		n, readErr := contextReader{ctx, r}.Read(buf)
		n, err := quotaWriter{t.cache, t.entry, t.file}.Write(buf[:n])
		t.offset += int64(n)
		t.cache.downloaded.Add(int64(n))
		switch {
		case err != nil:
			return err
		case errors.Is(readErr, io.EOF) && t.offset >= r.size:
			return nil
		case readErr != nil:
			return transient{readErr}
		}
	}
}

// open asks for the missing bytes. It empties the file if the server starts from the beginning.
func (t *transfer) open(ctx context.Context) (*response, error) {
	header := http.Header{}
	if t.offset > 0 {
		header.Set("Range", fmt.Sprintf("bytes=%d-", t.offset))
		if t.validator != "" {
			header.Set("If-Range", t.validator)
		}
	}
	r, err := t.request(ctx, t.source, header)
	if err == nil && r.offset > 0 && !t.continuedBy(r) {
		r.Close()
		err = errRange
	}
	if errors.Is(err, errRange) {
		r, err = t.request(ctx, t.source, nil)
	}
	if err != nil {
		return nil, err
	}
	switch r.offset {
	case t.offset:
	case 0:
		err = t.file.Truncate(0)
		t.cache.wrote(t.entry, -t.offset)
	default:
		err = fmt.Errorf("its server sent a range from byte %d: wanted %d", r.offset, t.offset)
	}
	if err != nil {
		r.Close()
		return nil, err
	}
	t.offset, t.size, t.validator = r.offset, r.size, r.validator
	return r, nil
}

// continuedBy reports whether a range is the rest of what the file holds. Not every server has validators or obeys If-Range.
func (t *transfer) continuedBy(r *response) bool {
	resized := t.size > 0 && r.size > 0 && r.size != t.size
	replaced := t.validator != "" && r.validator != "" && r.validator != t.validator
	return r.offset == t.offset && !resized && !replaced
}
