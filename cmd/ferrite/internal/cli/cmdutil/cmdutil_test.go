// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAFileAppearsWholeOrNotAtAll(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "out")
	write := func(text string, end error) error {
		return WriteFile(file, func(f *os.File) error {
			_, err := f.WriteString(text)
			return cmp.Or(err, end)
		})
	}
	require.NoError(t, RefuseExisting(file, false))
	require.NoError(t, write("first", nil))
	require.ErrorIs(t, write("half", io.ErrUnexpectedEOF), io.ErrUnexpectedEOF)

	text, err := os.ReadFile(file)
	require.NoError(t, err)
	assert.Equal(t, "first", string(text))
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, entries, 1, "the partial file is removed")
	info, err := entries[0].Info()
	require.NoError(t, err)
	assert.Equal(t, os.FileMode(0o600), info.Mode())
	require.ErrorContains(t, RefuseExisting(file, false), "--allow overwrite")
	require.NoError(t, RefuseExisting(file, true))
}

func TestGetSendsTheCredentialsOfTheClient(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user, password, _ := r.BasicAuth()
		fmt.Fprint(w, r.URL.Path, " ", user, " ", password, " ", r.Header.Get("X-Auth-Token"), " ", r.Header.Get(HeaderStale))
	}))
	defer s.Close()
	t.Setenv("FERRITE_API_TOKEN", "token")
	access, err := (&API{URL: strings.Replace(s.URL, "//", "//ada:engine@", 1) + "/v1/"}).Resolve()
	require.NoError(t, err)
	defer access.HTTP.CloseIdleConnections()
	r, err := access.Get(t.Context(), "/v1/x/notifications", map[string]string{HeaderStale: "1"})
	require.NoError(t, err)
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	require.NoError(t, err)
	assert.Equal(t, "/v1/x/notifications ada engine token 1", string(body))
}

func TestGetUsesOnlyThePathOfTheAddress(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { w.Header().Set("Asked", r.RequestURI) }))
	defer s.Close()
	for suffix, prefix := range map[string]string{"/?region=1": "", "/#/nodes": "", "/baremetal/v1/?region=1": "/baremetal"} {
		access, err := (&API{URL: s.URL + suffix}).Resolve()
		require.NoError(t, err)
		r, err := access.Get(t.Context(), "/v1/x/notifications?from=7", nil)
		require.NoError(t, err)
		require.NoError(t, r.Body.Close())
		access.HTTP.CloseIdleConnections()
		assert.Equal(t, prefix+"/v1/x/notifications?from=7", r.Header.Get("Asked"), suffix)
	}
}

func TestAnUnknownFormatIsRefusedBeforeTheCommandRuns(t *testing.T) {
	var output string
	c := &cobra.Command{SilenceErrors: true, SilenceUsage: true, Run: func(*cobra.Command, []string) { t.Error("the command ran") }}
	assert.Equal(t, "table, json or yaml", OutputFlag(c, &output, "table", "json", "yaml").Usage)
	c.SetArgs([]string{"-o", "xml"})
	require.ErrorAs(t, c.Execute(), new(UsageError))
}

func TestWatchEndsAtAnErrorUnlessTheUserInterrupted(t *testing.T) {
	for _, interrupted := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			c := &cobra.Command{}
			c.SetContext(ctx)
			var firsts []bool
			err := Watch(c, time.Second, func(_, first bool) error {
				if firsts = append(firsts, first); len(firsts) < 3 {
					return nil
				}
				if interrupted {
					cancel()
				}
				return io.EOF
			})
			assert.Equal(t, []bool{true, false, false}, firsts)
			assert.Equal(t, !interrupted, errors.Is(err, io.EOF))
		})
	}
}
