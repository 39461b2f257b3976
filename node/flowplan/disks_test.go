// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

func TestBothFirmwareStepsFlashAndReboot(t *testing.T) {
	for component, st := range map[string]node.StepSpec{
		"bios": {Interface: "firmware", Step: "update", Args: map[string]any{"settings": []any{map[string]any{"component": "bios"}}}},
		"":     {Interface: "management", Step: "update_firmware", Args: map[string]any{"firmware_images": []any{map[string]any{"url": "http://h/a.bin"}}}},
	} {
		f := Flow{Steps: []node.StepSpec{st}}
		assert.Equal(t, []string{component}, f.Flashes())
		assert.True(t, f.takesDown(), st.Step)
	}
}

func TestOnlyAnUpdateOfTheBMCAloneLeavesTheMachineRunning(t *testing.T) {
	update := func(components ...string) *Flow {
		var settings []any
		for _, c := range components {
			settings = append(settings, map[string]any{"component": c})
		}
		return &Flow{Steps: []node.StepSpec{{Interface: "firmware", Step: "update", Args: map[string]any{"settings": settings}}}}
	}
	assert.False(t, update("bmc", "bmc").takesDown())
	assert.True(t, update("bmc", "bios").takesDown())
}
