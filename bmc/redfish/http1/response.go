// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package http1

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strconv"
)

const (
	maxLine = 8 << 10
	maxHead = 32 << 10 // status lines, headers and trailers of one response together
)

// ErrMalformed marks a response that is not valid HTTP/1.1 or exceeds a limit.
var ErrMalformed = errors.New("unusable answer")

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrMalformed, fmt.Sprintf(format, args...))
}

// Reader reads responses and holds the last one. The zero value is ready for use.
type Reader struct {
	Status int
	Body   []byte // decoded
	Began  bool   // at least one byte arrived
	Close  bool   // the connection cannot carry another request

	in      *bufio.Reader
	head    []byte // header lines, each ended by \n
	budget  int    // what is left of maxHead
	length  int64  // Content-Length, -1 = none
	chunked bool
	gzipped bool
}

// Read reads one response whose body has at most limit bytes, before and after decoding.
func (r *Reader) Read(from io.Reader, limit int) error {
	if r.in == nil {
		r.in = bufio.NewReaderSize(nil, maxLine)
	}
	*r = Reader{in: r.in, head: r.head, Body: r.Body[:0], budget: maxHead}
	r.in.Reset(from)
	defer r.in.Reset(nil)
	if _, err := r.in.Peek(1); err != nil {
		return err
	}
	r.Began = true
	for r.Status < 200 { // interim responses are skipped
		if err := r.readHead(); err != nil {
			return err
		}
	}
	if err := r.readBody(limit); err != nil {
		return err
	}
	r.Close = r.Close || r.in.Buffered() > 0 // surplus bytes would pass for the next response
	return nil
}

// Header returns the first value of a header, "" if there is none.
func (r *Reader) Header(name string) string {
	for line := range bytes.Lines(r.head) {
		if key, value, _ := bytes.Cut(line, []byte(":")); equalFold(key, name) {
			return string(bytes.TrimSpace(value))
		}
	}
	return ""
}

func equalFold(b []byte, s string) bool { return len(b) == len(s) && bytes.EqualFold(b, []byte(s)) }

func (r *Reader) line() ([]byte, error) {
	line, err := r.in.ReadSlice('\n')
	r.budget -= len(line)
	switch {
	case r.budget < 0 || errors.Is(err, bufio.ErrBufferFull):
		return nil, malformed("wanted at most %d bytes of headers and %d in a line, found more", maxHead, maxLine)
	case err != nil:
		return nil, unexpected(err)
	}
	return bytes.TrimSuffix(line[:len(line)-1], []byte("\r")), nil
}

func (r *Reader) readHead() error {
	line, err := r.line()
	if err != nil {
		return err
	}
	if len(line) < 12 || string(line[:9]) != "HTTP/1.1 " && string(line[:9]) != "HTTP/1.0 " || len(line) > 12 && line[12] != ' ' {
		return malformed("wanted an HTTP/1.1 status line, found %.40q", line)
	}
	if r.Status, err = strconv.Atoi(string(line[9:12])); err != nil || r.Status < 100 || r.Status == 101 {
		return malformed("wanted a status code, found %q", line[9:12])
	}
	r.head, r.length, r.chunked, r.gzipped, r.Close = r.head[:0], -1, false, false, line[7] == '0'
	for {
		if line, err = r.line(); err != nil || len(line) == 0 {
			return err
		}
		if err := r.header(line); err != nil {
			return err
		}
		r.head = append(append(r.head, line...), '\n')
	}
}

// header notes what a header says about the framing of the body.
func (r *Reader) header(line []byte) error {
	name, value, ok := bytes.Cut(line, []byte(":"))
	if !ok || len(name) == 0 || name[0] <= ' ' || name[len(name)-1] <= ' ' {
		return malformed("a header line has no name") // not quoted: it may hold a token
	}
	switch value = bytes.Trim(value, " \t"); {
	case equalFold(name, "Content-Length"):
		n, err := strconv.ParseUint(string(value), 10, 63)
		if err != nil || r.length >= 0 && r.length != int64(n) {
			return malformed("wanted one Content-Length, found %.40q", value)
		}
		r.length = int64(n)
	case equalFold(name, "Transfer-Encoding"):
		if r.chunked || !equalFold(value, "chunked") {
			return malformed("wanted Transfer-Encoding chunked once, found %.40q", value)
		}
		r.chunked = true
	case equalFold(name, "Content-Encoding"):
		r.gzipped = equalFold(value, "gzip")
	case equalFold(name, "Connection"):
		for option := range bytes.SplitSeq(value, []byte(",")) {
			r.Close = r.Close || equalFold(bytes.TrimSpace(option), "close")
		}
	}
	return nil
}

func unexpected(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}
