// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package padded

import (
	"bufio"
	"bytes"
	"errors"
	"io"

	"github.com/klauspost/compress/gzip"
)

// magic begins every member: two bytes of the format, and one of its only method.
var magic = []byte{0x1f, 0x8b, 8}

// members is the content of a file's members, one after the other.
type members struct {
	file   *bufio.Reader
	member *gzip.Reader
	err    error
}

// Gzip reads the header of the first member, and returns the file's content.
func Gzip(file io.Reader) (io.Reader, error) {
	m := &members{file: bufio.NewReader(file), member: new(gzip.Reader)}
	return m, m.open()
}

func (m *members) open() error {
	err := m.member.Reset(m.file)
	m.member.Multistream(false)
	if errors.Is(err, io.EOF) { // inside the header
		return io.ErrUnexpectedEOF
	}
	return err
}

func (m *members) Read(p []byte) (n int, _ error) {
	for n == 0 && m.err == nil && len(p) > 0 {
		if n, m.err = m.member.Read(p); errors.Is(m.err, io.EOF) {
			m.err = m.next()
		}
	}
	return n, m.err
}

// next opens the member that follows, or returns io.EOF. It looks past zeros, because padded files may have been joined.
func (m *members) next() error {
	for {
		head, err := m.file.Peek(len(magic))
		switch {
		case err != nil && !errors.Is(err, io.EOF):
			return err
		case len(head) > 0 && head[0] == 0:
			buffered, _ := m.file.Peek(m.file.Buffered()) // neither call can fail within the buffer
			_, _ = m.file.Discard(len(buffered) - len(bytes.TrimLeft(buffered, "\x00")))
		case len(head) > 0 && bytes.HasPrefix(magic, head):
			return m.open()
		case resemblesMagic(head):
			return errDamagedMember
		default:
			return endOf(m.file)
		}
	}
}

// resemblesMagic reports whether bytes are the magic with one of them changed, or with the first one zeroed and skipped.
func resemblesMagic(head []byte) bool {
	same := 0
	for i, b := range head {
		if b == magic[i] {
			same++
		}
	}
	return same == len(magic)-1 || bytes.HasPrefix(head, magic[1:])
}
