// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// identityAt asks a new conductor's cache.
func identityAt(t *testing.T, folder, source string) (string, error) {
	c, err := Open(Config{Dir: t.TempDir(), Folders: []string{folder}})
	require.NoError(t, err)
	defer c.Close()
	return c.Identity(t.Context(), source)
}

func TestTheIdentityOfALocalFileFollowsItsContentAndNotItsDate(t *testing.T) {
	folder := t.TempDir()
	identity := func(tail string, year int) string {
		date := time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC)
		require.NoError(t, os.WriteFile(folder+"/ramdisk", []byte(strings.Repeat("x", HeadSize)+tail), 0o600))
		require.NoError(t, os.Chtimes(folder+"/ramdisk", date, date))
		id, err := identityAt(t, folder, "file://"+folder+"/ramdisk")
		require.NoError(t, err)
		return id
	}
	first := identity("a", 2020)
	require.Equal(t, first, identity("a", 2021))
	require.NotEqual(t, first, identity("b", 2020))
}

func TestTheIdentityOfARemoteFileNeedsAVersion(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if tag := r.URL.Query().Get("tag"); tag != "" {
			w.Header().Set("ETag", `"`+tag+`"`)
		}
		_, _ = w.Write(make([]byte, 2*HeadSize))
	}))
	defer server.Close()
	folder := t.TempDir()
	first, err := identityAt(t, folder, server.URL+"?tag=1")
	require.NoError(t, err)
	second, err := identityAt(t, folder, server.URL+"?tag=2")
	require.NoError(t, err)
	require.NotEqual(t, first, second)
	_, err = identityAt(t, folder, server.URL)
	require.ErrorContains(t, err, "neither an ETag nor a date")
}
