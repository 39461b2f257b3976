// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestASlipResemblesTheSkipKeyAndAnotherKeyDoesNot(t *testing.T) {
	for _, key := range []string{
		SkipKey, "skip_block_device", "skip-blk-devs", "SkipBlockDevices", "skp_blcok_dveices", "skip_disks", "skip_block", "skip_block_device_list",
	} {
		assert.True(t, ResemblesSkipKey(key), key)
	}
	for _, key := range []string{"block_devices", "skip_deploy", "scsi_devices", HintsKey, "allow_unmatched_" + SkipKey} {
		assert.False(t, ResemblesSkipKey(key), key)
	}
}
