// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/deploy/image"
	"ferrite/internal/urlhosts"
	"ferrite/node"
)

// ownURLs is a boot server that only names files.
type ownURLs struct{ FileServer }

func (ownURLs) ImageURL(*node.Node, image.Image) (string, error) { return "http://conductor/disk", nil }

func (ownURLs) ISOURL(*node.Node, string) (string, error) { return "http://conductor/cd", nil }

// privateSource returns a conductor with a cache, and the URL with a login of a server that refuses it the files below /far.
func privateSource(t *testing.T) (Config, string) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/far") {
			w.WriteHeader(http.StatusForbidden)
		}
		_, _ = io.WriteString(w, r.URL.Path)
	}))
	t.Cleanup(s.Close)
	cache, err := image.Open(image.Config{Dir: t.TempDir(), MaxBytes: 1 << 20})
	require.NoError(t, err)
	t.Cleanup(cache.Close)
	return Config{Cache: cache, Server: ownURLs{}}, strings.Replace(s.URL, "://", "://u:hush@", 1)
}

func TestAnAgentGetsAnImagesLoginOnlyIfItMustDownloadItself(t *testing.T) {
	t.Parallel()
	cfg, source := privateSource(t)
	r := New(cfg).Steps.(*runner)
	for _, row := range []struct {
		path, from string
		served     bool
	}{{"/disk", "", true}, {"/disk", "local", true}, {"/disk", "http", false}, {"/far/disk", "", false}} {
		n := &node.Node{InstanceInfo: map[string]any{
			"image_source": source + row.path, "image_checksum": fmt.Sprintf("%x", sha256.Sum256([]byte(row.path))), "image_download_source": row.from,
		}}
		if r.CachesImage(n) {
			_, err := r.RunStep(t.Context(), bmc.StepCall{Node: n, Step: node.StepSpec{Step: node.StepImage}})
			require.NoError(t, err, row)
		}
		told, err := r.withServedImage(t.Context(), n)
		require.NoError(t, err, row)
		assert.Equal(t, row.served, told.InstanceInfo["image_source"] == "http://conductor/disk", row)
		assert.NotContains(t, fmt.Sprint(r.stepParams(n, nil)), "hush", row)
	}
}

func TestAMachineIsNotSentToAnISOImageOrAKernelWithALogin(t *testing.T) {
	t.Parallel()
	cfg, source := privateSource(t)
	cfg.Drivers = node.Drivers{"cd": &MediaSkills, "https": &HTTPBootSkills}
	url := func(boot, iso string) (string, error) {
		return mediaBoot{cfg: cfg}.url(&node.Node{Interfaces: map[string]string{"boot": boot}, DriverInfo: map[string]any{"deploy_iso": iso}})
	}
	for _, boot := range []string{"cd", "https"} {
		got, err := url(boot, source+"/a.iso")
		require.NoError(t, err)
		assert.Equal(t, "http://conductor/cd", got)
	}
	got, err := url("cd", source+"/far.iso")
	require.NoError(t, err)
	assert.Equal(t, source+"/far.iso", got, "a BMC may reach what the conductor does not")
	_, err = url("https", source+"/far.iso")
	require.ErrorContains(t, err, "no machine is given")

	err = (&sources{local: cfg.Cache}).check(t.Context(), "deploy_kernel", source+"/far")
	require.ErrorContains(t, err, "403 Forbidden")
	assert.NotContains(t, err.Error(), "hush")
}

func TestChecksOfASourceFollowNoRedirectOutOfTheListedHosts(t *testing.T) {
	t.Parallel()
	var reached atomic.Bool
	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { reached.Store(true) }))
	defer elsewhere.Close()
	listed := httptest.NewServer(http.RedirectHandler(elsewhere.URL, http.StatusFound))
	defer listed.Close()
	s := &New(Config{ProjectHosts: []string{listed.Listener.Addr().String()}}).Steps.(*runner).sources
	require.ErrorIs(t, s.check(t.Context(), "configdrive", listed.URL), urlhosts.ErrNotListed)
	_, err := s.examined(t.Context(), &node.Node{InstanceInfo: map[string]any{"image_source": listed.URL}}, nil)
	require.ErrorIs(t, err, urlhosts.ErrNotListed)
	assert.False(t, reached.Load())
}
