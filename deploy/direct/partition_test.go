// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/instance"
	"ferrite/node"
)

func TestPartitionSizes(t *testing.T) {
	t.Parallel()
	info := map[string]any{"kernel": "k", "ramdisk": "r", "root_gb": "10", "ephemeral_gb": 2.0, "preserve_ephemeral": "False"}
	args, err := Config{}.imageArgs(&node.Node{InstanceInfo: info}, nil)
	require.NoError(t, err)
	require.Subset(t, args["image_info"], map[string]any{
		"root_mb": 10240.0, "swap_mb": 0.0, "ephemeral_mb": 2048.0, "ephemeral_format": "ext4", "preserve_ephemeral": false,
	})
	require.False(t, instance.HasPartitionImage(&node.Node{InstanceInfo: node.With(info, "image_type", "whole-disk")}))

	for _, key := range []string{"root_gb", "swap_mb", "ephemeral_gb", "preserve_ephemeral"} {
		for _, bad := range []any{"10G", "NaN", "", -1.0, 1.5, 1e30, []any{}} {
			_, err := readLayout(&node.Node{InstanceInfo: node.With(info, key, bad)})
			require.ErrorContains(t, err, key+" of instance_info is", "%v", bad)
		}
	}
}
