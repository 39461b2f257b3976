// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestWhichUpdatesAnOlderOwnerCannotRun(t *testing.T) {
	needs := func(kind, step, argument string, image map[string]any) bool {
		return SetProvision{CleanSteps: []StepSpec{{Interface: kind, Step: step, Args: map[string]any{argument: []any{image}}}}}.NeedsNewerUpdate()
	}
	old := map[string]any{"component": "nic:1", "url": "http://h/a.bin", "source": "local"}
	assert.False(t, needs("firmware", "update", "settings", old))
	for key, value := range map[string]any{"version": "2", "targets": []any{}, "parameters": map[string]any{}, "source": "upload", "component": "psu_1"} {
		assert.True(t, needs("firmware", "update", "settings", With(old, key, value)), key)
		assert.False(t, needs("bios", "apply_configuration", "settings", With(old, key, value)), key)
	}
	assert.True(t, needs("management", "update_firmware", "firmware_images", map[string]any{"source": "upload"}))
}
