// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// In each row, a bar separates the files.
func TestFilesAreReadAsInIronic(t *testing.T) {
	const (
		override   = "clean_step_priority_override"
		priorities = "[conductor]\n" + override + " = "
		keystone   = "[DEFAULT]\nauth_strategy = keystone\n"
		driver     = "oslo_messaging_notifications.driver"
		inspect    = "enabled_inspect_interfaces"
	)
	for _, row := range []struct{ files, env, key, want, warns string }{
		{priorities + "deploy.erase_devices:0|" + priorities + "raid.a:0", "", override, "deploy.erase_devices:0,raid.a:0", ""},
		{priorities + "deploy.erase_devices:9|" + priorities, "", override, "deploy.erase_devices:9", ""},
		{priorities + "raid.a:1|" + priorities + "raid.a:0", "", override, "raid.a:1,raid.a:0", ""},
		{priorities + "raid.a : 1\n" + priorities + "raid.b:0", "", override, "raid.a:1,raid.b:0", ""},

		{"[DEFAULT]\nautomated_clean = false", "", "automated_clean", "true", "only as automated_clean in [conductor]"},
		{"[conductor]\nAutomated_Clean = false", "", "automated_clean", "true", "does not count"},
		{"[conductor]\nautomated_clean = false", "OS_DEFAULT__AUTOMATED_CLEAN=true", "automated_clean", "false", "does not count"},
		{"[conductor]\nnode_history = false|[DEFAULT]\nnode_history = true", "", "node_history", "false", "does not count"},
		{"[conductor]\nauth_strategy = keystone", "", "auth_strategy", "keystone", "applies here"},
		{"[DEFAULT]\ndeploy_kernel = http://a/k", "", "deploy_kernel", "http://a/k", "applies here"},
		{"[DEFAULT]\nboot_listen = :1", "", "boot_listen", ":1", ""},
		{"[conductor]\nboot_listen = :1", "OS_DEFAULT__BOOT_LISTEN=:2", "boot_listen", ":2", ""},

		{"[conductor]\nsync_power_state_interval = -1", "", "sync_power_state_interval", "0s", ""},
		{"[conductor]\nheartbeat_interval = 0", "", "heartbeat_interval", "10s", ""},
		{"[deploy]\nerase_devices_priority = 0|[deploy]\nerase_devices_priority =", "", "deploy.erase_devices_priority", "10", ""},
		{"[DEFAULT]\nhost = a\nhost = b", "", "name", "b", ""},
		{"[DEFAULT]\ndefault_inspect_interface = inspector", "", "default_inspect_interface", "agent", "do not carry over"},
		{"[DEFAULT]\n" + inspect + " = inspector,fake", "", inspect, "fake,agent", "taken as agent"},
		{"[DEFAULT]\nnotification_topics = a", "", "oslo_messaging_notifications.topics", "a", ""},
		{"[service_catalog]\nendpoint_override = http://a:${api.port}", "", "agent_api_url", "http://a:6385", ""},

		{keystone + "[keystone_authtoken]\ninsecure = True", "", "keystone_authtoken.insecure", "true", ""},
		{keystone + "[oslo_policy]\nenforce_new_defaults = false", "", "oslo_policy.enforce_new_defaults", "false", ""},
		{"[api]\nunix_socket = /s", "", "api.unix_socket", "/s", ""},
		{"[service_catalog]\nauth_url = http://k", "", "service_catalog.auth_url", "http://k", ""},
		{"[oslo_messaging_notifications]\ndriver = messagingv2\ndriver = noop", "", driver, "messagingv2,noop", ""},
		{"", "OS_OSLO_MESSAGING_NOTIFICATIONS__DRIVER=messaging", driver, "messaging", ""},
		{"[DEFAULT]\ntransport_url = rabbit://a", "", "transport_url", "rabbit://a", ""},
		{"[DEFAULT]\ntransport_url = rabbit://a|" + driver + ": messaging", "", "transport_url", "rabbit://a", ""},
	} {
		env, files := []string{row.env}, several(strings.Split(row.files, "|")...)
		c, err := Load(nil, env, files...)
		require.NoError(t, err, row.files)
		assert.Equal(t, row.want, c.String(row.key), row.files)
		assert.Contains(t, strings.Join(c.Losses(), "\n"), row.warns, row.files)
		assert.Equal(t, row.warns == "", len(c.Losses()) == 0, "%s: %v", row.files, c.Losses())
	}
}

func TestAPolicyFileWhoseNameIsUnclearFailsTheCheck(t *testing.T) {
	assert.Len(t, loadSeveral(t, "[oslo_policy]\npolicy_file = $state_path/policy.yaml").Unenforced(), 1)
}

func TestOnlyABrokerInUseIsPassedOnToNewMembers(t *testing.T) {
	const file = "[DEFAULT]\ntransport_url = rabbit://a\n[oslo_messaging_notifications]\ndriver = "
	assert.NotContains(t, loadSeveral(t, file+"noop").AllGiven(), "transport_url")
	assert.Contains(t, loadSeveral(t, file+"messagingv2").AllGiven(), "transport_url")
	assert.NotContains(t, loadSeveral(t, "[service_catalog]\npassword = p").AllGiven(), "service_catalog.password")
}
