// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"fmt"
	"slices"
	"strings"
)

// difference is an option that behaves differently here if Ironic's file leaves it out. A test compares the table with Ironic's defaults.
type difference struct {
	keys    string             // Ironic's, separated by spaces
	ironic  string             // their default there; "" = none
	noticed func(*Config) bool // whether a site with these settings would see it; nil = none would
	here    string             // what holds here
}

func always(*Config) bool { return true }

func equals(key, text string) func(*Config) bool {
	return func(c *Config) bool { return c.String(key) == text }
}

func leftOut(key string) func(*Config) bool { return func(c *Config) bool { return !c.Given(key) } }

// lists reports whether a list is set, and has one of the names.
func lists(key string, names ...string) func(*Config) bool {
	return func(c *Config) bool {
		return slices.ContainsFunc(c.Strings(key), func(name string) bool { return slices.Contains(names, name) })
	}
}

// enables reports whether an interface is enabled that Ferrite enables by default.
func enables(kind, name string) func(*Config) bool {
	key := "enabled_" + kind + "_interfaces"
	return func(c *Config) bool { return len(c.Strings(key)) == 0 || slices.Contains(c.Strings(key), name) }
}

func both(a, b func(*Config) bool) func(*Config) bool {
	return func(c *Config) bool { return a(c) && b(c) }
}

func callsNeutron(c *Config) bool {
	return c.String("neutron.auth_url") != "" || c.String("neutron.endpoint_override") != ""
}

// staysOnLoopback reports whether the API has its default host, which api.port alone does not change.
func staysOnLoopback(c *Config) bool { return !c.Given("api_listen") || c.get("api_listen").translated }

// takesNoopForFlat reports whether both are enabled, and nothing serves flat.
func takesNoopForFlat(c *Config) bool {
	return !callsNeutron(c) && enables("network", "flat")(c) && enables("network", "noop")(c)
}

// inSections returns the keys of an option in the section of each service and in that of Keystone's tokens.
func inSections(name string) string {
	return strings.Join(append([]string{"keystone_authtoken", catalog}, Services...), "."+name+" ") + "." + name
}

