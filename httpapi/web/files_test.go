// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package web_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/web"
)

func TestPageHasAStrictPolicyAndAFreshNonce(t *testing.T) {
	nonce := func() string {
		header, body, found := web.File("", true)
		require.True(t, found)
		assert.Equal(t, "no-store", header["Cache-Control"])
		policy := header["Content-Security-Policy"]
		assert.Contains(t, policy, "default-src 'none'")
		assert.NotContains(t, policy, "unsafe")
		value := regexp.MustCompile(`'nonce-(\w{20,})'`).FindStringSubmatch(policy)[1]
		assert.Contains(t, string(body), value)
		return value
	}
	first := nonce()
	assert.NotEqual(t, first, nonce())
}

func TestEveryAssetIsServed(t *testing.T) {
	entries, err := os.ReadDir("dist")
	require.NoError(t, err)
	for _, entry := range entries {
		name := entry.Name()
		if strings.HasSuffix(name, ".html") {
			continue
		}
		assert.Regexp(t, `-[A-Z0-9]{8}\.`, name, "a file that is cached for a year needs a hash")
		want, err := os.ReadFile("dist/" + name)
		require.NoError(t, err)
		_, body, _ := web.File(name, false)
		assert.True(t, bytes.Equal(want, body), name)

		header, body, _ := web.File(name, true)
		if !strings.HasSuffix(name, ".woff2") {
			assert.Equal(t, "gzip", header["Content-Encoding"])
			r, err := gzip.NewReader(bytes.NewReader(body))
			require.NoError(t, err)
			body, err = io.ReadAll(r)
			require.NoError(t, err)
		}
		assert.True(t, bytes.Equal(want, body), name)
	}
}

func TestSourcesNeverTurnTextIntoMarkup(t *testing.T) {
	forbidden := regexp.MustCompile(`(?i:innerHTML)|outerHTML|insertAdjacentHTML|document\.write|\beval\(|new Function`)
	src := os.DirFS("src")
	require.NoError(t, fs.WalkDir(src, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := fs.ReadFile(src, name)
		assert.Empty(t, forbidden.FindString(string(text)), name)
		return err
	}))
}
