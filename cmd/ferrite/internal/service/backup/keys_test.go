// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
)

func TestABackupSaysWhatElseToKeep(t *testing.T) { // L3
	for want, places := range map[string]map[string]string{
		`^$`: {"old": "/key", "new": "/key"},
		`^/key lacks .* old: keep /key.old-old too$`:    {"old": "/key.old-old", "new": "/key"},
		`^/key lacks .* new, and .* keep your own copy`: {"old": "/key"},
	} {
		status := client.KeyStatus{Key: "new", Rotating: "old", KeyFile: "/key", KeyPlaces: places}
		assert.Regexp(t, want, strings.Join(keyWarnings([]string{"new", "old"}, status), "\n"))
	}
}
