// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

func TestOnlyAnotherChecksumOfTheSameFileDiffers(t *testing.T) {
	image := Image{URL: "http://a/os.raw", Checksum: strings.Repeat("a", 64)}
	for _, c := range []struct {
		url, sum string
		differs  bool
	}{
		{image.URL, strings.Repeat("b", 64), true},
		{image.URL, strings.Repeat("A", 64), false},
		{image.URL, strings.Repeat("b", 128), false},
		{image.URL, "http://a/SHA256SUMS", false},
		{image.URL, "", false},
		{"http://a/old.raw", strings.Repeat("b", 64), false},
	} {
		n := Image{URL: c.url, Checksum: c.sum}.On(&node.Node{})
		assert.Equal(t, c.differs, image.OtherChecksum(n.InstanceInfo) != "", c)
	}
}

func TestAYesCoversOnlyTheInstanceThatWasSeen(t *testing.T) {
	shown := time.UnixMicro(7)
	n := &node.Node{UUID: "u", ProvisionState: node.Active, ProvisionUpdatedAt: shown.Add(999)}
	assert.True(t, Seen(nil).Covers(n))
	assert.True(t, Seen{"u": shown}.Covers(n))
	assert.False(t, Seen{"u": shown.Add(-time.Microsecond)}.Covers(n))
	assert.False(t, Seen{}.Covers(n))
	assert.True(t, Seen{}.Covers(&node.Node{ProvisionState: node.Available}))
}
