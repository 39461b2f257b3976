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
	Headed bool   // status and headers are complete; after an error, Body is the part that arrived
	Close  bool   // the connection cannot carry another request

	// Fits is asked whether Body may have a size; nil = it may. After a no, the body is read and dropped, and Fits learns its whole size.
	Fits func(size int) bool

	in      *bufio.Reader
	head    []byte // header lines, each ended by \n
	budget  int    // what is left of maxHead
	length  int64  // Content-Length, -1 = none
	chunked bool
	gzipped bool
	odd     bool // the head breaks RFC 9112 in a way that other clients tolerate
}

// Read reads one response whose body has at most limit bytes, before and after decoding.
func (r *Reader) Read(from io.Reader, limit int) error {
	if r.in == nil {
		r.in = bufio.NewReaderSize(nil, maxLine)
	}
	*r = Reader{Fits: r.Fits, in: r.in, head: r.head, Body: r.Body[:0], budget: maxHead}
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
	r.Headed = true
	if err := r.readBody(limit); err != nil {
		return err
	}
	r.Close = r.Close || r.odd || r.in.Buffered() > 0 // surplus bytes would pass for the next response
	return nil
}

// Header returns the first value of a header, "" if there is none.
func (r *Reader) Header(name string) string {
	for line := range bytes.Lines(r.head) {
		if key, value, _ := bytes.Cut(line, []byte(":")); equalFold(bytes.TrimRight(key, " \t"), name) {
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
	for err == nil && len(line) == 0 { // left over from the body of the last response
		line, err = r.line()
	}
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
	if err := r.readHeaders(); err != nil {
		return err
	}
	for line := range bytes.Lines(r.head) {
		if err := r.header(line[:len(line)-1]); err != nil {
			return err
		}
	}
	return nil
}

// readHeaders collects the header lines, and joins a folded one to the line before it (RFC 9112, 5.2).
func (r *Reader) readHeaders() error {
	for {
		line, err := r.line()
		if err != nil || len(line) == 0 {
			return err
		}
		if (line[0] == ' ' || line[0] == '\t') && len(r.head) > 0 {
			r.head[len(r.head)-1], line = ' ', bytes.TrimLeft(line, " \t")
		}
		r.head = append(append(r.head, line...), '\n')
	}
}

// header notes what a header says about the framing of the body. Where that is in doubt, the connection is not used again.
func (r *Reader) header(line []byte) error {
	padded, value, ok := bytes.Cut(line, []byte(":"))
	name := bytes.Trim(padded, " \t")
	if r.odd = r.odd || !ok || len(name) != len(padded); !ok {
		return nil
	}
	switch value = bytes.Trim(value, " \t"); {
	case equalFold(name, "Content-Length"):
		n, err := strconv.ParseUint(string(value), 10, 63)
		if err != nil || r.length >= 0 && r.length != int64(n) {
			return malformed("wanted one Content-Length, found %.40q", value)
		}
		r.length = int64(n)
	case equalFold(name, "Transfer-Encoding"):
		for coding := range bytes.SplitSeq(value, []byte(",")) {
			switch coding = bytes.TrimSpace(coding); {
			case equalFold(coding, "identity"): // RFC 2616 had it, and it means none
				r.odd = true
			case equalFold(coding, "chunked"):
				r.odd, r.chunked = r.odd || r.chunked, true
			default:
				return malformed("wanted Transfer-Encoding chunked or identity, found %.40q", value)
			}
		}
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
