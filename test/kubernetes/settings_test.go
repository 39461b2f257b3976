// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package kubernetes

import (
	"os"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/conductor/drivers"
	"ferrite/internal/config"
)

// TestSettingsFollowMetal3 compares the manifests with what Metal3's image of August 2026 configures by default. Left out are addresses,
// files and logins, options that Ferrite lacks, and these differences:
//
//   - node_history stays on, because the data outlives the pods.
//   - Agents verify the API, so they get no ipa-insecure=1.
//   - The log has no debug lines.
//   - ipmi.cipher_suite_versions and nova.send_power_notifications need no value to act as they do there.
func TestSettingsFollowMetal3(t *testing.T) {
	flags := pflag.NewFlagSet("test", pflag.ContinueOnError)
	config.RegisterFlags(flags)
	text, err := os.ReadFile("../../packaging/kubernetes/conductors/ferrite.yaml")
	require.NoError(t, err)
	s, err := config.Load(flags, nil, config.File{Name: "ferrite.yaml", Text: text})
	require.NoError(t, err)

	for key, want := range map[string]string{
		"agent.deploy_logs_collect":              "always",
		"auto_discovery.driver":                  "ipmi",
		"auto_discovery.enabled":                 "false",
		"autodetect_deploy_interfaces":           "ramdisk,bootc,direct",
		"automated_clean":                        "true",
		"default_deploy_interface":               "autodetect",
		"default_inspect_interface":              "agent",
		"default_network_interface":              "noop",
		"deploy.erase_devices_metadata_priority": "10",
		"deploy.erase_devices_priority":          "0",
		"deploy.fast_track":                      "true",
		"deploy_callback_timeout":                "1h20m0s",
		"inspector.add_ports":                    "all",
		"inspector.hooks":                        "$default_hooks,parse-lldp",
		"inspector.keep_ports":                   "present",
		"inspector.power_off":                    "false",
		"ipmi.command_retry_timeout":             "1m0s",
		"ipmi.min_command_interval":              "5s",
		"power_state_change_timeout":             "2m0s",
		"pxe.boot_retry_timeout":                 "20m0s",
		"sensor_data.send_sensor_data":           "false",
	} {
		assert.Equal(t, want, s.String(key), key)
	}
	for key, words := range map[string]string{
		"kernel_append_params":          "nofb nomodeset systemd.journald.forward_to_console=yes vga=normal",
		"inspector.extra_kernel_params": "ipa-collect-lldp=1 ipa-enable-vlan-interfaces=all ipa-inspection-collectors=default,logs ipa-inspection-dhcp-all-interfaces=1",
	} {
		assert.ElementsMatch(t, strings.Fields(words), strings.Fields(s.String(key)), key)
	}

	assert.Subset(t, s.Strings("enabled_hardware_types"), strings.Fields("fake-hardware idrac ipmi manual-management redfish"))
	byDefault := drivers.Builtin().Policy().Enabled
	for kind, names := range map[string]string{
		"bios":       "idrac-redfish no-bios redfish",
		"boot":       "fake idrac-redfish-virtual-media ipxe pxe redfish-https redfish-virtual-media",
		"deploy":     "autodetect bootc custom-agent direct fake ramdisk",
		"firmware":   "fake no-firmware redfish",
		"inspect":    "agent fake idrac-redfish no-inspect redfish",
		"management": "fake idrac-redfish ipmitool noop redfish",
		"network":    "noop",
		"power":      "fake idrac-redfish ipmitool redfish",
		"raid":       "agent fake idrac-redfish no-raid redfish",
		"vendor":     "fake idrac-redfish ipmitool no-vendor redfish",
	} {
		enabled := s.Strings("enabled_" + kind + "_interfaces")
		if len(enabled) == 0 {
			enabled = byDefault[kind]
		}
		assert.Subset(t, enabled, strings.Fields(names), kind)
	}
}
