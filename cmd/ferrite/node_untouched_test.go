// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/cmd/ferrite/internal/install"
)

func TestProvisionSaysWhenNoDiskIsTouched(t *testing.T) {
	conductorWithNodes(t, 3)
	assert.Regexp(t, "^0\n", transcript("node set n3 deploy_interface=direct"))
	assert.NotContains(t, transcript("node provision manage n[1-3] --wait"), "warning")
	assert.Regexp(t, "^0\n", transcript("node provision provide n[1-2] --wait"))
	assert.Contains(t, transcript("node provision deploy n[1-3] --wait"), "warning: nothing is written to the disks of n[1-2]:")
	assert.Contains(t, transcript("node provision undeploy n1 --wait"), "warning: nothing is erased from the disks of n1:")
}

func TestDeployRefusesANodeThatWouldBootARamdiskInstead(t *testing.T) {
	api, _ := conductorWithNodes(t, 1)
	assert.Regexp(t, "^0\n", transcript("node set n1 deploy_interface=ramdisk"))
	assert.ErrorContains(t, install.Start(t.Context(), api, "n1", install.Image{}, nil), `"ramdisk", which writes nothing`)
}
