// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logbundle

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	// maxScanned bounds the work on an archive that unpacks to far more than is kept.
	maxScanned = 512 << 20
	maxName    = 96
)

// Unpack reads an agent's archive. It leaves out links, devices and binary files, which cannot be redacted.
func Unpack(encoded string) (files []File, _ error) {
	z, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(encoded)))
	if err != nil {
		return nil, errors.New("the agent's logs are not a gzipped tar archive in base64")
	}
	stream := &io.LimitedReader{R: z, N: maxScanned}
	archive := tar.NewReader(stream)
	taken := map[string]bool{}
	for left := int64(maxScanned); ; {
		h, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF) && stream.N > 0:
			return files, nil
		case stream.N == 0, h != nil && h.Size > left: // a sparse file is larger than its part of the stream
			return files, fmt.Errorf("the agent's archive unpacks to more than %d MiB, and the rest was not read", maxScanned>>20)
		case h == nil:
			return files, errDamaged
		case h.Typeflag != tar.TypeReg:
			continue
		case len(files) == MaxFiles:
			return files, fmt.Errorf("the agent's archive has more than %d files, and the rest was not read", MaxFiles)
		}
		left -= h.Size
		data, err := readEnd(archive, h.Size)
		if !binary(data) {
			f := File{Name: label(h.Name, taken), Text: string(data)}
			if h.Size > MaxUnpacked {
				f = f.end(len(data) - 1)
			}
			files = fit(append(files, f), MaxUnpacked)
		}
		if err != nil {
			return files, errDamaged
		}
	}
}

var errDamaged = errors.New("the agent's archive is damaged, and the rest was not read")

// readEnd reads the last MaxUnpacked bytes of a file. After an error it returns the complete lines that it has.
func readEnd(file io.Reader, size int64) ([]byte, error) {
	if _, err := io.CopyN(io.Discard, file, max(0, size-MaxUnpacked)); err != nil {
		return nil, err
	}
	data, err := io.ReadAll(file)
	if err != nil {
		data = data[:bytes.LastIndexByte(data, '\n')+1]
	}
	return data, err
}

// binary reports whether more than a sixteenth of a file is not text.
func binary(data []byte) bool {
	bad := bytes.Count(data, []byte{0})
	if !utf8.Valid(data) {
		bad += len(data) - len(bytes.ToValidUTF8(data, nil))
	}
	return bad > len(data)/16
}

// label returns a short and unique relative name without special characters, of which no part begins with a dot or a dash.
func label(name string, taken map[string]bool) string {
	name = strings.Map(func(c rune) rune {
		if c == '/' || c == '.' || c == '-' || '0' <= c && c <= '9' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' {
			return c
		}
		return '_'
	}, name[max(0, len(name)-maxName+4):])
	var parts []string
	for part := range strings.SplitSeq(name, "/") {
		if part = strings.TrimLeft(part, ".-"); part != "" {
			parts = append(parts, part)
		}
	}
	if name = strings.Join(parts, "/"); name == "" {
		name = "unnamed"
	}
	for base, i := name, 2; taken[name]; i++ {
		name = fmt.Sprintf("%s.%d", base, i)
	}
	taken[name] = true
	return name
}

// end keeps the complete lines in the last bytes of a file. A part of a line could hold a secret without the name that marks it.
func (f File) end(size int) File {
	if len(f.Text) <= size {
		return f
	}
	_, f.Text, _ = strings.Cut(f.Text[len(f.Text)-size-1:], "\n")
	f.Text, f.Cut = strings.Clone(f.Text), true
	return f
}

// fit cuts the longest files to one size at which all fit into room, so that a long log displaces no short one.
func fit(files []File, room int) []File {
	sizes := make([]int, len(files))
	for i, f := range files {
		sizes[i] = len(f.Text)
	}
	slices.Sort(sizes)
	for i, size := range sizes {
		if share := room / (len(sizes) - i); size > share {
			for k, f := range files {
				files[k] = f.end(share)
			}
			break
		}
		room -= size
	}
	return files
}
