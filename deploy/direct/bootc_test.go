// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/node"
)

func TestBadBootcOptions(t *testing.T) {
	t.Parallel()
	for key, bad := range map[string]any{
		"image_source": "oci://me:hunter2@a.example/os", "image_pull_secret": map[string]any{"auth": "hunter2"},
		"bootc_authorized_keys": []any{"ssh-ed25519 AAAA"}, "bootc_tpm2_luks": "maybe",
	} {
		err := bootcDeploy{customDeploy{new(runner)}}.ValidateImage(&node.Node{InstanceInfo: node.With(map[string]any{"image_source": "oci://a.example/os"}, key, bad)})
		require.ErrorContains(t, err, key)
		require.NotContains(t, err.Error(), "hunter2")
	}
}

func TestPullSecretGoesOnlyToTheInstancesRegistry(t *testing.T) {
	t.Parallel()
	for _, secret := range []string{"a:b", "YTpi"} {
		n := &node.Node{InstanceInfo: map[string]any{"image_source": "oci://a.example/os"}, DriverInfo: map[string]any{"image_pull_secret": secret}}
		for source, want := range map[string]any{"oci://a.example/os@sha256:ab": "WVRwaQ==", "oci://b.example/os": nil} {
			c, err := bootcCall(bmc.StepCall{Node: n, Step: node.StepSpec{Args: map[string]any{"image_source": source}}})
			require.NoError(t, err)
			require.Equal(t, want, c.Step.Args["oci_pull_secret"])
		}
	}
}
