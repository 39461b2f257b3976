// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"
)

// ownPolling matches the failing end of a hand-written polling loop, and testify's polling functions.
var ownPolling = regexp.MustCompile(`time\.Now\(\)\.After\(\w+\) \{\s+[\w.]+\.(Fatal|Error)|\.Eventually\w*\(`)

// TestOnePollingHelper refuses tests that poll without internal/testkit/testwait.
func TestOnePollingHelper(t *testing.T) {
	for _, planted := range []string{"if time.Now().After(end) {\n\tw.t.Fatalf(", "require.Eventually(t, ok"} {
		if !ownPolling.MatchString(planted) {
			t.Errorf("the check misses %q", planted)
		}
	}
	err := fs.WalkDir(checkout, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && strings.HasPrefix(d.Name(), "."):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go") || name == "test/repository/polling_test.go":
			return nil
		}
		data, err := fs.ReadFile(checkout, name)
		text := string(data)
		if strings.Contains(text, `"testing"`) && (strings.Contains(text, ".After(") || strings.Contains(text, ".Eventually")) {
			for _, at := range ownPolling.FindAllStringIndex(text, -1) {
				t.Errorf("%s:%d: polls by itself: use internal/testkit/testwait", name, 1+strings.Count(text[:at[0]], "\n"))
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
