// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

func TestAChecksumDoesNotOpenAnotherProjectsPrivateImage(t *testing.T) { // A6
	data, c := noise(1, 1000), newCache(t, Config{})
	blue := publish(t, data)
	blue.URL, blue.Project = blue.URL+"?sig=first", "blue"
	delivers(t, c, blue, data)
	blue.URL += "-renewed"
	img := delivers(t, c, blue, data)
	wantDownloaded(t, c, 1000)
	require.True(t, blue.names(c.entries[c.place(blue, checksumKey(img.SHA256))]), "a running deployment keeps it from eviction")

	empty := serve(t, http.NotFound)
	for _, url := range []string{empty, empty + "?sig=guess"} {
		green := Source{URL: url, Checksum: blue.Checksum, Project: "green"}
		wantError(t, c.Check(green), "404")
		_, err := c.Get(t.Context(), green, time.Minute)
		wantError(t, err, "404")
	}
	_, err := newCache(t, Config{Dir: c.cfg.Dir}).Get(t.Context(), Source{URL: empty + "?sig=expired", Checksum: blue.Checksum, Project: "blue"}, time.Minute)
	require.NoError(t, err, "the project's copy outlasts a restart and its URL")
}

func TestAProjectDoesNotWaitForAnotherProjectsServer(t *testing.T) { // A6
	data, c := noise(1, 1000), newCache(t, Config{})
	_, err := c.Get(t.Context(), Source{URL: serve(t, stalling(data[:10])), Checksum: sumOf(data), Project: "green"}, 0)
	require.ErrorIs(t, err, ErrPending)
	testwait.Until(t, "the download has begun", func() bool { return c.downloaded.Load() > 0 })
	blue := publish(t, data)
	blue.Project = "blue"
	_, err = c.Get(t.Context(), blue, c.timing.stall/2)
	require.NoError(t, err)
}

func TestProjectsShareAPublicImage(t *testing.T) {
	data, c := noise(1, 1000), newCache(t, Config{})
	for _, project := range []string{"blue", "green"} {
		s := publish(t, data)
		s.Project = project
		delivers(t, c, s, data)
	}
	wantDownloaded(t, c, 1000)
}

func TestADiskImageCannotBeNamedLikeAKernel(t *testing.T) { // A6
	c := newCache(t, Config{})
	kernel, err := c.Current(t.Context(), publish(t, noise(1, 1000)).URL, time.Minute)
	require.NoError(t, err)
	require.Error(t, Source{URL: kernel.Source, Checksum: sumOf(nil)}.Validate(), "Current would take the job of this image for its own")
}
