// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"regexp"
	"slices"
	"strconv"
)

// loss is an option of Ironic's that has no effect here, and without which machines or clients are treated differently. Most other
// ignored options concern only how Ironic itself runs.
type loss struct {
	keys        []string
	matters     func(value string) bool // whether a value asks for something that Ferrite does not do anyway
	unless      func(*Config) bool      // whether other settings do its job; nil = none can
	consequence string                  // what happens here, and what to do about it
}

func above(limit int) func(string) bool {
	return func(value string) bool { n, err := strconv.Atoi(value); return err == nil && n > limit }
}

func servesBootFiles(c *Config) bool { return c.String("boot_listen") != "" }

// losses come from ironic/conf. The worst are first, and that is the order in which they are reported.
var losses = []loss{
	{keys("deploy.http_url"), isSet, servesBootFiles, "machines get no boot script or CD from the conductors. To let them serve those, set boot_listen, like 0.0.0.0:6386"},
	{keys("deploy.ramdisk_image_download_source"), isNot("http"), nil, "a BMC fetches a live ISO from its own URL, and cannot boot it unless it reaches that server"},
	{keys("agent.image_download_source"), is("local"), servesBootFiles, "each machine downloads its image from the source, because conductors serve images only with boot_listen"},
	{keys("agent.manage_agent_boot"), isFalse, nil, "Ferrite boots the agent itself, and needs deploy_kernel and deploy_ramdisk"},
	{
		keys("deploy.delete_configuration_priority deploy.create_configuration_priority"), above(0), nil,
		"automated cleaning leaves RAID arrays as they are, unless clean_step_priority_override names the step",
	},
	{
		keys("verify_step_priority_override"), regexp.MustCompile(`:\s*0*[1-9]`).MatchString, nil,
		`"manage" runs no further steps, so an iDRAC keeps its old jobs. Run such steps with "ferrite node clean"`,
	},
	{keys("default_conductor_group"), isSet, nil, "a new node is in no conductor group unless its request names one"},
	{keys("default_portgroup_mode"), isNot("active-backup"), nil, "a new port group has the mode active-backup unless its request names another"},
	{
		keys("pxe.ipxe_config_template pxe.ipxe_boot_script pxe.pxe_config_template pxe.uefi_pxe_config_template pxe.pxe_config_template_by_arch " +
			"grub_config_template isolinux_config_template"), isSet, nil,
		"machines boot by Ferrite's own scripts, without your changes to the template. Put kernel parameters into kernel_append_params",
	},
	{
		keys("pxe.ipxe_fallback_script"), isSet, func(c *Config) bool { return c.Bool("auto_discovery.enabled") },
		"unknown machines start from their disks, except during an inspection. With auto_discovery.enabled they boot the agent",
	},
	{keys("pxe.ip_version"), is("6"), nil, "TFTP and proxy-DHCP work only over IPv4"},
	{keys("agent.max_command_attempts"), above(3), nil, "a command for an unreachable agent is tried for one minute, and then the agent counts as lost"},
	{keys("agent.stream_raw_images"), isFalse, nil, "the agent writes a raw image while it downloads it, so it finds a wrong checksum only afterwards"},
	{keys("disable_deep_image_inspection"), isTrue, nil, "conductors and agents examine images, and refuse unsafe ones and formats outside permitted_image_formats"},
	{keys("disable_file_checksum"), isTrue, nil, "an image with a wrong checksum fails its deployment"},
	{keys("deploy.power_off_after_deploy_failure"), isTrue, nil, "a machine stays in the ramdisk after a failed deployment"},
	{keys("inspector.force_dhcp"), isTrue, nil, "the CD of an inspection carries the node's network_data, so the ramdisk may not use DHCP on all cards"},
	{keys("redfish.inspection_hooks"), isNot("$default_inspection_hooks"), nil, "an inspection through the BMC does not run these hooks"},
	{keys("audit.enabled"), isTrue, nil, "no CADF events are sent. The log has a line for each change, with its user"},
	{keys("healthcheck.backends"), isSet, nil, "/healthcheck answers 200 while the process runs, and looks for no file. Balancers should ask /readyz"},
	{keys("healthcheck.allowed_source_ranges"), isSet, nil, "/healthcheck answers every address"},
	{keys("api.tls_minimum_version agent.tls_minimum_version webserver_tls_minimum_version"), is("1.3"), nil, "TLS 1.2 is accepted too"},
	{keys("enable_mdns"), isTrue, nil, "agents cannot find the API by multicast DNS, so a ready-made ramdisk must name it"},
	{keys("cors.allowed_origin"), isSet, nil, "requests from web pages of other origins are refused"},
	{keys("agent.deploy_logs_local_path"), isSet, nil, `no logs of ramdisks appear there. Read them with "ferrite node logs"`},
}

// lossOf returns the index of the row of losses that applies to an ignored option, or -1.
func (c *Config) lossOf(key string) int {
	value, ignored := c.ignored[key]
	return slices.IndexFunc(losses, func(l loss) bool {
		applies := ignored && slices.Contains(l.keys, key) && l.matters(value.text)
		return applies && (l.unless == nil || !l.unless(c))
	})
}

// Losses returns the first of the Notes: those that describe a change for machines or clients, each with the consequence.
func (c *Config) Losses() []string { return c.losses }
