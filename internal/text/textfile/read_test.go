// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package textfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func write(t *testing.T, name, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// utf16 is a text of ASCII and Latin-1 in UTF-16, with its byte-order mark.
func utf16(text string, bigEndian bool) string {
	var b strings.Builder
	for _, r := range "\uFEFF" + text {
		lo, hi := byte(r), byte(r>>8)
		if bigEndian {
			lo, hi = hi, lo
		}
		b.Write([]byte{lo, hi})
	}
	return b.String()
}

// TestTextIsReadAsEditorsSaveIt: the byte-order mark and the encoding do not change the text.
func TestTextIsReadAsEditorsSaveIt(t *testing.T) {
	const want = "name: Größe\r\n"
	for what, text := range map[string]string{
		"UTF-8": want, "with a byte-order mark": "\uFEFF" + want, "UTF-16, little end first": utf16(want, false), "UTF-16, big end first": utf16(want, true),
	} {
		for how, read := range map[string]func(string) ([]byte, error){"Read": Read, "ReadUTF8": ReadUTF8} {
			if got, err := read(write(t, "f", text)); err != nil || string(got) != want {
				t.Errorf("%s, %s: %q, %v; wanted %q", how, what, got, err, want)
			}
		}
	}
}

func TestLinesThatWouldBeMisreadAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		utf16("a: b\n", false)[2:]:      "line 1: holds a zero byte",
		"*:admin\n\uFEFFbob:reader\n":   "line 2: begins with a byte-order mark",
		"*:admin # all\rbob:reader\r":   "end with CR alone",
		"*:admin # all\rbob:reader\r\n": "end with CR alone",
	} {
		if _, err := Read(write(t, "f", text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v; wanted %q", text, err, want)
		}
	}
}

func TestPasswordFiles(t *testing.T) {
	for text, want := range map[string]string{
		"secret": "secret", "secret\n": "secret", "\uFEFFsecret\r\n": "secret", utf16("Größe 1\r\n", false): "Größe 1", " se cret \n\n": " se cret ", "secret\n  \n\t\n": "secret",
	} {
		if got, err := ReadPassword(write(t, "pw", text)); err != nil || got != want {
			t.Errorf("%q: %q, %v; wanted %q", text, got, err, want)
		}
	}
	for text, want := range map[string]string{"Gr\xf6\xdfe\n": "line 1: is not UTF-8", "admin\nsecret\n": "wanted the password alone on one line, found 2 lines", "": "is empty", " \n": "is empty"} {
		if _, err := ReadPassword(write(t, "pw", text)); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: %v; wanted %q", text, err, want)
		}
	}
}

func TestWhatIsNoUTF8IsNamedWithItsLine(t *testing.T) {
	for text, want := range map[string]string{
		"a: b\nname: Gr\xf6\xdfe\n": "line 2: is not UTF-8 (byte 0xf6 at character 9)",
		"ä: \xe4":                   "line 1: is not UTF-8 (byte 0xe4 at character 4)",
	} {
		file := write(t, "f", text)
		if _, err := ReadUTF8(file); err == nil || !strings.Contains(err.Error(), file+", "+want) {
			t.Errorf("%q: %v; wanted the file and %q", text, err, want)
		}
		if got, err := Read(file); err != nil || string(got) != text {
			t.Errorf("Read changed %q to %q, %v", text, got, err)
		}
	}
}

func TestAHugeFileIsRefused(t *testing.T) {
	file := write(t, "disk.img", "")
	if err := os.Truncate(file, maxSize+1); err != nil {
		t.Fatal(err)
	}
	if _, err := ReadPassword(file); err == nil || !strings.Contains(err.Error(), "disk.img has more than 64 MiB") {
		t.Errorf("%v: wanted the name and the limit", err)
	}
}
