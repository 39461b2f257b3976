// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package http1

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"net/http/httputil"
	"slices"
)

// piece is how much of a body without a length is read before Fits is asked again.
const piece = 32 << 10

func tooLarge(limit int) error {
	return malformed("wanted a body of at most %d bytes, found more", limit)
}

func (r *Reader) readBody(limit int) (err error) {
	switch {
	case r.Status == 204 || r.Status == 304:
		r.Close = r.Close || r.chunked || r.length > 0 // some BMCs send a body anyway
	case r.chunked:
		r.Close = r.Close || r.length >= 0 // RFC 9112, 6.1
		if err = r.readAll(httputil.NewChunkedReader(r.in), limit); err == nil {
			err = r.skipTrailers()
		}
	case r.length > int64(limit):
		err = tooLarge(limit)
	case r.length >= 0 && !r.fits(int(r.length)):
		_, err = r.in.Discard(int(r.length))
	case r.length >= 0:
		r.Body = slices.Grow(r.Body, int(r.length))[:r.length]
		var n int
		n, err = io.ReadFull(r.in, r.Body)
		r.Body = r.Body[:n] // the rest is from an earlier response
	default:
		r.Close = true
		err = r.readAll(r.in, limit)
	}
	if err != nil || !r.gzipped || len(r.Body) == 0 {
		return unexpected(err)
	}
	z, err := gzip.NewReader(bytes.NewReader(slices.Clone(r.Body)))
	if err != nil {
		return malformed("%v", err)
	}
	return r.readAll(z, limit)
}

func (r *Reader) readAll(from io.Reader, limit int) error {
	body := bytes.NewBuffer(r.Body[:0])
	defer func() { r.Body = body.Bytes() }()
	for size, to := 0, io.Writer(body); size <= limit; {
		n, err := io.CopyN(to, from, int64(min(piece, limit+1-size)))
		if size += int(n); !r.fits(size) {
			body, to = new(bytes.Buffer), io.Discard
		}
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
	return tooLarge(limit)
}

func (r *Reader) fits(size int) bool { return r.Fits == nil || r.Fits(size) }

func (r *Reader) skipTrailers() error {
	for {
		if line, err := r.line(); err != nil || len(line) == 0 {
			return err
		}
	}
}
