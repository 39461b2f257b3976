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

// Mark is the byte-order mark that Windows editors put before the first letter.
const Mark = "\uFEFF"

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

// Read returns the decoded text of a file. It refuses one whose lines a parser would misread, but not a comment in an old code page.
func Read(name string) ([]byte, error) {
	b, err := ReadBytes(name)
	if err != nil {
		return nil, err
	}
	text := Decode(b)
	if at := bytes.Index(text, []byte("\n"+Mark)); at >= 0 {
		return nil, fmt.Errorf("%s, line %d: begins with a byte-order mark, as when files are joined: remove it", name, lineAt(text, at+1))
	}
	if err := checkLines(name, text); err != nil {
		return nil, err
	}
	return text, nil
}

// Decode drops a leading byte-order mark, and converts UTF-16 that has one to UTF-8. Other bytes stay as they are.
func Decode(b []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), b) // these decoders replace bad input, and do not fail
	return text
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

// CheckUTF8 returns an error unless a file's decoded text consists of lines in UTF-8.
func CheckUTF8(name string, text []byte) error {
	if err := checkLines(name, text); err != nil {
		return err
	}
	for at := 0; at < len(text); {
		r, size := utf8.DecodeRune(text[at:])
		if r == utf8.RuneError && size == 1 {
			return fmt.Errorf("%s, line %d: is not UTF-8 (byte %#x at character %d): the file was saved in a code page, like Windows-1252; save it as UTF-8",
				name, lineAt(text, at), text[at], columnAt(text, at))
		}
		at += size
	}
	return nil
}

// checkLines refuses what cannot be split into lines at LF. Otherwise a comment at its start would hide the whole file.
func checkLines(name string, text []byte) error {
	if at := bytes.IndexByte(text, 0); at >= 0 {
		return fmt.Errorf("%s, line %d: holds a zero byte, like a binary file or UTF-16 without a byte-order mark: save it as text in UTF-8", name, lineAt(text, at))
	}
	if text = bytes.TrimSpace(text); bytes.ContainsRune(text, '\r') && !bytes.ContainsRune(text, '\n') {
		return fmt.Errorf("%s: its lines end with CR alone, as on old Macs: save it with LF or CRLF", name)
	}
	return nil
}

// lineAt returns the number of the line that holds a byte.
func lineAt(text []byte, at int) int { return bytes.Count(text[:at], []byte("\n")) + 1 }

// columnAt returns the number of a byte's character in its line.
func columnAt(text []byte, at int) int {
	return utf8.RuneCount(text[bytes.LastIndexByte(text[:at], '\n')+1:at]) + 1
}
