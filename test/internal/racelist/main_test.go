// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// planted is a module in which package a has the given code and test.
func planted(code, test string) fstest.MapFS {
	return fstest.MapFS{
		"a/a.go":          {Data: []byte(code)},
		"a/a_test.go":     {Data: []byte("package a\n" + test)},
		"a/testdata/x.go": {Data: []byte("rubbish")},
		"starts/a.go":     {Data: []byte("package starts\nfunc f() { go f() }")},
		"between/a.go":    {Data: []byte("package between\nimport _ \"ferrite/starts\"")},
		"locks/a.go":      {Data: []byte("package locks\nvar _ sync.Mutex")},
	}
}

func TestWhatPutsAPackageUnderTheDetector(t *testing.T) {
	const plain, declared = "package a\n", sequentialLine + "\npackage a\n"
	for name, c := range map[string]struct {
		code, test string
		listed     bool
	}{
		"nothing":                     {plain, "", false},
		"a goroutine":                 {plain + "func f() { go f() }", "", true},
		"a goroutine of a test":       {plain, "func f() { group.Go(f) }", true},
		"a timer":                     {plain + "var _ = time.AfterFunc(1, f)", "", true},
		"a server of a test":          {plain, "var _ = httptest.NewServer(nil)", true},
		"a lock":                      {plain + "var _ sync.Mutex", "", true},
		"a channel":                   {plain + "var _ chan int", "", true},
		"an atomic value":             {plain + "var _ atomic.Bool", "", true},
		"a late constant":             {plain + "var _ = sync.OnceValue(f)", "", false},
		"goroutines through imports":  {plain, `import _ "ferrite/between"`, true},
		"an import that only locks":   {plain + `import _ "ferrite/locks"`, "", false},
		"imports that are declared":   {declared, `import _ "ferrite/between"`, false},
		"a slow test":                 {declared, `func f() { slow.Test(t, "") }`, true},
		"a test that asks for -short": {plain, "var _ = testing.Short()", true},
	} {
		listed, err := list(planted(c.code, c.test))
		require.NoError(t, err, name)
		assert.Equal(t, c.listed, slices.Equal(listed, []string{"ferrite/a"}), "%s: %q", name, listed)
	}
	_, err := list(planted(declared, "func f() { go f() }"))
	require.ErrorContains(t, err, "ferrite/a has a goroutine")
}

func TestOurDeclarationsAreTrue(t *testing.T) {
	listed, err := list(os.DirFS("../../.."))
	require.NoError(t, err)
	assert.Subset(t, listed, []string{"ferrite/actors", "ferrite/cluster/conductor", "ferrite/persistence/raftstore"})
	assert.NotContains(t, listed, "ferrite/node")
}