// differences are in the order in which they are reported, the worst first.
var differences = []difference{
	{"auth_strategy", "keystone", equals("auth_strategy", "noauth"), "nobody has to sign in"},
	{"agent.require_tls", "true", always, "an agent without TLS gets its token and config drive in clear"},
	{
		"api.disallow_clean_steps api.disallow_deploy_steps api.disallow_service_steps", "vendor.send_raw",
		both(lists("enabled_hardware_types", "ipmi"), enables("vendor", "ipmitool")), "no step is forbidden, and raw IPMI commands are sent only as a vendor method",
	},
	{"max_concurrent_clean", "50", always, "any number of machines may be torn down at once"},
	{"max_concurrent_deploy", "250", always, "any number of machines may be deployed at once"},
	{
		"automatic_lessee", "true", both(equals("auth_strategy", "keystone"), leftOut("automatic_lessee_source")),
		"a deployment makes no project the lessee, so tenants do not see their nodes",
	},
	{"inspector.add_ports", "pxe", enables("inspect", "agent"), "an agent's inspection creates a port for every card, not only for the one that booted"},
	{"api.host_ip", "0.0.0.0", staysOnLoopback, "the API listens only on loopback"},
	{"sync_power_state_interval", "120", always, "each BMC is read every 45 s"},
	{"deploy.power_off_after_deploy_failure", "true", always, "a machine stays in the ramdisk after a failed deployment"},
	{"deploy.ramdisk_image_download_source", "local", lists("enabled_deploy_interfaces", "ramdisk"), "a BMC fetches a live ISO from its own URL"},
	{"api.tls_minimum_version", "1.3", (*Config).HTTPS, "the API accepts TLS 1.2 too"},
	{"agent.tls_minimum_version webserver_tls_minimum_version", "1.3", nil, "agents and image servers may use TLS 1.2 too"},
	{
		"file_url_allowed_paths", "/var/lib/ironic", both(servesBootFiles, leftOut("boot_folders")),
		"file:// URLs work only below boot_folders",
	},
	{
		"redfish.kernel_append_params", "nofb vga=normal", both(given("kernel_append_params"), enables("boot", "redfish-virtual-media")),
		"virtual media gets the same kernel parameters as network boot",
	},
	{"pxe.tftp_server", "$my_ip", both(callsNeutron, equals("dhcp.dhcp_provider", "neutron")), "DHCP options name the address of boot_url, or else of tftp_listen"},
	{
		"trait_based_networking_config_file", "/etc/ironic/trait_based_networking.yaml",
		func(c *Config) bool { return isTrue(c.ignored["enable_trait_based_networking"].text) }, "traits choose no ports until the file is named",
	},
	{"inspector.known_accelerators", "$pybasedir/drivers/modules/inspector/hooks/known_accelerators.yaml", nil, "hook accelerators does not start without a file"},
	{"console.socat_address", "$my_ip", equals("console_tcp", "true"), "a console's URL has the address that took the request"},
	{"vnc.container_executable", "docker", equals("vnc.container_provider", "container"), "podman runs the containers"},
	{"vnc.wait_for_ready_timeout", "10", nil, "a container has 120 s to start"},

	{"enabled_hardware_types", "ipmi,redfish", always, "fake-hardware is enabled too"},
	{"enabled_deploy_interfaces", "autodetect,direct,ramdisk,bootc", always, "bootc is not enabled, and fake is"},
	{"enabled_firmware_interfaces", "no-firmware", lists("enabled_hardware_types", "redfish", "idrac"), "redfish is enabled, and new Redfish nodes get it"},
	{"enabled_bios_interfaces", "no-bios,redfish", nil, moreEnabled},
	{"enabled_boot_interfaces", "ipxe,pxe,redfish-virtual-media", nil, moreEnabled},
	{"enabled_console_interfaces", "no-console", nil, moreEnabled},
	{"enabled_inspect_interfaces", "no-inspect,redfish", nil, moreEnabled},
	{"enabled_raid_interfaces", "agent,no-raid,redfish", nil, moreEnabled},
	{"enabled_rescue_interfaces", "no-rescue", nil, moreEnabled},
	{"enabled_storage_interfaces", "cinder,noop", nil, moreEnabled},
	{"enabled_vendor_interfaces", "ipmitool,redfish,no-vendor", nil, moreEnabled},
	{"enabled_network_interfaces", "flat,noop", nil, "the same ones are enabled, in another order"},
	{"default_deploy_interface", "", both(enables("deploy", "autodetect"), enables("deploy", "direct")), "new nodes get direct instead of autodetect"},
	{"default_network_interface", "", takesNoopForFlat, "new nodes get noop instead of flat while [neutron] is not set"},
	{
		"default_inspect_interface", "", both(lists("enabled_inspect_interfaces", "agent"), both(enables("inspect", "no-inspect"), lists("enabled_hardware_types", "ipmi"))),
		"new IPMI nodes get no-inspect instead of agent",
	},
	{
		"default_console_interface", "", both(lists("enabled_console_interfaces", "ipmitool-socat", "redfish-graphical"), enables("console", "no-console")),
		"new nodes get no-console instead of a console that is enabled",
	},
	{"default_storage_interface", "noop", nil, "it is the first one of each hardware type"},

	{"host", "the host's full name", nil, "it is the name that the kernel has"},
	{"http_basic_auth_user_file", "/etc/ironic/htpasswd", nil, "http_basic does not start without a file"},
	{"auto_discovery.driver", "", nil, "discovered nodes are of type ipmi"},
	{"nova.timeout glance.timeout neutron.timeout cinder.timeout service_catalog.timeout keystone_authtoken.http_connect_timeout", "", nil, "each call has a time limit"},
	{"nova.auth_type glance.auth_type neutron.auth_type cinder.auth_type service_catalog.auth_type", "", nil, "it is password"},
	{inSections("user_domain_name") + " " + inSections("project_domain_name"), "", nil, "it is the domain Default"},
}

const moreEnabled = "more interfaces are enabled"

// Differences describes the defaults that this site would notice, because they are not Ironic's.
func (c *Config) Differences() (out []string) {
	if c.passesNeutronBy() {
		out = append(out, "default_network_interface is not set, so new nodes get noop although Neutron is called, and their switch ports are never "+
			"configured. Set it, or prefer_real_interfaces")
	}
	if len(c.ironicFiles) == 0 {
		return out
	}
	for _, d := range differences {
		unset := slices.DeleteFunc(keys(d.keys), c.mentions)
		if len(unset) == 0 || d.noticed == nil || !d.noticed(c) {
			continue
		}
		there := "Ironic's default is " + d.ironic + ", but here"
		if d.ironic == "" {
			there = "unlike in Ironic,"
		}
		verb := map[bool]string{true: "is", false: "are"}[len(unset) == 1]
		out = append(out, fmt.Sprintf("%s %s not set: %s %s", strings.Join(unset, ", "), verb, there, d.here))
	}
	return out
}

// passesNeutronBy reports whether new nodes get network interface noop although Neutron is set, and nobody has chosen that.
func (c *Config) passesNeutronBy() bool {
	chosen := c.Given("default_network_interface") || c.Given("prefer_real_interfaces")
	hasChoice := enables("network", "noop")(c) && len(c.Strings("enabled_network_interfaces")) != 1
	return callsNeutron(c) && hasChoice && !chosen
}

// mentions reports whether any source sets an option of Ironic's.
func (c *Config) mentions(key string) bool {
	_, written := c.ironic[key]
	_, ours := Find(key)
	given := ours && c.Given(key)
	return written || given
}
