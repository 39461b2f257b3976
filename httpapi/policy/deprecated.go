// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

// formerName gives the rule whose override an action inherits, unless it has its own.
var formerName = byAction(map[string][]string{
	"node:get": {
		"node:get:filter_threshold", "node:get:last_error", "node:get:reservation", "node:get:driver_internal_info",
		"node:get:driver_info", "node:history:get", "node:inventory:get",
	},
	"node:update": {
		"node:update:driver_info", "node:update:properties", "node:update:chassis_uuid", "node:update:instance_uuid",
		"node:update:lessee", "node:update:owner", "node:update:driver_interfaces", "node:update:network_data",
		"node:update:conductor_group", "node:update:name", "node:update:retired",
	},
	"node:set_maintenance": {"node:set_boot_device"},
	"node:set_power_state": {"node:set_boot_mode", "node:set_secure_boot"},
	"portgroup:get":        {"portgroup:list", "portgroup:list_all"},
	"volume:get":           {"volume:list_all", "volume:list"},
	"volume:update":        {"volume:view_target_properties"},
})

// oldDefault gives what allows an action too if enforce_new_defaults is false.
var oldDefault = byAction(map[string][]string{
	"rule:is_admin": {
		"node:create", "node:update:driver_info", "node:update:properties", "node:update:chassis_uuid",
		"node:update:instance_uuid", "node:update:lessee", "node:update:owner", "node:update:driver_interfaces",
		"node:update:network_data", "node:update:conductor_group", "node:update:name", "node:update:retired", "node:update",
		"node:update_owner_provisioned", "node:delete", "node:validate", "node:set_maintenance", "node:clear_maintenance",
		"node:set_boot_device", "node:set_indicator_state", "node:inject_nmi", "node:set_power_state", "node:set_boot_mode",
		"node:set_secure_boot", "node:set_provision_state", "node:set_raid_state", "node:get_console",
		"node:set_console_state", "node:vif:list", "node:vif:attach", "node:vif:detach", "node:traits:set",
		"node:traits:delete", "port:create", "port:delete", "port:update", "portgroup:create", "portgroup:delete",
		"portgroup:update", "chassis:create", "chassis:delete", "chassis:update", "node:vendor_passthru",
		"driver:vendor_passthru", "volume:create", "volume:delete", "volume:update", "volume:view_target_properties",
		"allocation:delete", "allocation:update", "events:post", "deploy_template:create", "deploy_template:delete",
		"deploy_template:update",
	},
	"rule:baremetal:node:get": {"node:list", "node:list_all"},
	"rule:is_admin or rule:is_observer": {
		"node:get", "node:get:filter_threshold", "node:get:last_error", "node:get:reservation",
		"node:get:driver_internal_info", "node:get:driver_info", "node:get_boot_device", "node:get_indicator_state",
		"node:get_states", "node:traits:list", "node:bios:get", "node:history:get", "node:inventory:get", "port:get",
		"portgroup:get", "portgroup:list", "portgroup:list_all", "chassis:get", "driver:get", "driver:get_properties",
		"driver:get_raid_logical_disk_properties", "volume:list_all", "volume:list", "volume:get", "conductor:get",
		"allocation:get", "deploy_template:get",
	},
	"rule:baremetal:node:update":                              {"node:update_extra", "node:update_instance_info", "node:disable_cleaning"},
	"rule:baremetal:port:get":                                 {"port:list", "port:list_all"},
	"rule:baremetal:allocation:get":                           {"allocation:list"},
	"rule:baremetal:allocation:get and is_admin_project:True": {"allocation:list_all"},
	"rule:is_admin and is_admin_project:True":                 {"allocation:create"},
	"rule:baremetal:allocation:create":                        {"allocation:create_restricted"},
})

func byAction(groups map[string][]string) map[string]string {
	values := map[string]string{}
	for value, actions := range groups {
		for _, action := range actions {
			values[action] = value
		}
	}
	return values
}
