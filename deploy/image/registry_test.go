// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"crypto/md5"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/deploy/imageserver"
	"ferrite/deploy/imageserver/registry"
	"ferrite/deploy/imageserver/registry/registrytest"
)

func registryCache(t *testing.T) *Cache {
	t.Helper()
	client, err := registry.New(registry.Config{PlainHTTP: true}, nil)
	require.NoError(t, err)
	t.Cleanup(client.Close)
	return newCache(t, Config{Registry: client, MaxUnpacked: 1 << 20})
}

func layerAt(server string, data []byte, checksum string) Source {
	ref := registry.Ref{URL: strings.Replace(server, "http", "oci", 1) + "/os:9", Secret: "me:hush"}
	return FromRegistry(ref, registry.Disk{Layer: registrytest.Digest(data), Size: int64(len(data))}, checksum)
}

func TestALayerIsResumedVerifiedAndUnpacked(t *testing.T) {
	t.Parallel()
	raw, reg := noise(1, 64<<10), registrytest.New("me:hush")
	layer := gzipped(t, raw)
	reg.Disk("9", layer)
	var broke atomic.Bool
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "" && !broke.Swap(true) {
			_, _ = w.Write(layer[:len(layer)/2]) // without a length
			return
		}
		reg.ServeHTTP(w, r)
	})
	c := registryCache(t)
	require.NoError(t, c.Check(layerAt(server, layer, "")))
	delivers(t, c, layerAt(server, layer, ""), raw)
	assert.EqualValues(t, len(layer), c.Stats().Downloaded)

	delivers(t, c, layerAt(server, layer, fmt.Sprintf("%x", md5.Sum(layer))), raw)
	_, err := c.Get(t.Context(), layerAt(server, layer, fmt.Sprintf("%x", md5.Sum(raw))), time.Minute)
	require.ErrorContains(t, err, "wrong checksum: wanted md5")
	require.ErrorContains(t, c.Check(layerAt(server, layer, sumOf(raw))), "correct or remove the checksum")

	reg.Put("blobs/"+registrytest.Digest(raw), noise(2, len(raw)))
	_, err = c.Get(t.Context(), layerAt(server, raw, ""), time.Minute)
	require.ErrorContains(t, err, "the layer in the registry is damaged")
	assert.NotContains(t, err.Error(), "hush")
}

func TestNoOtherSourceLeadsToACachedLayer(t *testing.T) { // A6
	t.Parallel()
	raw, reg := noise(1, 4096), registrytest.New("me:hush")
	reg.Disk("9", raw)
	c, empty := registryCache(t), serve(t, http.NotFound)
	s := layerAt(serve(t, reg.ServeHTTP), raw, "")
	delivers(t, c, s, raw)
	for _, other := range []Source{layerAt(empty, raw, ""), {URL: empty, Checksum: sumOf(raw)}, {URL: s.URL, Checksum: sumOf(raw)}} {
		_, err := c.Get(t.Context(), other, time.Minute)
		require.Error(t, err, other.URL)
	}
}

func TestOneNodesBadSecretDoesNotFailAnother(t *testing.T) {
	t.Parallel()
	raw, reg := noise(1, 4096), registrytest.New("me:hush")
	reg.Disk("9", raw)
	c, good := registryCache(t), layerAt(serve(t, reg.ServeHTTP), raw, "")
	revoked := good
	revoked.secret = "me:old"
	_, err := c.Get(t.Context(), revoked, time.Minute)
	require.ErrorContains(t, err, "401")
	delivers(t, c, good, raw)
}

func TestProjectsShareNoImageBehindTheSitesLogin(t *testing.T) { // A6
	t.Parallel()
	raw, reg := noise(1, 4096), registrytest.New("site:hush")
	reg.Put("os/disk", raw)
	server := serve(t, reg.ServeHTTP)
	servers, err := imageserver.New(imageserver.Config{Strategy: "http_basic", User: "site", Password: "hush", Hosts: []string{server}})
	require.NoError(t, err)
	c := newCache(t, Config{Servers: servers})
	delivers(t, c, Source{URL: server + "/os/disk", Checksum: sumOf(raw), Project: "blue"}, raw)
	_, err = c.Get(t.Context(), Source{URL: serve(t, reg.ServeHTTP) + "/os/disk", Checksum: sumOf(raw), Project: "red"}, time.Minute)
	require.ErrorContains(t, err, "401")
}
