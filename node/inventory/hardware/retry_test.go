// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node/inventory"
)

func TestARetryKeepsTheConsentToMixedModels(t *testing.T) {
	spec := inventory.JobSpec{Verb: inventory.JobProvision, Target: inventory.JobFirmware}
	for body, want := range map[string]bool{
		`{"component": "bios", "allow_mixed_models": true}`: true,
		`{"component": "bmc", "allow_mixed_models": false}`: false,
		`{"component": "bmc"}`:                              true, // of 0.3.0
		`{"component": "bios"}`:                             false,
		`{"baseline": "c100"}`:                              false,
	} {
		assert.Equal(t, want, UpdateOf(spec, RetryBody(spec, body, false))[mixedModels] == true, body)
		assert.Equal(t, true, UpdateOf(spec, RetryBody(spec, body, true))[mixedModels], body)
	}
	assert.Equal(t, false, Update{"component": "bmc"}.Stored()[mixedModels])
}
