// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logbundle

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// cutNote is the first line of a file whose beginning is missing.
const cutNote = "[Ferrite kept only the end of this file.]\n"

// aboutField names the field of the gzip header that holds About. Other programs ignore it (RFC 1952, section 2.3.1.1).
const aboutField = "Fe"

// maxProblem bounds About.Problem, in characters.
const maxProblem = 500

// Pack makes the archive that is stored. It passes all text through redact, and writes control characters as escapes.
func Pack(about About, files []File, redact func(string) string) []byte {
	safe, size := make([]File, len(files)), 0
	for i, f := range files {
		safe[i] = File{Name: f.Name, Text: Printable(redact(f.Text)), Cut: f.Cut}
		size += len(safe[i].Text)
	}
	about.Files, about.Problem = len(files), fmt.Sprintf("%.*s", maxProblem, Printable(redact(about.Problem)))
	for room := min(size, MaxUnpacked-len(files)*len(cutNote)); ; room /= 2 {
		if archive := write(about, fit(safe, room)); len(archive) <= MaxPacked {
			return archive
		}
	}
}

// write ignores errors: it writes valid names and sizes to memory.
func write(about About, files []File) []byte {
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	field, _ := json.Marshal(about)
	z.Extra = append(append([]byte(aboutField), byte(len(field)&0xff), byte(len(field)>>8&0xff)), field...)
	archive := tar.NewWriter(z)
	for _, f := range files {
		if f.Cut {
			f.Text = cutNote + f.Text
		}
		_ = archive.WriteHeader(&tar.Header{Name: f.Name, Mode: 0o600, Size: int64(len(f.Text)), ModTime: about.Time})
		_, _ = io.WriteString(archive, f.Text)
	}
	_, _ = archive.Close(), z.Close()
	return out.Bytes()
}

// Printable writes as escapes what is not UTF-8 or could steer a terminal. It keeps tabs and line feeds.
func Printable(text string) string {
	var out strings.Builder
	text = strings.ReplaceAll(text, "\r\n", "\n")
	copied := 0
	for i := 0; i < len(text); {
		c, size := utf8.DecodeRuneInString(text[i:])
		if c != '\n' && c != '\t' && !unicode.IsGraphic(c) || c == utf8.RuneError && size == 1 {
			out.WriteString(text[copied:i])
			out.WriteString(strings.Trim(strconv.QuoteToASCII(text[i:i+size]), `"`))
			copied = i + size
		}
		i += size
	}
	if copied == 0 {
		return text
	}
	return out.String() + text[copied:]
}

func open(archive io.Reader) (about About, z *gzip.Reader, err error) {
	if z, err = gzip.NewReader(archive); err != nil {
		return about, nil, err
	}
	const header = len(aboutField) + 2
	if len(z.Extra) < header || !bytes.HasPrefix(z.Extra, []byte(aboutField)) {
		return about, nil, errors.New("the archive has no description")
	}
	err = json.Unmarshal(z.Extra[header:], &about)
	return about, z, err
}

// ReadAbout reads the description of an archive that Pack has made.
func ReadAbout(archive io.Reader) (About, error) {
	about, _, err := open(archive)
	return about, err
}

// Open reads an archive that Pack has made.
func Open(archive []byte) (about About, files []File, _ error) {
	about, z, err := open(bytes.NewReader(archive))
	if err != nil {
		return about, nil, err
	}
	about.Size = int64(len(archive))
	for stored := tar.NewReader(io.LimitReader(z, 2*MaxUnpacked)); ; {
		h, err := stored.Next()
		if errors.Is(err, io.EOF) {
			return about, files, nil
		}
		if err != nil {
			return about, nil, err
		}
		text, err := io.ReadAll(stored)
		if err != nil {
			return about, nil, err
		}
		files = append(files, File{Name: h.Name, Text: string(text), Cut: bytes.HasPrefix(text, []byte(cutNote))})
	}
}
