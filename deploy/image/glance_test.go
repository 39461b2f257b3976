// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/openstack"
	"ferrite/internal/openstack/glance"
	"ferrite/internal/sim/simcloud"
)

const glanceData = "GET images/{id}/file"

func glanceCache(t *testing.T, patience time.Duration) (*Cache, *simcloud.Cloud) {
	cloud := simcloud.Start(t)
	client, err := glance.New(glance.Config{Account: openstack.Account{
		Auth: openstack.Password, AuthURL: cloud.AuthURL(), User: simcloud.ServiceUser, Password: simcloud.Password, Project: simcloud.ServiceProject,
		RetryTimeout: patience,
	}})
	require.NoError(t, err)
	t.Cleanup(client.Close)
	return newCache(t, Config{Glance: client}), cloud
}

func sourceOf(img simcloud.Image) Source { return FromGlance(img.ID, img.SHA512, int64(len(img.Data))) }

func TestAGlanceImageIsDownloadedOnceAndNoURLLeadsToIt(t *testing.T) {
	c, cloud := glanceCache(t, time.Minute)
	img := cloud.AddImage(simcloud.Image{Visibility: "private", Owner: "other", Data: noise(1, 5000)})
	require.NoError(t, c.Check(sourceOf(img)))
	delivers(t, c, sourceOf(img), img.Data)
	delivers(t, c, sourceOf(img), img.Data)

	for _, s := range []Source{
		{URL: serve(t, http.NotFound) + "/disk", Checksum: img.SHA512},
		{URL: GlanceURL(img.ID), Checksum: img.SHA512},
		{URL: serve(t, http.NotFound) + "/disk", Checksum: GlanceURL(img.ID)},
	} {
		_, err := c.Get(t.Context(), s, time.Minute)
		require.Error(t, err, s)
	}
	_, err := c.File(t.Context(), GlanceURL(img.ID), img.SHA512, time.Minute)
	require.ErrorContains(t, err, "wanted an http")
	_, err = c.CachedFile(t.Context(), GlanceURL(img.ID), img.SHA512, time.Minute)
	require.ErrorContains(t, err, "wanted an http")
	assert.Equal(t, 1, cloud.Count(simcloud.Glance, glanceData))
}

func TestADownloadFromGlanceOutlastsFailuresAndResumes(t *testing.T) {
	c, cloud := glanceCache(t, time.Minute)
	img := cloud.AddImage(simcloud.Image{Data: noise(1, 100000)})
	cloud.Inject(simcloud.Fault{Route: glanceData, Cut: 30000})
	cloud.Inject(simcloud.Fault{Route: glanceData, Status: http.StatusServiceUnavailable, Times: 2 * maxAttempts})
	delivers(t, c, sourceOf(img), img.Data)
	assert.EqualValues(t, len(img.Data), c.Stats().Downloaded)
	assert.Empty(t, c.Trouble(GlanceURL(img.ID)))
}

func TestWhatGlanceCannotDeliverIsNamed(t *testing.T) {
	c, cloud := glanceCache(t, time.Minute)
	for want, img := range map[string]simcloud.Image{
		"204 No Content": {Status: "active"},
		`"deactivated"`:  {Status: "deactivated", Data: noise(1, 100)},
		"wrong checksum": {Data: noise(2, 100), Properties: map[string]any{"os_hash_value": strings.Repeat("a", 128)}},
	} {
		id := cloud.AddImage(img).ID
		_, err := c.Get(t.Context(), FromGlance(id, strings.Repeat("a", 128), 100), time.Minute)
		require.ErrorContains(t, err, want)
		_, err = c.Current(t.Context(), GlanceURL(id), time.Minute)
		require.ErrorContains(t, err, want)
	}

	c, cloud = glanceCache(t, 20*time.Millisecond)
	img := cloud.AddImage(simcloud.Image{Data: noise(1, 100)})
	cloud.Inject(simcloud.Fault{Route: glanceData, Status: http.StatusBadGateway, Times: simcloud.Always})
	_, err := c.Get(t.Context(), sourceOf(img), time.Minute)
	require.ErrorContains(t, err, "Glance answered GET /images/"+img.ID+"/file with 502")
}

func TestACachedKernelNeedsNoGlance(t *testing.T) {
	c, cloud := glanceCache(t, time.Minute)
	img := cloud.AddImage(simcloud.Image{Data: []byte("kernel"), DiskFormat: "aki"})
	cd := Recipe{Name: "CD", Inputs: []string{GlanceURL(img.ID)}, Make: func(out, _ string, in []string) error { return os.Rename(in[0], out) }}
	for range 2 {
		file, err := c.Current(t.Context(), GlanceURL(img.ID), time.Minute)
		require.NoError(t, err)
		built, err := c.Build(t.Context(), cd, time.Minute)
		require.NoError(t, err)
		for _, path := range []string{file.Path, built.Path} {
			data, err := os.ReadFile(path)
			require.NoError(t, err)
			assert.Equal(t, img.Data, data)
		}
		cloud.Close()
	}
	assert.Equal(t, 1, cloud.Count(simcloud.Glance, glanceData))
}

func TestADownloadFromAStoreThatCannotSeekStartsOver(t *testing.T) {
	c, cloud := glanceCache(t, time.Minute)
	img := cloud.AddImage(simcloud.Image{Store: "rbd", Data: noise(1, 100000)})
	cloud.Inject(simcloud.Fault{Route: glanceData, Cut: 50000, Times: 2})
	delivers(t, c, sourceOf(img), img.Data)
}

func TestAPartialFileFromBeforeARestartDoesNotFailADownloadFromGlance(t *testing.T) {
	unsummed := map[string]any{"checksum": nil, "os_hash_value": nil}
	for name, img := range map[string]simcloud.Image{"rbd": {Store: "rbd"}, "file": {}, "no checksum": {Properties: unsummed}} {
		for kind, get := range map[string]func(*Cache, simcloud.Image) (Image, error){
			"kernel": func(c *Cache, img simcloud.Image) (Image, error) {
				return c.Current(t.Context(), GlanceURL(img.ID), time.Minute)
			},
			"disk": func(c *Cache, img simcloud.Image) (Image, error) {
				s := sourceOf(img)
				if img.Properties != nil {
					s.Checksum = ""
				}
				return c.Get(t.Context(), s, time.Minute)
			},
		} {
			c, cloud := glanceCache(t, time.Minute)
			img.Data = noise(1, 100000)
			img = cloud.AddImage(img)
			first, err := get(c, img)
			require.NoError(t, err)
			c.Close()
			dir := filepath.Dir(first.Path)
			require.NoError(t, errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, partialFile), make([]byte, 50000), 0o600)))

			again, err := get(newCache(t, c.cfg), img)
			require.NoError(t, err, "%s, %s", name, kind)
			data, err := os.ReadFile(again.Path)
			require.NoError(t, err)
			assert.Equal(t, sumOf(img.Data), sumOf(data), "%s, %s", name, kind)
		}
	}
}
