// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

// coreSections is the part of the table of Ironic's options that is about the conductor and the API.
func coreSections() []ironicSection {
	return []ironicSection{
		{"DEFAULT", []ironicOption{
			honored(onOff, "allow_image_access_via_auth_token debug rbac_service_role_elevated_access use_json").
				preset("false"),
			honored(oneText, "auth_strategy").preset("keystone").
				ifUnset(equals("auth_strategy", "noauth"), "nobody has to sign in").grave(),
			honored(commas, "autodetect_deploy_interfaces").preset("ramdisk,bootc,direct"),
			honored(oneText, "control_exchange").preset("ironic"),
			honored(oneText, "default_bios_interface default_boot_interface default_firmware_interface "+
				"default_management_interface default_power_interface default_raid_interface "+
				"default_rescue_interface default_resource_class default_vendor_interface notification_level"),
			honored(oneText, "default_console_interface").
				ifUnset(passesConsoleBy, "new nodes get no-console instead of a console that is enabled"),
			honored(oneText, "default_deploy_interface").
				ifUnset(both(enables("deploy", "autodetect"), enables("deploy", "direct")),
					"new nodes get direct instead of autodetect"),
			honored(oneText, "default_inspect_interface").
				ifUnset(passesAgentBy, "new IPMI nodes get no-inspect instead of agent"),
			honored(oneText, "default_network_interface").
				ifUnset(takesNoopForFlat, "new nodes get noop instead of flat while [neutron] is not set"),
			honored(oneText, "default_storage_interface").preset("noop").
				ifUnset(nil, "it is the first one of each hardware type"),
			honored(commas, "enabled_bios_interfaces").preset("no-bios,redfish").ifUnset(nil, moreEnabled),
			honored(commas, "enabled_boot_interfaces").preset("ipxe,pxe,redfish-virtual-media").
				ifUnset(nil, moreEnabled),
			honored(commas, "enabled_console_interfaces").preset("no-console").ifUnset(nil, moreEnabled),
			honored(commas, "enabled_deploy_interfaces").preset("autodetect,direct,ramdisk,bootc").
				ifUnset(always, "bootc is not enabled, and fake is"),
			honored(commas, "enabled_firmware_interfaces").preset("no-firmware").
				ifUnset(lists("enabled_hardware_types", "redfish", "idrac"),
					"redfish is enabled, and new Redfish nodes get it"),
			honored(commas, "enabled_hardware_types").preset("ipmi,redfish").
				ifUnset(always, "fake-hardware is enabled too"),
			honored(commas, "enabled_inspect_interfaces").preset("no-inspect,redfish").ifUnset(nil, moreEnabled),
			honored(commas, "enabled_management_interfaces enabled_power_interfaces"),
			honored(commas, "enabled_network_interfaces").preset("flat,noop").
				ifUnset(nil, "the same ones are enabled, in another order"),
			honored(commas, "enabled_raid_interfaces").preset("agent,no-raid,redfish").ifUnset(nil, moreEnabled),
			honored(commas, "enabled_rescue_interfaces").preset("no-rescue").ifUnset(nil, moreEnabled),
			honored(commas, "enabled_storage_interfaces").preset("cinder,noop").ifUnset(nil, moreEnabled),
			honored(commas, "enabled_vendor_interfaces").preset("ipmitool,redfish,no-vendor").ifUnset(nil, moreEnabled),
			honored(oneText, "grub_config_path").preset("EFI/BOOT/grub.cfg"),
			honored(oneText, "host").ifUnset(nil, "it is the name that the kernel has"),
			honored(oneText, "http_basic_auth_user_file").preset("/etc/ironic/htpasswd").
				ifUnset(nil, "http_basic does not start without a file"),
			honored(onOff, "ignore_project_check_for_admin_tasks").preset("true"),
			honored(oneText, "rbac_service_project_name").preset("service"),
			honored(oneText, "transport_url").preset("rabbit://").ifUnset(nil, "there is no broker"),
			honored(commas, "versioned_notifications_topics").preset("ironic_versioned_notifications"),
			honored(oneText, "webserver_verify_ca").preset("True"),
			lost(commas, "config_dir").loss(isSet, "only --config names further files and folders"),
			lost(oneText, "config_file").loss(isSet, "only --config names further files and folders"),
			lost(commas, "config_source").
				restriction(changed, "settings come only from files and variables, so those of that source are missing"),
			lost(oneText, "default_conductor_group").
				loss(isSet, "a new node is in no conductor group unless its request names one"),
			lost(oneText, "default_portgroup_mode").preset("active-backup").
				loss(isNot("active-backup"), "a new port group has the mode active-backup unless its request names another"),
			lost(onOff, "force_raw_images").preset("true").
				loss(isFalse, "an image from the conductors' cache is converted to raw").unless(not(cachesImages)),
			lost(oneText, "grub_config_template").preset("$pybasedir/common/grub_conf.template").loss(changed, ownScripts),
			lost(oneText, "isolinux_config_template").preset("$pybasedir/common/isolinux_config.template").
				loss(changed, ownScripts),
			lost(oneText, "pin_release_version").loss(changed, "clients are offered every version of the API"),
			lost(number, "webserver_connection_timeout").preset("60").
				loss(above(60), "downloads have Ferrite's own time limits"),
			honored(oneText, "webserver_tls_ciphers"),
			honored(oneText, "webserver_tls_minimum_version").preset("1.3").
				ifUnset(nil, "image servers may use TLS 1.2 too"),
			moot(oneText, "api_paste_config backdoor_port backdoor_socket bindir db_backend hash_ring_algorithm "+
				"instance_format instance_uuid_format ldlinux_c32 lock_path log_config log_config_append "+
				"log_date_format log_rotate_interval_type log_rotation_type logging_context_format_string "+
				"logging_debug_format_suffix logging_default_format_string logging_exception_prefix "+
				"logging_user_identity_format my_ip my_ipv6 pybasedir rate_limit_except_level rootwrap_config "+
				"rpc_transport sql_connection state_path syslog_log_facility tempdir wsgi_log_format"),
			moot(number, "client_socket_timeout conn_pool_min_size conn_pool_ttl drain_shutdown_timeout "+
				"executor_thread_pool_size hash_partition_exponent hash_ring_reset_interval "+
				"image_download_concurrency log_in_db_max_size log_rotate_interval max_header_line "+
				"max_logfile_count max_logfile_size_mb max_request_body_size minimum_memory_wait_retries "+
				"minimum_memory_wait_time minimum_required_memory osapi_max_request_body_size "+
				"rabbit_retry_backoff rate_limit_burst rate_limit_interval rpc_conn_pool_size "+
				"rpc_response_timeout rpc_thread_pool_size sql_connection_debug sql_max_overflow "+
				"sql_max_retries sql_retry_interval tcp_keepidle wsgi_default_pool_size"),
			moot(onOff, "dbapi_use_tpool debug_tracebacks_in_api disable_process_locking fatal_deprecations "+
				"fatal_exception_format_errors log_options minimum_memory_warning_only parallel_image_downloads "+
				"pecan_debug publish_errors rpc_ping_enabled run_external_periodic_tasks sql_connection_trace "+
				"sqlite_synchronous use_eventlog use_journal use_rpc_for_database use_stderr use_syslog "+
				"watch_log_file wsgi_keep_alive wsgi_server_debug"),
			moot(commas, "default_log_levels"),
			moot(oneText, "esp_image").instead("set bootloader to its URL"),
			moot(oneText, "isolinux_bin").instead("ISOLINUX comes from boot_folders, or from Debian's package"),
			moot(fraction, "kombu_reconnect_delay raw_image_growth_factor"),
			moot(oneText, "log_dir log_file logdir logfile").instead("the log goes to standard error"),
		}},
		{"api", []ironicOption{
			honored(oneText, "cert_file key_file public_endpoint unix_socket unix_socket_mode"),
			honored(commas, "disallow_clean_steps disallow_deploy_steps disallow_service_steps").
				preset("vendor.send_raw").
				ifUnset(both(lists("enabled_hardware_types", "ipmi"), enables("vendor", "ipmitool")),
					"no step is forbidden, and raw IPMI commands are sent only as a vendor method").grave(),
			honored(onOff, "enable_ramdisk_endpoints project_admin_can_manage_own_nodes").preset("true"),
			honored(onOff, "enable_ssl_api").preset("false").demand(isTrue, useTLS).unless((*Config).HTTPS),
			honored(oneText, "host_ip").preset("0.0.0.0").ifUnset(staysOnLoopback, "the API listens only on loopback"),
			honored(number, "max_limit").preset("1000"),
			honored(number, "port").preset("6385"),
			lost(commas, "disallowed_enrollment_boot_modes").restriction(isSet, "both boot modes are allowed"),
			lost(number, "max_json_body_depth").preset("25").restriction(below(25), "a body may have 25 levels"),
			lost(number, "max_json_body_size").preset("1024").restriction(below(1<<10), "a body may have 1 MB"),
			lost(number, "max_json_body_size_inspection").preset("16384").
				restriction(below(1<<10), "a body may have 1 MB"),
			lost(number, "max_json_body_size_provision").preset("65536").
				restriction(below(1<<10), "a body may have 1 MB"),
			lost(commas, "middleware").restriction(isSet, "no middleware is loaded: put a proxy in front of the API"),
			lost(oneText, "network_data_schema").preset("$pybasedir/api/controllers/v1/network-data-schema.json").
				restriction(changed, "network_data is not checked against a site's schema"),
			lost(number, "ramdisk_heartbeat_timeout").preset("300").loss(changed, "agents are always told 300 s"),
			lost(onOff, "restrict_lookup").preset("true").
				loss(isFalse, "an agent finds its node only while that node expects one"),
			honored(oneText, "tls_ciphers"),
			honored(oneText, "tls_minimum_version").preset("1.3").
				ifUnset((*Config).HTTPS, "the API accepts TLS 1.2 too"),
			moot(number, "api_workers"),
			moot(oneText, "response_validation"),
		}},
		{"conductor", []ironicOption{
			honored(onOff, "allow_deleting_available_nodes allow_provisioning_in_maintenance automated_clean "+
				"automated_cleaning_runbook_validate_traits enable_health_monitoring "+
				"force_power_state_during_sync node_history").preset("true"),
			honored(oneText, "automated_cleaning_runbook bootloader conductor_group deploy_kernel deploy_ramdisk "+
				"rescue_kernel rescue_ramdisk"),
			honored(pairs, "automated_cleaning_runbook_by_resource_class bootloader_by_arch deploy_kernel_by_arch "+
				"deploy_ramdisk_by_arch rescue_kernel_by_arch rescue_ramdisk_by_arch"),
			honored(onOff, "automated_cleaning_runbook_from_node disable_configdrive_check poweroff_in_cleanfail "+
				"poweroff_in_servicefail").preset("false"),
			honored(oneText, "automated_cleaning_step_source").preset("autogenerated"),
			honored(onOff, "automatic_lessee").preset("true").
				ifUnset(both(usesKeystone, leftOut("automatic_lessee_source")),
					"a deployment makes no project the lessee, so tenants do not see their nodes").grave(),
			honored(oneText, "automatic_lessee_source").preset("instance"),
			honored(number, "clean_callback_timeout deploy_callback_timeout inspect_wait_timeout rescue_callback_timeout "+
				"service_callback_timeout").preset("1800"),
			honored(pairLines, "clean_step_priority_override"),
			honored(commas, "file_url_allowed_paths").preset("/var/lib/ironic").
				restriction(isAnything, "files below boot_folders are allowed, and it lists others").unless(foldersAllowed).
				ifUnset(both(willServeBootFiles, leftOut("boot_folders")), "file:// URLs work only below boot_folders"),
			honored(number, "graceful_shutdown_timeout").preset("60").formerly("DEFAULT.graceful_shutdown_timeout"),
			honored(number, "max_concurrent_clean").preset("50").
				ifUnset(always, "any number of machines may be cleaned at once, and max_teardowns_per_hour limits the teardowns").grave(),
			honored(number, "max_concurrent_deploy").preset("250").
				ifUnset(always, "any number of machines may be deployed at once").grave(),
			honored(number, "node_history_cleanup_batch_count").preset("1000"),
			honored(number, "node_history_cleanup_interval").preset("86400"),
			honored(number, "node_history_max_entries power_failure_recovery_interval").preset("300"),
			honored(number, "node_locked_retry_attempts power_state_sync_max_retries").preset("3"),
			honored(number, "node_locked_retry_interval").preset("1"),
			honored(commas, "permitted_image_formats").preset("raw,gpt,qcow2,iso"),
			honored(number, "power_state_change_timeout").preset("60"),
			honored(number, "soft_power_off_timeout").preset("600"),
			honored(number, "sync_power_state_interval").preset("120").ifUnset(always, "each BMC is read every 45 s").
				offBelowZero(),
			honored(oneText, "trait_based_networking_config_file").preset("/etc/ironic/trait_based_networking.yaml").
				ifUnset(enablesTraits, "traits choose no ports until the file is named"),
			lost(number, "check_provision_state_interval").preset("60").
				loss(is("0"), "the timeouts of callbacks still apply. Set them to 0 instead"),
			lost(onOff, "conductor_always_validates_images").preset("false").
				restriction(isTrue, "set image_download_source to local").
				unless(equals("image_download_source", "local")),
			lost(onOff, "disable_deep_image_inspection").preset("false").
				loss(isTrue,
					"conductors and agents examine images, and refuse unsafe ones and formats outside "+
						"permitted_image_formats"),
			lost(onOff, "disable_file_checksum").preset("false").
				loss(isTrue, "an image with a wrong checksum fails its deployment"),
			lost(onOff, "disable_metadata_mtu_check").preset("false").
				loss(isFalse, "network data that only lacks an MTU is not replaced"),
			lost(onOff, "disable_support_for_checksum_files").preset("false").
				demand(isTrue, "a checksum may be the URL of a file"),
			lost(onOff, "disable_zstandard_decompression").preset("false").
				restriction(isTrue, "set image_unpack_max_mb to 0").
				unless(equals("image_unpack_max_mb", "0")),
			lost(commas, "disallowed_deployment_boot_modes").restriction(isSet, "both boot modes are allowed"),
			lost(onOff, "enable_mdns").preset("false").
				loss(isTrue, "agents cannot find the API by multicast DNS, so a ready-made ramdisk must name it"),
			lost(onOff, "enable_trait_based_networking").preset("false").
				loss(isFalse, "traits choose ports as long as trait_based_networking_config_file is set").
				unless(leftOut("trait_based_networking_config_file")),
			lost(onOff, "error_on_ramdisk_config_inconsistency").preset("false").
				restriction(isTrue, "a node's kernel may be booted with the ramdisk of the settings"),
			lost(onOff, "max_concurrent_per_conductor_group").preset("false").
				loss(isTrue, "max_concurrent_deploy and max_concurrent_clean count for the whole cluster"),
			lost(number, "max_conductor_wait_step_seconds").preset("30").
				restriction(below(30), "a wait step may take 30 seconds"),
			lost(number, "node_history_minimum_days").preset("0").
				loss(changed, "only node_history_max_entries decides which entries are kept"),
			lost(onOff, "permit_child_node_step_async_result").preset("false").
				loss(isTrue, "a BMC's BIOS, RAID and firmware jobs cannot run as steps on child nodes"),
			lost(onOff, "require_rescue_password_hashed").preset("true").
				loss(isFalse, "a ramdisk that takes no hashed password cannot rescue a machine"),
			lost(oneText, "rescue_password_hash_algorithm").preset("sha256").
				loss(changed, "rescue passwords are hashed with SHA-256"),
			lost(onOff, "trait_based_networking_enable_default_trait").preset("true").
				loss(isFalse, "the default trait applies if the file defines it"),
			lost(onOff, "trait_based_networking_raise_when_no_match").preset("true").
				loss(isFalse, "a VIF for which no action matches is refused"),
			lost(pairLines, "verify_step_priority_override").
				loss(enablesAStep,
					`"manage" runs no further steps, so an iDRAC keeps its old jobs. Run such steps with "ferrite node clean"`).
				restriction(disablesAStep, "verify steps cannot be disabled").grave(),
			moot(number, "cache_clean_up_interval check_allocations_interval check_rescue_state_interval "+
				"conductor_cleanup_batch_size conductor_cleanup_interval conductor_cleanup_timeout "+
				"configdrive_swift_temp_url_duration heartbeat_interval heartbeat_timeout periodic_max_workers "+
				"reserved_workers_pool_percentage sync_power_state_workers workers_pool_size"),
			moot(onOff, "clear_image_cache_on_deploy_failure disable_kernel_parameter_parsing log_step_flows_to_syslog "+
				"record_step_flows_in_history"),
			moot(oneText, "configdrive_swift_container"),
			moot(number, "sync_local_state_interval").offBelowZero(),
		}},
	}
}
