// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func several(texts ...string) (files []File) {
	for i, text := range texts {
		files = append(files, File{Name: fmt.Sprint("f", i), Text: []byte(text)})
	}
	return files
}

func loadSeveral(t *testing.T, texts ...string) *Config {
	t.Helper()
	c, err := Load(nil, nil, several(texts...)...)
	require.NoError(t, err)
	return c
}

func TestIronicsFilesCountAsOne(t *testing.T) {
	c := loadSeveral(t,
		"[conductor]\nautomated_clean = perhaps\ndeploy_kernel = http://$my_ip/k\n[inspector]\npci_device_alias = {\"a\":1}",
		"[DEFAULT]\nmy_ip = 192.0.2.1\n[conductor]\nautomated_clean = false\n[inspector]\npci_device_alias = {\"b\":2}")
	assert.False(t, c.Bool("automated_clean"))
	assert.Equal(t, "http://192.0.2.1/k", c.String("deploy_kernel"))
	assert.Equal(t, `{"a":1},{"b":2}`, c.String("inspector.pci_device_alias"))
	assert.Equal(t, []Origin{
		{"f0", []string{"prefer_real_interfaces", "deploy_kernel"}}, {"f1", []string{"automated_clean", "inspector.pci_device_alias"}},
	}, c.Origins())
}

func TestABadLineThatEarlierReleasesIgnoredOnlyWarns(t *testing.T) {
	c := loadSeveral(t, "[healthcheck]\nenabled = perhaps")
	require.Len(t, c.Losses(), 1)
	assert.Contains(t, c.Losses()[0], "The line is ignored")
}

func TestWhatWouldSurpriseARunningSiteIsHeld(t *testing.T) {
	const override = "clean_step_priority_override"
	for _, row := range []struct {
		key, was, is string
		held         bool
	}{
		{"automated_clean", "false", "true", true},
		{"automated_clean", "true", "false", false},
		{"deploy.erase_devices_priority", "0", "10", true},
		{"deploy.erase_devices_priority", "10", "0", false},
		{override, "", "deploy.erase_devices:0", false},
		{override, "deploy.erase_devices:0", "", true},
		{override, "", "deploy.erase_devices_express:95", true},
		{"deploy_kernel", "", "http://a/k", true},
		{"deploy_kernel", "http://a/k", "http://b/k", false},
		{"enabled_hardware_types", "ipmi", "redfish", true},
		{"default_deploy_interface", "", "direct", true},
		{"name", "c1", "c2", true},
		{"api.max_limit", "1", "2", false},
	} {
		before, after := loadSeveral(t, fmt.Sprintf("%s: %q", row.key, row.was)), loadSeveral(t, fmt.Sprintf("%s: %q", row.key, row.is))
		after.Hold(before)
		assert.Equal(t, map[bool]string{true: row.was, false: row.is}[row.held], after.String(row.key), "%+v", row)
		assert.Equal(t, row.held, len(after.Held()) == 1, "%+v", row)
	}
}

func TestFilesWithAnErrorStillTurnErasingOff(t *testing.T) {
	const first = "[deploy]\nerase_devices_priority = 0"
	c := loadSeveral(t, first)
	c.DoWithout(errors.New("broken"), nil, nil, several(first, "[conductor]\nautomated_clean = false\nbroken\n[deploy]\nerase_devices_priority = 10")...)
	assert.False(t, c.Bool("automated_clean"))
	assert.Zero(t, c.Int("deploy.erase_devices_priority"))
}
