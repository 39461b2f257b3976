// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/deploy/configdrive"
	"ferrite/deploy/image"
	"ferrite/internal/diskimage"
	"ferrite/internal/netutil/urlhosts"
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
		_, _ = w.Write(diskimage.Sample([]byte(r.URL.Path)))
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
	r := newRunner(cfg)
	for _, row := range []struct {
		path, from string
		served     bool
	}{{"/disk", "", true}, {"/disk", "local", true}, {"/disk", "http", false}, {"/far/disk", "", false}} {
		n := &node.Node{InstanceInfo: map[string]any{
			"image_source": source + row.path, "image_checksum": fmt.Sprintf("%x", sha256.Sum256(diskimage.Sample([]byte(row.path)))), "image_download_source": row.from,
		}}
		if r.CachesImage(n) {
			_, err := r.RunStep(t.Context(), bmc.StepCall{Node: n, Step: node.StepSpec{Step: node.StepImage}})
			require.NoError(t, err, row)
		}
		told, err := r.withServedImage(t.Context(), n)
		require.NoError(t, err, row)
		assert.Equal(t, row.served, told.InstanceInfo["image_source"] == "http://conductor/disk", row)
		assert.NotContains(t, fmt.Sprint(r.stepParams(n, nil, nil)), "hush", row)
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

	err = (&sources{local: cfg.Cache}).find(t.Context(), node.File{Key: "deploy_kernel", Value: source + "/far"})
	require.ErrorContains(t, err, "403 Forbidden")
	assert.NotContains(t, err.Error(), "hush")
}

func TestNodesOfDifferentProjectsShareNoPrivateImage(t *testing.T) { // A6
	t.Parallel()
	cfg, source := privateSource(t)
	get := func(owner, lessee, path string) error {
		_, err := newRunner(cfg).getImage(t.Context(), &node.Node{PlacedOwner: owner, Lessee: lessee, InstanceInfo: map[string]any{
			"image_source": source + path, "image_checksum": fmt.Sprintf("%x", sha256.Sum256(diskimage.Sample([]byte("/disk")))),
		}}, time.Minute)
		return err
	}
	require.NoError(t, get("blue", "green", "/disk"))
	require.NoError(t, get("blue", "green", "/far"))
	require.ErrorContains(t, get("blue", "red", "/far"), "403")
	require.ErrorContains(t, get("red", "green", "/far"), "403")
}

func TestAnAgentGetsAPrivateConfigDriveAsContent(t *testing.T) {
	t.Parallel()
	text, err := configdrive.Pack(map[string]any{"user_data": "#cloud-config\n"}, configdrive.Node{})
	require.NoError(t, err)
	z, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(text)))
	require.NoError(t, err)
	iso, err := io.ReadAll(z)
	require.NoError(t, err)
	files := map[string]string{
		"/text": text + "\n", "/iso": string(iso), "/large": string(iso) + strings.Repeat("\x00", maxFetchedDrive), "/page": "<html>", "/link": "http://other.example/a",
	}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if files[r.URL.Path] == "" {
			w.WriteHeader(http.StatusForbidden)
		}
		_, _ = io.WriteString(w, files[r.URL.Path])
	}))
	defer s.Close()
	for path, fetched := range map[string]bool{
		"/text?sig=hush": true, "/iso?sig=hush": true, "/text": false, "/far?sig=hush": false, "/large?sig=hush": false, "/page?sig=hush": false, "/link?sig=hush": false,
	} {
		n, want := &node.Node{InstanceInfo: map[string]any{"configdrive": s.URL + path}}, s.URL+path
		if fetched {
			want = text
		}
		assert.Equal(t, want, new(sources).withFetchedDrive(t.Context(), n).InstanceInfo["configdrive"], path)
		assert.Equal(t, s.URL+path, n.InstanceInfo["configdrive"], "the record is left alone")
	}

	var commands atomic.Value
	agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); r.Method == http.MethodPost {
			commands.Store(string(body))
		}
		refuseCommand(w)
	}))
	defer agent.Close()
	descriptor, drivers := Describe(&Config{}), map[string]*bmc.Driver{}
	require.NoError(t, descriptor.Start(bmc.Host{}))
	for _, in := range descriptor.Interfaces {
		drivers[in.Name] = in.New()
	}
	for _, row := range []struct{ driver, step, image string }{
		{"direct", "write_image", s.URL + "/far"}, {"direct", "site_step", s.URL + "/far"}, {"bootc", bootcStep, "oci://registry.example/os"},
	} {
		_, err := drivers[row.driver].Steps.RunStep(t.Context(), bmc.StepCall{
			Step: node.StepSpec{Interface: "deploy", Step: row.step, Agent: true},
			Node: &node.Node{
				ProvisionState: node.Deploying, Intent: &node.Intent{}, DriverInternalInfo: map[string]any{"agent_url": agent.URL, "agent_secret_token": "t"},
				InstanceInfo: map[string]any{"image_source": row.image, "configdrive": s.URL + "/text?sig=hush"},
			},
		})
		require.Error(t, err, "this agent refuses everything")
		command := commands.Swap("")
		assert.Contains(t, command, text, row)
		assert.NotContains(t, command, "hush", row)
	}
}

func TestAnAgentGetsNoLoginOfAPartitionImagesKernel(t *testing.T) {
	t.Parallel()
	args, err := Config{}.imageArgs(&node.Node{InstanceInfo: map[string]any{
		"root_gb": "1", "kernel": "http://u:hush@files.example/k", "ramdisk": "http://files.example/r?sig=hush",
	}}, nil)
	require.NoError(t, err)
	assert.Contains(t, fmt.Sprint(args), "files.example/k")
	assert.NotContains(t, fmt.Sprint(args), "hush")
}

func TestTheConductorDoesNotFollowAURLThatABMCHasNamed(t *testing.T) {
	t.Parallel()
	cfg, _ := privateSource(t)
	s := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the conductor has asked for the medium") }))
	defer s.Close()
	n, iso := &node.Node{}, s.URL+"/a.iso?sig=hush"
	n.DriverInternalInfo = map[string]any{node.DisplacedMedia: n.DisplacedRecord(map[string]string{node.MediaCD: iso})}
	served, err := cfg.servesISO(n, iso)
	require.NoError(t, err)
	assert.False(t, served)
}

func TestChecksOfASourceFollowNoRedirectOutOfTheListedHosts(t *testing.T) {
	t.Parallel()
	var reached atomic.Bool
	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { reached.Store(true) }))
	defer elsewhere.Close()
	listed := httptest.NewServer(http.RedirectHandler(elsewhere.URL, http.StatusFound))
	defer listed.Close()
	s := newRunner(Config{ProjectHosts: []string{listed.Listener.Addr().String()}}).sources
	require.ErrorIs(t, s.find(t.Context(), node.File{Key: "configdrive", Value: listed.URL}), urlhosts.ErrNotListed)
	_, err := s.examined(t.Context(), &node.Node{InstanceInfo: map[string]any{"image_source": listed.URL}}, nil)
	require.ErrorIs(t, err, urlhosts.ErrNotListed)
	assert.False(t, reached.Load())
}
