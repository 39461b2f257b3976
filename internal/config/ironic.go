// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import "slices"

// counterpart is an option of Ironic's that sets a key of another name here.
type counterpart struct {
	from   string // Ironic's keys, separated by spaces; the first one that is set counts
	with   string // further keys of Ironic's that go into the value
	to     string // Ferrite's key, which wins if it is set itself
	unless string // further keys of Ferrite's that win
	inYAML bool   // YAML files may have these names too
	empty  bool   // an empty value is a value; otherwise it is the same as none
	// take converts the value; nil = it stays as it is. An error of type unused is a note, not a failure.
	take   func(c *Config, text string) (string, error)
	remark string // for docs/reference/config.md
}

// counterparts are applied in order: a row may depend on the settings of earlier ones. A row whose two keys are equal is a setting
// here too, which gives way to a more general one of Ferrite's if it comes from Ironic's file.
var counterparts = slices.Concat([]counterpart{
	{from: "host", to: "name", inYAML: true, take: hostName, remark: "`[fd00::1]` becomes `fd00--1`"},
	{from: "debug", to: "log_level", inYAML: true, empty: true, take: choice("debug", "info"), remark: "debug or info"},
	{from: "use_json", to: "log_format", take: choice("json", "auto")},
	{from: "http_basic_auth_user_file", to: "htpasswd_file", inYAML: true},
	{from: "keystone_authtoken.auth_uri", to: "keystone_authtoken.www_authenticate_uri"},
	{from: "api.public_endpoint", to: "public_endpoint", inYAML: true},
	{from: "api.cert_file ssl.cert_file", to: "api_tls_cert", unless: "api_tls_key api_tls_auto", take: ifSSL, remark: "with `api.enable_ssl_api`"},
	{from: "api.key_file ssl.key_file", to: "api_tls_key", unless: "api_tls_cert api_tls_auto", take: ifSSL, remark: "the same"},
	{
		from: "api.host_ip api.port", with: "api.port", to: "api_listen", take: apiAddress,
		remark: "not with `api.unix_socket`. With `noauth`, an address other than loopback needs `insecure`",
	},
	{
		from: "service_catalog.endpoint_override", to: "agent_api_url", unless: "public_endpoint", take: agentURL,
		remark: "not if `api_listen` is set to another port beyond loopback",
	},
	{from: "deploy.external_callback_url", to: "deploy.external_callback_url", unless: "agent_api_url"},
	{from: "pxe.kernel_append_params pxe.pxe_append_params", to: "kernel_append_params", empty: true},
	{from: "redfish.kernel_append_params", to: "redfish.kernel_append_params", unless: "kernel_append_params"},
	{from: "file_url_allowed_paths", to: "boot_folders", take: servedFolders, remark: "not if one holds the system's files, or Ferrite's data or keys"},
	{
		from: "deploy.http_url", to: "boot_listen", unless: "boot_folders boot_url", take: bootAddress,
		remark: "only if the deploy kernel is a `file://` URL, which no other server could deliver",
	},
	{from: "deploy.http_url", to: "boot_url", take: bootURL, remark: "only if `boot_listen` has its port; otherwise it names another web server"},
	{from: "agent.image_download_source", to: "image_download_source", take: downloadSource, remark: "`local` needs `boot_listen`"},
	{from: "pxe.image_cache_size", to: "image_cache_size_mb", take: cacheSize, remark: "only above the default, because here it also limits one image"},
	{from: "send_sensor_data", to: "sensor_data.send_sensor_data"},
	{from: "send_sensor_data_interval", to: "sensor_data.interval"},
	{from: "send_sensor_data_workers", to: "sensor_data.workers"},
	{from: "send_sensor_data_wait_timeout", to: "sensor_data.wait_timeout"},
	{from: "send_sensor_data_types", to: "sensor_data.data_types"},
	{from: "send_sensor_data_for_undeployed_nodes", to: "sensor_data.enable_for_undeployed_nodes"},
	{from: "neutron.cleaning_network_uuid", to: "neutron.cleaning_network", inYAML: true},
	{from: "neutron.provisioning_network_uuid", to: "neutron.provisioning_network", inYAML: true},
	{from: "neutron.request_timeout", to: "neutron.timeout"},
}, accountNames())

// accountNames are the older names of an account's settings.
func accountNames() (all []counterpart) {
	for _, section := range Services {
		for _, pair := range [][2]string{{"user_name", "username"}, {"tenant_name", "project_name"}, {"tenant_id", "project_id"}} {
			all = append(all, counterpart{from: section + "." + pair[0], to: section + "." + pair[1], inYAML: true})
		}
	}
	return all
}

// accountKeys are the keys that auth_section moves to another section.
const accountKeys = "auth_type auth_url username user_id password user_domain_name user_domain_id project_name project_id project_domain_name " +
	"project_domain_id default_domain_name default_domain_id system_scope application_credential_id application_credential_name application_credential_secret"
