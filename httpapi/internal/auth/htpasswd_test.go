// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const someHash = "$2y$05$abcdefghijklmnopqrstuuEKm5yIqYYsZqH3fOqVh8wV9q7m9h6Da"

// Each change of the users file that affects sign-ins is logged once.
func TestUsersFileChangesAreLogged(t *testing.T) {
	file := filepath.Join(t.TempDir(), "users")
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var out strings.Builder
	h := newHtpasswd(file, slog.New(slog.NewTextHandler(&out, nil)))
	read := func(what string, users int, want ...string) {
		t.Helper()
		out.Reset()
		h.mu.Lock()
		for range 3 {
			h.loadLocked()
		}
		n := len(h.users)
		h.mu.Unlock()
		got := out.String()
		for _, w := range want {
			if !strings.Contains(got, w) {
				t.Errorf("%s: the log says %q, wanted %q", what, got, w)
			}
		}
		if n != users || strings.Count(got, "\n") != len(want) {
			t.Errorf("%s: %d users, wanted %d, and the log says %q, wanted %d lines", what, n, users, got, len(want))
		}
	}
	write("ada:" + someHash + "\n")
	read("the start", 1)
	write("ada:" + someHash + "\nbob:" + someHash + "\n")
	read("one more", 2, "users=2")
	write("ada:$apr1$x$y\n")
	read("no user of bcrypt", 0, "line=1 user=ada", "nobody can sign in")
	write("ada:" + someHash + "\nops:$apr1$x$y\nbob:" + someHash + "\n")
	read("one of three has no bcrypt", 2, "line=2 user=ops why=\"what stands behind the colon is no bcrypt hash", "users=2")
	write("ada:" + someHash + "\n")
	read("again", 1, "users=1")
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	read("no file", 0, "nobody can sign in")
	write("ada:" + someHash + "\n")
	read("it is back", 1, "users=1")
}
