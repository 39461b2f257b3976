// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/deploy/image"
	"ferrite/deploy/imageserver"
	"ferrite/deploy/imageserver/registry"
	"ferrite/deploy/imageserver/registry/registrytest"
	"ferrite/node"
)

// freshConductor has an empty cache, and the login site:hush for some servers.
func freshConductor(t *testing.T, hosts ...string) *runner {
	t.Helper()
	servers, err := imageserver.New(imageserver.Config{Strategy: "http_basic", User: "site", Password: "hush", Hosts: hosts})
	require.NoError(t, err)
	registries, err := registry.New(registry.Config{PlainHTTP: true}, servers)
	require.NoError(t, err)
	t.Cleanup(registries.Close)
	cache, err := image.Open(image.Config{Dir: t.TempDir(), MaxBytes: 1 << 20, MaxUnpacked: 1 << 20, Servers: servers, Registry: registries})
	require.NoError(t, err)
	t.Cleanup(cache.Close)
	return newRunner(Config{Cache: cache, Server: ownURLs{}, Servers: servers, Registry: registries, Drivers: node.Drivers{"bootc": &BootcSkills, "ramdisk": &RamdiskSkills}})
}

// requested returns the node as a request for a deployment leaves it.
func requested(t *testing.T, r *runner, n *node.Node) (*node.Node, error) {
	t.Helper()
	found, err := r.ResolveImage(t.Context(), n)
	return node.SetProvision{Verb: "active", Resolved: found}.Asked(n), err
}

func writes(t *testing.T, r *runner, n *node.Node, disk string) {
	t.Helper()
	require.NoError(t, r.validateSource(n))
	served, err := r.withServedImage(t.Context(), n)
	require.NoError(t, err)
	assert.Equal(t, "http://conductor/disk", served.InstanceInfo["image_source"])
	assert.Equal(t, fmt.Sprintf("%x", sha256.Sum256([]byte(disk))), served.InstanceInfo["image_os_hash_value"])
	assert.NotContains(t, fmt.Sprint(r.stepParams(served, nil, nil)), "hush")
}

func TestANewOwnerWritesTheSameLayerAndACachedOneNeedsTheSecret(t *testing.T) {
	t.Parallel()
	reg := registrytest.New("me:hush")
	server := httptest.NewServer(reg)
	defer server.Close()
	reg.Disk("9", []byte("first"))
	n := &node.Node{InstanceInfo: map[string]any{"image_source": "oci://" + server.Listener.Addr().String() + "/os:9"}, DriverInfo: map[string]any{"image_pull_secret": "me:hush"}}
	r := freshConductor(t)
	require.ErrorContains(t, r.validateSource(n), "has not been asked")
	deploying, err := requested(t, r, n)
	require.NoError(t, err)
	writes(t, r, deploying, "first")

	n.InstanceInfo = node.With(n.InstanceInfo, "image_pull_secret", "me:guess")
	_, err = requested(t, r, n)
	require.ErrorContains(t, err, "401 Unauthorized")

	reg.Disk("9", []byte("second"))
	writes(t, freshConductor(t), deploying, "first")
}

func TestOnlyDirectAndAutodetectAskTheRegistry(t *testing.T) {
	t.Parallel()
	reg := registrytest.New("")
	server := httptest.NewServer(reg)
	defer server.Close()
	reg.Disk("disk", []byte("disk"))
	reg.Container("container")
	r := freshConductor(t)
	for _, row := range []struct {
		deploy, original, tag, refusal string
		disk                           bool
	}{
		{deploy: "direct", tag: "disk", disk: true},
		{deploy: "direct", tag: "container", refusal: "deploy it with deploy interface bootc"},
		{deploy: "bootc", original: "autodetect", tag: "disk", disk: true},
		{deploy: "bootc", original: "autodetect", tag: "container"},
		{deploy: "bootc", original: "autodetect", tag: "typo", refusal: "404"},
		{deploy: "bootc", tag: "typo"},
		{deploy: "ramdisk", original: "autodetect", tag: "typo"},
	} {
		n := &node.Node{Interfaces: map[string]string{"deploy": row.deploy}, InstanceInfo: map[string]any{"image_source": "oci://" + server.Listener.Addr().String() + "/os:" + row.tag}}
		if row.original != "" {
			n.DriverInternalInfo = map[string]any{"original_deploy_interface": row.original, "detected_deploy_interface": row.deploy}
		}
		found, err := r.ResolveImage(t.Context(), n)
		assert.Equal(t, row.disk, found != nil, row)
		if row.refusal == "" {
			require.NoError(t, err, row)
		} else {
			require.ErrorContains(t, err, row.refusal, row)
		}
	}
}

func TestTheConductorsServeWhatIsCompressedOrBehindTheSitesLogin(t *testing.T) {
	t.Parallel()
	var compressed bytes.Buffer
	z := gzip.NewWriter(&compressed)
	fmt.Fprint(z, "disk")
	require.NoError(t, z.Close())
	files := registrytest.New("site:hush")
	server := httptest.NewServer(files)
	defer server.Close()
	r := freshConductor(t, server.URL)
	request := func(data []byte, from string) *node.Node {
		sum := fmt.Sprintf("%x", sha256.Sum256(data))
		files.Put("os/"+sum, data)
		n, err := requested(t, r, &node.Node{
			InstanceInfo: map[string]any{"image_source": server.URL + "/os/" + sum, "image_checksum": sum, "image_disk_format": "raw"},
			DriverInfo:   map[string]any{"image_download_source": from},
		})
		require.NoError(t, err)
		return n
	}
	for _, from := range []string{"", "local", "local"} { // the last finds it cached
		n := request(compressed.Bytes(), from)
		assert.Equal(t, "local", n.InstanceInfo["image_download_source"])
		writes(t, r, n, "disk")
	}
	_, err := r.withServedImage(t.Context(), request(compressed.Bytes(), "http"))
	require.ErrorContains(t, err, "set image_download_source to local")

	plain := request([]byte("plain"), "")
	assert.Nil(t, plain.ResolvedImage())
	writes(t, r, plain, "plain")
}
