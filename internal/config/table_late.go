// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import "slices"

// lateOptions are the options of Ironic's that early releases ignored in its files. Sites have run with bad or misplaced lines for
// them, so a bad line is only noted, and a misplaced one does not count.
var lateOptions = []Option{
	{Key: "keystone_authtoken.insecure", Kind: Bool, Default: "false", Help: "do not check Keystone's certificate; keystone_authtoken.cafile is safer"},

	{Key: "deploy.ramdisk_image_download_source", Kind: Enum, Default: "http", Allowed: []string{"http", "local", "swift"}, Help: "where BMCs get a ready-made ISO image: http = from its URL, local = from the conductors' cache, if boot_listen is set; swift is treated as http"},

	{Key: "api.unix_socket", Kind: String, Help: "Unix socket at which the API is served to a proxy on the same host; no port is opened then, unless api_listen is set too (default: none)"},
	{Key: "api.unix_socket_mode", Kind: String, Help: "its permissions in octal, like 0660 (default: by the umask)"},

	{Key: "oslo_policy.policy_file", Kind: String, Default: "policy.yaml", Reload: NextRequest, Help: "file of rules that replace those of the built-in policy; a relative name is looked for beside Ironic's files"},
	{Key: "oslo_policy.policy_dirs", Kind: List, Default: "policy.d", Reload: NextRequest, Help: "folders with further files of rules, which are read after it"},
	{Key: "oslo_policy.enforce_new_defaults", Kind: Bool, Default: "true", Reload: NextRequest, Help: "if false, Ironic's deprecated rules grant access too"},
	{Key: "oslo_policy.enforce_scope", Kind: Bool, Default: "true", Reload: NextRequest, Help: "refuse a token whose scope a rule is not meant for"},

	{Key: "oslo_messaging_notifications.driver", Kind: List, Help: "messagingv2 or messaging also sends notifications and sensor data to RabbitMQ (default: only to NATS)"},
	{Key: "oslo_messaging_notifications.transport_url", Kind: String, Help: "RabbitMQ for them, like rabbit://user:password@a:5672,user:password@b:5672/vhost (default: transport_url)"},
	{Key: "transport_url", Kind: String, Help: "the same, if that is not set; use the file or the environment, since other users can see flags"},
	{Key: "control_exchange", Kind: String, Default: "ironic", Help: "exchange to which they are published"},
	{Key: "oslo_messaging_rabbit.amqp_durable_queues", Kind: Bool, Default: "false", Help: "a missing exchange or queue is created as durable"},
	{Key: "oslo_messaging_rabbit.amqp_auto_delete", Kind: Bool, Default: "false", Help: "a missing exchange or queue is created as auto-deleted"},
	{Key: "oslo_messaging_rabbit.rabbit_ha_queues", Kind: Bool, Default: "false", Help: "a missing queue is created with x-ha-policy"},
	{Key: "oslo_messaging_rabbit.rabbit_quorum_queue", Kind: Bool, Default: "false", Help: "a missing queue is created as a quorum queue"},
	{Key: "oslo_messaging_rabbit.rabbit_quorum_delivery_limit", Kind: Int, Default: "0", Min: "0", Zero: "none", Help: "its x-delivery-limit"},
	{Key: "oslo_messaging_rabbit.rabbit_quorum_max_memory_length", Kind: Int, Default: "0", Min: "0", Zero: "none", Help: "its x-max-in-memory-length"},
	{Key: "oslo_messaging_rabbit.rabbit_quorum_max_memory_bytes", Kind: Int, Default: "0", Min: "0", Zero: "none", Help: "its x-max-in-memory-bytes"},
	{Key: "oslo_messaging_rabbit.ssl", Kind: Bool, Default: "false", Help: "connect to RabbitMQ with TLS"},
	{Key: "oslo_messaging_rabbit.ssl_ca_file", Kind: String, Help: "certificates of RabbitMQ's CA (PEM; default: the system's)"},
	{Key: "oslo_messaging_rabbit.ssl_enforce_hostname_verification", Kind: Bool, Default: "false", Help: "with ssl_ca_file: RabbitMQ's certificate must also name its host"},
	{Key: "oslo_messaging_rabbit.ssl_cert_file", Kind: String, Help: "client certificate for RabbitMQ (PEM)"},
	{Key: "oslo_messaging_rabbit.ssl_key_file", Kind: String, Help: "its key (PEM)"},
}

// catalog is the section of the account with which a conductor looks up the API's address for agents.
const catalog = "service_catalog"

// catalogOptions returns the settings of that account. Its endpoint_override is agent_api_url here.
func catalogOptions() []Option {
	all := slices.DeleteFunc(serviceOptions(catalog, "Ferrite", ""), func(o Option) bool {
		return o.Key == catalog+".endpoint_override"
	})

	help := map[string]string{
		catalog + ".auth_type": "how to sign in for the catalog",
		catalog + ".auth_url":  "Keystone (API v3) whose catalog has the API's URL for agents, unless agent_api_url is set",
		catalog + ".cafile":    "certificates of Keystone's CA (PEM; default: the system's)",
		catalog + ".insecure":  "do not check its certificate",
		catalog + ".timeout":   "how long Keystone may take to answer",
	}
	for i, o := range all {
		if help[o.Key] != "" {
			all[i].Help = help[o.Key]
		}
	}
	return all
}

func init() {
	for _, o := range slices.Concat(lateOptions, catalogOptions()) {
		o.Late = true
		o.Lenient = true
		Options = append(Options, o)
	}
}
