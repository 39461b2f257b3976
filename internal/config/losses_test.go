// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOnlyAValueThatChangesBehaviorIsALoss(t *testing.T) {
	for _, row := range []struct{ file, env, says string }{
		{"[deploy]\nramdisk_image_download_source = local", "", "only with boot_listen"},
		{"[deploy]\nramdisk_image_download_source = local", "FERRITE_BOOT_LISTEN=:6386", ""},
		{"[deploy]\nramdisk_image_download_source = http", "", ""},
		{"", "OS_AGENT__MAX_COMMAND_ATTEMPTS=30", "one minute"},
		{"[agent]\nmax_command_attempts = 3", "", ""},
		{"[conductor]\nverify_step_priority_override = management.clear_job_queue:90", "", "old jobs"},
		{"[deploy]\ndelete_configuration_priority = 0", "", ""},
		{"[deploy]\nhttp_url = http://192.0.2.1:8080", "", "set boot_listen"},
		{"[deploy]\nhttp_url = http://192.0.2.1:8080", "FERRITE_BOOT_LISTEN=:6386", ""},
		{"[pxe]\nipxe_fallback_script = a.ipxe\n[auto_discovery]\nenabled = true", "", ""},
		{"[dhcp]\ndhcp_provider = dnsmasq", "", "no files for dnsmasq"},
		{"[dhcp]\ndhcp_provider = dnsmasq", "", "delete ironic-MAC.conf"},
		{"[dhcp]\ndhcp_provider = dnsmasq", "FERRITE_DHCP_DHCP_PROVIDER=none", ""},
		{"[conductor]\nconfigdrive_use_swift = true", "", "not in Swift"},
		{"[pxe]\ndefault_ephemeral_format = xfs", "", "ext4"},
		{"[pxe]\ndefault_ephemeral_format = ext4", "", ""},
		{"[glance]\ncertfile = c\nauth_url = http://k", "", "client certificate"},
		{"[glance]\ncertfile = c", "", ""},
		{"[service_catalog]\nauth_type = http_basic", "", ""},
		{"[redfish]\ninspection_hooks = ports,own", "", "these hooks: ports,own"},
		{"[pxe]\nuefi_pxe_bootfile_name = grubx64.efi", "", "load iPXE"},
		{"[pxe]\npxe_bootfile_name = undionly.kpxe\npxe_config_template = $pybasedir/drivers/modules/ipxe_config.template", "", ""},
		{"[database]\nconnection = sqlite://", "", ""},
	} {
		c := mustLoad(t, nil, []string{row.env}, row.file)
		if row.says == "" {
			assert.Empty(t, c.Losses(), row.file)
		} else {
			assert.Contains(t, strings.Join(c.Losses(), "\n"), row.says, row.file)
		}
	}
}

func TestLossesComeFirstAndOnce(t *testing.T) {
	notes := mustLoad(t, nil, nil, "[DEFAULT]\nworkers_pool_size = 8\nmy_ip = 192.0.2.1\n[conductor]\nenable_mdns = true\n[agent]\nmanage_agent_boot = false").Notes()
	require.Len(t, notes, 4)
	for i, key := range keys("agent.manage_agent_boot enable_mdns workers_pool_size my_ip") {
		assert.True(t, strings.HasPrefix(notes[i], key+" "), notes[i])
	}
}
