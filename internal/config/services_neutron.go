// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import "slices"

// networkOptions returns the settings of the network interfaces flat and neutron.
func networkOptions() (all []Option) {
	for _, n := range []struct{ name, use string }{
		{"provisioning", "deploys a machine with network interface neutron"},
		{"cleaning", "cleans a machine"},
		{"rescuing", "prepares a rescue with network interface neutron"},
		{"inspection", "inspects a machine"},
		{"servicing", "services a machine with network interface neutron"},
	} {
		key := "neutron." + n.name + "_network"
		all = append(all,
			Option{Key: key, Kind: String, Help: "UUID or, less safely, name of the network in which an agent " + n.use + ", unless its driver_info names one"},
			Option{Key: key + "_security_groups", Kind: List, Help: "UUIDs of the security groups of its ports, for network interface neutron (default: the project's)"})
	}
	return append(all,
		Option{Key: "neutron.add_all_ports", Kind: Bool, Default: "false", Help: "ports without pxe_enabled join those networks too, without an address"},
		Option{Key: "neutron.fail_on_port_binding_failure", Kind: Bool, Default: "true", Help: "retry a failed binding, and with network interface neutron boot only once it is active; fail_on_binding_failure in driver_info takes precedence"},
		Option{Key: "neutron.switch_timeout", Kind: Duration, Default: "300s", Min: "100ms", Help: "the longest that Neutron may need to configure a machine's switch ports; such a write is awaited that long, and if its answer is lost, no other follows it sooner"},
		Option{Key: "neutron.port_setup_delay", Kind: Duration, Default: "0", Min: "0", Zero: "no pause", Help: "pause between setting DHCP options and booting"},
		Option{Key: "neutron.dhcpv6_stateful_address_count", Kind: Int, Default: "4", Min: "0", Help: "addresses of a ramdisk's port in a subnet with stateful DHCPv6"},
		Option{Key: "neutron.allow_disabling_power_off", Kind: Bool, Default: "false", Help: "let network interface neutron move machines that run, for nodes with disable_power_off"},
		Option{Key: "dhcp.dhcp_provider", Kind: String, Default: "neutron", Help: "neutron: once [neutron] is set, boot options go to the ports of flat and neutron; none: another DHCP server names the boot files"},
		Option{Key: "dhcp.secret_volume_urls", Kind: Bool, Default: "true", Help: "the script with a volume's CHAP login is served only at a secret URL, which those options name"},
		Option{Key: "pxe.tftp_server", Kind: String, Help: "IP address of the TFTP server in those options (default: that of boot_url, else of tftp_listen)"},
		Option{Key: "pxe.uefi_ipxe_bootfile_name", Kind: String, Default: "snponly.efi", Help: "iPXE for UEFI on that server; tftp_listen serves only the default names"},
		Option{Key: "pxe.ipxe_bootfile_name", Kind: String, Default: "undionly.kpxe", Help: "iPXE for legacy BIOS on that server"},
		Option{Key: "pxe.ipxe_bootfile_name_by_arch", Kind: List, Help: "iPXE by architecture, as pairs like aarch64:ipxe-aa64.efi or x86_64-bios:ipxe.pxe, also for tftp_listen, proxy-DHCP and dnsmasq's lines (default for aarch64: ipxe-arm64.efi)"})
}

// This runs after the init of services.go, because files are initialized in the order of their names.
func init() {
	at := slices.IndexFunc(Options, func(o Option) bool { return o.Key == "neutron.max_calls" })
	Options = slices.Insert(Options, at+1, networkOptions()...)
}
