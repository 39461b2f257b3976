// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestACopyOfAnOlderVersionLosesItsDigestsAndStaysUsable(t *testing.T) { // L3
	source := strings.Replace(serve(t, content([]byte("kernel"))), "://", "://images:hunter2@", 1) + "/kernel"
	c := newCache(t, Config{Key: []byte("one")})
	img, err := c.Current(t.Context(), source, time.Minute)
	require.NoError(t, err)
	c.Close()
	digest := fmt.Sprintf("%.16x", sha256.Sum256([]byte(source)))
	assert.NotContains(t, img.Source, digest)
	other, err := newCache(t, Config{Key: []byte("two")}).Current(t.Context(), source, time.Minute)
	require.NoError(t, err)
	assert.NotEqual(t, filepath.Base(filepath.Dir(img.Path)), filepath.Base(filepath.Dir(other.Path)))

	old, p := img, c.versions.asked[source].probe // as 0.3.0 has stored it
	old.Source = "copy " + digest + " of " + redacted(source)
	folder := filepath.Join(c.cfg.Dir, versionKey("built", old.Source, p.version, string(p.head)))
	text, _ := json.Marshal(old)
	require.NoError(t, os.Rename(filepath.Dir(img.Path), folder))
	require.NoError(t, os.WriteFile(filepath.Join(folder, infoFile), text, 0o600))

	c = newCache(t, c.cfg)
	assert.NoDirExists(t, folder)
	again, err := c.Current(t.Context(), source, time.Minute)
	require.NoError(t, err)
	assert.Equal(t, img, again)
	wantDownloaded(t, c, 0)
	text, _ = os.ReadFile(filepath.Join(filepath.Dir(img.Path), infoFile))
	assert.NotContains(t, string(text), digest)
}
