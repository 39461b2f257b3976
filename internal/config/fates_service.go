// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

// serviceSections is the part of the table of Ironic's options that is about other services.
func serviceSections() []ironicSection {
	return []ironicSection{
		{"audit", []ironicOption{
			lost(onOff, "enabled").preset("false").
				loss(isTrue, "no CADF events are sent. The log has a line for each change, with its user"),
			moot(oneText, "audit_map_file ignore_req_list"),
		}},
		{"cinder", []ironicOption{
			moot(number, "action_retries action_retry_interval retries"),
		}},
		{"errors", []ironicOption{
			moot(onOff, "fatal_exception_format_errors"),
		}},
		{"glance", []ironicOption{
			moot(commas, "allowed_direct_url_schemes"),
			moot(number, "num_retries swift_store_multiple_containers_seed swift_temp_url_duration "+
				"swift_temp_url_expected_download_start_delay"),
			moot(oneText, "swift_account swift_account_prefix swift_api_version swift_container swift_endpoint_url "+
				"swift_temp_url_key"),
			moot(onOff, "swift_temp_url_cache_enabled"),
		}},
		{"inspector ironic_networking_json_rpc json_rpc swift", []ironicOption{
			moot(oneText, "application_credential_id application_credential_name application_credential_secret "+
				"auth_plugin auth_section auth_type auth_url cafile certfile default_domain_id "+
				"default_domain_name domain_id domain_name endpoint_override interface keyfile max_version "+
				"min_version password project_domain_id project_domain_name project_id project_name region_name "+
				"service_name service_type system_scope tenant_id tenant_name trust_id user_domain_id "+
				"user_domain_name user_id user_name username version"),
			moot(onOff, "collect_timing insecure split_loggers"),
			moot(number, "connect_retries status_code_retries timeout"),
			moot(fraction, "connect_retry_delay status_code_retry_delay"),
			moot(commas, "valid_interfaces"),
		}},
		{"ironic_lib", []ironicOption{
			moot(onOff, "fatal_exception_format_errors"),
			moot(oneText, "root_helper"),
		}},
		{"ironic_networking", []ironicOption{
			lost(commas, "allowed_vlans").restriction(isSet, "Ferrite configures switches only through Neutron"),
			lost(commas, "enabled_switch_drivers").loss(changed, "Ferrite configures switches only through Neutron"),
			moot(oneText, "cleaning_network driver_config_dir idle_network inspection_network provisioning_network "+
				"rescuing_network rpc_transport servicing_network switch_config_file"),
		}},
		{"ironic_networking_json_rpc json_rpc", []ironicOption{
			moot(commas, "allowed_roles"),
			moot(oneText, "auth_strategy cert_file host_ip http_basic_auth_user_file key_file tls_ciphers "+
				"tls_minimum_version unix_socket unix_socket_mode"),
			moot(onOff, "client_use_ssl debug_log_request_id_only use_ssl"),
			moot(number, "port"),
		}},
		{"json_rpc", []ironicOption{
			moot(oneText, "http_basic_password http_basic_username"),
		}},
		{"mdns", []ironicOption{
			moot(commas, "interfaces"),
			moot(number, "lookup_attempts registration_attempts"),
			moot(pairs, "params"),
		}},
		{"metrics", []ironicOption{
			lost(oneText, "agent_backend backend").preset("noop").
				loss(is("statsd"), "nothing is sent to statsd. The conductors' metrics are at /metrics"),
			moot(oneText, "agent_global_prefix global_prefix"),
			moot(onOff, "agent_prepend_host agent_prepend_host_reverse agent_prepend_uuid prepend_host "+
				"prepend_host_reverse"),
		}},
		{"metrics_statsd", []ironicOption{
			moot(oneText, "agent_statsd_host statsd_host"),
			moot(number, "agent_statsd_port statsd_port"),
		}},
		{"neutron", []ironicOption{
			honored(onOff, "add_all_ports allow_disabling_power_off").preset("false"),
			honored(oneText, "cleaning_network").formerly("cleaning_network_uuid"),
			honored(commas, "cleaning_network_security_groups inspection_network_security_groups "+
				"provisioning_network_security_groups rescuing_network_security_groups "+
				"servicing_network_security_groups"),
			honored(number, "dhcpv6_stateful_address_count").preset("4"),
			honored(onOff, "fail_on_port_binding_failure").preset("true"),
			honored(oneText, "inspection_network rescuing_network servicing_network"),
			honored(number, "port_setup_delay").preset("0"),
			honored(oneText, "provisioning_network").formerly("provisioning_network_uuid"),
			honored(number, "request_timeout").preset("45"),
			moot(number, "retries"),
		}},
		{"nova", []ironicOption{
			honored(onOff, "send_power_notifications").preset("true"),
		}},
		{"swift", []ironicOption{
			moot(number, "swift_max_retries"),
		}},
		accountSection("nova"),
		accountSection("glance"),
		accountSection("neutron"),
		accountSection("cinder"),
		accountSection("service_catalog"),
	}
}

// accountSection has the options that keystoneauth gives to the section of a service.
func accountSection(name string) ironicSection {
	idle := func(c *Config) bool { return !c.calls(name) }

	return ironicSection{name, []ironicOption{
		honored(oneText, "application_credential_id application_credential_name application_credential_secret "+
			"auth_section auth_url cafile default_domain_id default_domain_name endpoint_override password "+
			"project_domain_id region_name system_scope user_domain_id user_id"),
		honored(oneText, "auth_type").ifUnset(nil, "it is password").formerly("auth_plugin"),
		honored(onOff, "insecure").preset("false"),
		honored(oneText, "project_domain_name user_domain_name").ifUnset(nil, "it is the domain Default"),
		honored(oneText, "project_id").formerly("tenant_id"),
		honored(oneText, "project_name").formerly("tenant_name"),
		honored(number, "timeout").ifUnset(nil, "each call has a time limit"),
		honored(oneText, "username").formerly("user_name"),
		honored(commas, "valid_interfaces").preset("internal,public"),
		lost(oneText, "certfile keyfile").loss(changed, "no client certificate is shown to the service").unless(idle),
		lost(oneText, "domain_id domain_name trust_id").
			loss(changed, "the token is scoped to a project or to the system").unless(idle),
		lost(oneText, "interface").
			loss(isNot("internal"), "valid_interfaces chooses among the addresses in the catalog").unless(idle),
		lost(oneText, "service_name service_type").
			loss(isUnusualService, "the service is found by its usual type. For another one, set endpoint_override").
			unless(idle),
		moot(onOff, "collect_timing split_loggers"),
		moot(number, "connect_retries status_code_retries"),
		moot(fraction, "connect_retry_delay status_code_retry_delay"),
		moot(oneText, "max_version min_version version"),
	}}
}
