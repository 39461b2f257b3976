// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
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
