// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package clusterkey

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/persistence/seal"
)

func TestKeyFiles(t *testing.T) {
	a, b := New(), New()
	keyA, errA := Parse(a)
	keyB, errB := Parse(b)
	fingerA, err := seal.Fingerprint(keyA)
	if err := errors.Join(errA, errB, err); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "key")
	for text, want := range map[string]string{
		"":                                 "found 0 keys",
		"# nothing\n":                      "found 0 keys",
		a + "\n" + b + "\n" + a:            "",
		a + "\n\nxyz\n":                    "line 3: wanted 32 bytes",
		strings.Repeat(New()+"\n", 1) + a:  "",
		"# c\n\n " + a + " \n" + b:         "",
		"\uFEFF" + a + "\r\n" + b + "\r\n": "",
		a + "\n" + b + "\n" + New() + "\n" + New() + "\n" + New(): "found 5 keys, wanted 1 to 4",
	} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		keys, err := ReadAll(file)
		if want == "" && (err != nil || len(keys) != 2) || want != "" && (err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), file)) {
			t.Errorf("%d keys, %v, wanted %q", len(keys), err, want)
		}
		if err != nil && strings.Contains(err.Error(), a) {
			t.Error("an error shows a key")
		}
	}
	if _, err := ReadAll(file + "x"); err == nil {
		t.Error("a file that is not there was read")
	}
	if err := os.WriteFile(file, []byte("\uFEFF# ours\r\n"+a+"\r\n"), 0o600); err != nil { // as a Windows editor saves it
		t.Fatal(err)
	}
	if err := rewriteKeys(file, fingerA, keyB); err != nil {
		t.Error(err)
	}
	if keys, err := ReadAll(file); err != nil || len(keys) != 1 || !bytes.Equal(keys[0], keyB) {
		t.Errorf("after a rotation the file holds %d keys, %v", len(keys), err)
	}
	// If the file cannot be written, the operator learns what to do.
	k := &Keeper{file: filepath.Join(t.TempDir(), "none", "key"), log: slog.New(slog.DiscardHandler)}
	k.Drop(keyA, keyB)
	if !strings.Contains(k.advice, "take out the one with "+fingerA) || !strings.Contains(k.advice, k.file) {
		t.Errorf("the advice is %q", k.advice)
	}
}

func TestKeys(t *testing.T) {
	if k, err := Parse(New() + "\n"); err != nil || len(k) != Size {
		t.Errorf("%d bytes, %v", len(k), err)
	}
	if a, b := New(), New(); a == b {
		t.Error("two keys are alike")
	}
	for _, bad := range []string{"", "short", "AAAA"} {
		if _, err := Parse(bad); err == nil || !strings.Contains(err.Error(), "ferrite cluster key") {
			t.Errorf("%q: %v", bad, err)
		}
	}
}

func TestARotationEndsAlthoughKeysAreRepeated(t *testing.T) {
	a, b := New()+"\n", New()+"\n"
	old, _ := Parse(a)
	next, _ := Parse(b)
	k := &Keeper{file: filepath.Join(t.TempDir(), "key"), log: slog.New(slog.DiscardHandler)}

	require.NoError(t, os.WriteFile(k.file, []byte(a+b+"typo\n"), 0o600))
	require.ErrorContains(t, k.Keep(next), "repair that file")

	require.NoError(t, os.WriteFile(k.file, []byte(a+b+b+a+b), 0o600))
	require.NoError(t, k.Keep(next))
	k.Drop(old, next)

	text, err := os.ReadFile(k.file)
	require.NoError(t, err)
	require.Equal(t, b, string(text))
	require.True(t, holds(k.file+oldSuffix+fingerprint(old), old))
}
