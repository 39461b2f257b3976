// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package padded

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"errors"
	"io"
)

// longestSignature bounds the bytes of a tail that are not zero.
const longestSignature = 16 << 10

var errDamagedMember = errors.New("after a complete part, it goes on with data that is neither another part nor a signature")

// endOf reads what follows the last member, and returns io.EOF if that may be ignored.
func endOf(tail io.Reader) error {
	buf, others := make([]byte, 32<<10), 0
	for {
		n, err := tail.Read(buf)
		if others += n - bytes.Count(buf[:n], []byte{0}); others > longestSignature {
			return errDamagedMember
		}
		if err != nil {
			return err
		}
	}
}

// errAfterBzip2 is how the library reports bytes after a complete stream that begin no other.
const errAfterBzip2 = bzip2.StructuralError("bad magic value in continuation file")

// streams is the content of a bzip2 file.
type streams struct {
	file    *bufio.Reader
	content io.Reader
}

// Bzip2 returns a file's content. Its reader must stop at the first error.
func Bzip2(file io.Reader) io.Reader {
	buffered := bufio.NewReader(file) // the library then has no buffer of its own, in which it would keep the tail
	return streams{buffered, bzip2.NewReader(buffered)}
}

func (s streams) Read(p []byte) (int, error) {
	n, err := s.content.Read(p)
	if errors.Is(err, errAfterBzip2) {
		err = endOf(s.file)
	}
	return n, err
}
