// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package textfile

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// mark is the byte-order mark that Windows editors put before the first letter.
const mark = "\uFEFF"

// maxSize is far above any list of users or certificates. It stops the reading of a device or a disk image.
const maxSize = 64 << 20

// ReadBytes returns a text file as it is, for a parser that decodes it by itself.
func ReadBytes(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()

	b, err := io.ReadAll(io.LimitReader(f, maxSize+1))
	if err != nil {
		return nil, err
	}
	if len(b) > maxSize {
		return nil, fmt.Errorf("%s has more than %d MiB: wanted a text file, so check its name", name, maxSize>>20)
	}
	return b, nil
}

// Read returns the text of a file without its byte-order mark, nor those of files that were put together to make it; UTF-16
// becomes UTF-8. Other bytes stay as they are: a comment in an old code page is harmless.
func Read(name string) ([]byte, error) {
	b, err := ReadBytes(name)
	if err != nil {
		return nil, err
	}
	text, err := Decode(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return text, nil
}

// Decode is Read for the bytes of a file that came from elsewhere.
func Decode(b []byte) ([]byte, error) {
	text, _, err := transform.Bytes(unicode.BOMOverride(unmarked(b)), b)
	if err != nil {
		return nil, err
	}
	if bytes.IndexByte(text, '\n') < 0 { // lines may end as on old Macs
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	return bytes.ReplaceAll(text, []byte("\n"+mark), []byte("\n")), nil
}

// unmarked decodes a text without a byte-order mark. No other text than UTF-16 has zero bytes between its letters.
func unmarked(b []byte) transform.Transformer {
	if len(b) >= 4 {
		switch [4]bool{b[0] == 0, b[1] == 0, b[2] == 0, b[3] == 0} {
		case [4]bool{false, true, false, true}:
			return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewDecoder()
		case [4]bool{true, false, true, false}:
			return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder()
		}
	}
	return transform.Nop
}

// ReadPassword reads a file that holds a password on its only line. Blanks belong to it, the end of the line and empty lines behind
// it do not.
func ReadPassword(name string) (string, error) {
	text, err := ReadUTF8(name)
	if err != nil {
		return "", err
	}
	password := strings.TrimRight(string(text), "\r\n")
	for at := strings.LastIndexByte(password, '\n'); at >= 0 && strings.TrimSpace(password[at:]) == ""; at = strings.LastIndexByte(password, '\n') {
		password = strings.TrimRight(password[:at], "\r\n")
	}
	if strings.TrimSpace(password) == "" {
		return "", fmt.Errorf("%s is empty: wanted the password alone on one line", name)
	}
	if n := strings.Count(password, "\n"); n > 0 {
		return "", fmt.Errorf("%s: wanted the password alone on one line, found %d lines", name, n+1)
	}
	return password, nil
}

// ReadUTF8 is Read for a file in which every letter counts.
func ReadUTF8(name string) ([]byte, error) {
	text, err := Read(name)
	if err == nil {
		err = CheckUTF8(name, text)
	}
	if err != nil {
		return nil, err
	}
	return text, nil
}

// CheckUTF8 reports the first line of a file's decoded text that is not UTF-8.
func CheckUTF8(name string, text []byte) error {
	number := 0
	for line := range bytes.Lines(text) {
		number++
		if why := foreign(line); why != "" {
			return fmt.Errorf("%s, line %d: %s", name, number, why)
		}
	}
	return nil
}

// foreign says why bytes are no text in UTF-8; "" = they are.
func foreign(line []byte) string {
	if bytes.IndexByte(line, 0) >= 0 {
		return "holds a zero byte, which no text has: save it as UTF-8"
	}
	if utf8.Valid(line) {
		return ""
	}
	at := 0
	for {
		r, size := utf8.DecodeRune(line[at:])
		if r == utf8.RuneError && size == 1 {
			return fmt.Sprintf("is not UTF-8 (byte %#x at character %d): the file was saved in a code page, like Windows-1252; save it as UTF-8", line[at], utf8.RuneCount(line[:at])+1)
		}
		at += size
	}
}
