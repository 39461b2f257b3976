// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/boot"
	"ferrite/node"
)

func TestTheWordDefaultStandsForTheSitesKernelParameters(t *testing.T) {
	for name, row := range map[string]struct {
		n                      *node.Node
		boot, driver, instance string
		want                   string
	}{
		"nothing of its own":           {waiting(node.CleanWait, ""), "ipxe", "", "", "site=1"},
		"only its own":                 {waiting(node.CleanWait, ""), "ipxe", "own=1", "", "own=1"},
		"both":                         {waiting(node.CleanWait, ""), "ipxe", "%default% own=1", "", "site=1 own=1"},
		"a CD":                         {waiting(node.CleanWait, "token"), "redfish-virtual-media", "own=1 %default%", "", "own=1 cd=1"},
		"a tenant cannot change agent": {waiting(node.CleanWait, ""), "ipxe", "", "rd.break", "site=1"},
		"a ramdisk instance":           {ramdiskInstance("a"), "ipxe", "own=1", "%default% x=1", "root=/dev/ram0 site=1 x=1 "},
		"an instance by driver_info":   {ramdiskInstance("a"), "ipxe", "%default% own=1", "", "root=/dev/ram0 site=1 own=1 "},
	} {
		t.Run(name, func(t *testing.T) {
			row.n.Interfaces = map[string]string{"boot": row.boot}
			row.n.DriverInfo = map[string]any{"kernel_append_params": row.driver}
			row.n.InstanceInfo = map[string]any{"kernel_append_params": row.instance}
			s := &Server{Config: Config{API: "http://api", Append: "site=1", RedfishAppend: "cd=1"}}
			p, err := s.params(t.Context(), row.n, false, boot.Client{})
			require.NoError(t, err)
			require.Equal(t, row.want, p.Append)
		})
	}
}

func TestOnlyAgentsThatABMCBootsGetTheExternalURL(t *testing.T) {
	s := &Server{Config: Config{API: "http://inside", RedfishAPI: "https://outside/"}}
	for name, want := range map[string]string{"ipxe": "http://inside", "idrac-redfish-virtual-media": "https://outside"} {
		p, err := s.params(t.Context(), &node.Node{Interfaces: map[string]string{"boot": name}}, true, boot.Client{})
		require.NoError(t, err)
		require.Equal(t, []string{want, want + "/v1/continue_inspection"}, []string{p.API, p.Inspection})
	}
}
