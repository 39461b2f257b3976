// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestWhoServesAReadyMadeISO(t *testing.T) {
	t.Parallel()
	cfg, source := privateSource(t)
	cfg.Drivers = node.Drivers{"cd": &MediaSkills}
	source = strings.Replace(source, "u:hush@", "", 1)
	near, far := source+"/a.iso", source+"/far.iso"

	for name, row := range map[string]struct {
		site, own, iso           string
		ofAgent, served, refused bool
	}{
		"the default":                  {site: "http", iso: near},
		"swift":                        {site: "swift", iso: near},
		"the site chooses":             {site: "local", iso: near, served: true},
		"an instance opts in":          {site: "http", own: "local", iso: near, served: true},
		"an instance opts out":         {site: "local", own: "http", iso: near},
		"but not for the agent":        {site: "local", own: "http", iso: near, ofAgent: true, served: true},
		"a share":                      {site: "local", iso: "nfs://files.example/a.iso"},
		"unreadable":                   {site: "local", iso: far, refused: true},
		"a node's key refuses nothing": {site: "http", own: "local", iso: far},
	} {
		cfg.ISOSource = row.site
		n := &node.Node{Interfaces: map[string]string{"boot": "cd"}, InstanceInfo: map[string]any{"ramdisk_image_download_source": row.own}}
		if !row.ofAgent {
			n.InstanceInfo["boot_iso"] = row.iso
		}

		served, err := cfg.servesISO(n, row.iso)
		assert.Equal(t, row.served, served, name)
		assert.Equal(t, row.refused, err != nil, name)
	}

	served, err := Config{ISOSource: "local"}.servesISO(&node.Node{}, near)
	require.NoError(t, err)
	assert.False(t, served, "without boot_listen")
}
