// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAnAgentGetsItsSettingsButNoBMCLogin(t *testing.T) {
	t.Parallel()
	n := &node.Node{Name: "web1", DriverInfo: map[string]any{"agent_burnin_cpu_timeout": 60, "agent_password": "x", "ipmi_username": "admin"}}
	require.Subset(t, newRunner(Config{}).params(n, nil)["node"], map[string]any{
		"name":                 "web1",
		"driver_info":          map[string]any{"agent_burnin_cpu_timeout": 60, "agent_password": node.Masked},
		"driver_internal_info": map[string]any{"disk_erasure_concurrency": 4},
	})
}

func TestImageProxies(t *testing.T) {
	t.Parallel()
	n := &node.Node{
		InstanceInfo: map[string]any{"image_source": "http://images.example/disk.raw", "image_checksum": "http://images.example/SHA256SUMS"},
		DriverInfo:   map[string]any{"image_http_proxy": "http://a.example", "image_https_proxy": "http://b.example", "image_no_proxy": ".lab"},
	}
	args, err := Config{}.imageArgs(n, nil)
	require.NoError(t, err)
	require.Subset(t, args["image_info"], map[string]any{"proxies": map[string]any{"http": "http://a.example", "https": "http://b.example"}, "no_proxy": ".lab"})

	for key, bad := range map[string]any{"image_http_proxy": "me:hunter2@proxy:port", "image_https_proxy": []any{}, "image_no_proxy": true} {
		n.DriverInfo = map[string]any{key: bad}
		err := new(runner).ValidateImage(n)
		require.ErrorContains(t, err, key)
		require.NotContains(t, err.Error(), "hunter2")
	}
}

func TestBadVolumeSelections(t *testing.T) {
	t.Parallel()
	n := &node.Node{TargetRaidConfig: map[string]any{"logical_disks": []any{map[string]any{"is_root_volume": true}}}}
	for want, value := range map[string]any{"leave no volume": false, "true or false": []any{}} {
		_, _, err := selectVolumes(n, map[string]any{"create_root_volume": value})
		require.ErrorContains(t, err, want)
	}
}
