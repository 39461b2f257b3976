// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import "ferrite/node"

// Skills are the driver's abilities by interface name. They are known before a Client starts.
var Skills = node.Drivers{"redfish": skills(false), idrac: skills(true)}

const idrac = "idrac-redfish"

func skills(dell bool) *node.Skills {
	k := &node.Skills{
		Kinds: []string{"power", "management", "bios", "firmware", "inspect", "raid", "vendor"}, OutOfBand: true, NoSCSI: true,
		Protocol: "redfish", SoftReset: true, NMI: true, Identify: true, EventLog: true, VirtualMedia: true, Indicators: true, BootMode: true, SecureBoot: true,
		VendorMethods: []string{node.VerbResetBMC},
		Reach: node.Reach{
			ShowsSerial: true,

			Address: "redfish_address", URL: true, DefaultPort: "443", System: "redfish_system_id",
			FirstSystems: []string{"1", "system", "system.embedded.1", "self", "host"},
			Login:        []string{"redfish_address", "redfish_username", "redfish_password", "redfish_auth_type"},
			Access:       []string{"redfish_username", "redfish_password", "redfish_auth_type", "redfish_verify_ca"},
			Keys:         properties, Check: checkInfo,
		},
	}
	for _, s := range steps {
		if st := spec(s.name, nil); dell || !s.dell {
			k.Steps = append(k.Steps, node.StepRow{
				Interface: st.Interface, Step: st.Step, Acts: s.acts, Class: map[bool]node.Class{true: node.Once}[s.once], Arguments: s.arguments,
				Downloads: s.downloads, Check: s.check, Awaits: s.waits && s.internal || s.resets, FirmwareTask: s.flashing, Ramdisk: ramdiskNeed(st),
			})
		}
	}
	for _, m := range vendorMethods {
		k.Passthru = append(k.Passthru, m.PassthruMethod)
	}
	return k
}

// ramdiskNeed says when a step needs the machine in the agent's ramdisk. Volumes must not change under a running instance. Some devices
// take firmware only while a system runs.
func ramdiskNeed(st node.StepSpec) node.RamdiskNeed {
	switch {
	case st.Interface == "raid" && st.Step != "cache_configuration":
		return node.RamdiskAlways
	case st.Step == "update" || st.Step == "update_firmware":
		return node.RamdiskInCleaning
	default:
		return node.RamdiskNever
	}
}

var properties = map[string]string{
	"redfish_address":             "URL or host of the BMC, like https://bmc7.example. The scheme defaults to https; a path replaces /redfish/v1. Required.",
	"redfish_system_id":           "Path of the ComputerSystem, like /redfish/v1/Systems/1. Optional if the BMC manages one machine.",
	"redfish_username":            "User with the right to control the machine. Optional.",
	"redfish_password":            "Password of that user. Optional.",
	"redfish_verify_ca":           "true (the default), false, or the path of a file or directory with the authorities of the BMC's certificate. Optional.",
	"redfish_auth_type":           "basic, session or auto; the default is the setting redfish.auth_type. Optional.",
	"redfish_tls_minimum_version": "Oldest TLS version to accept: 1.1, 1.2 (the default) or 1.3. Optional.",
	"redfish_tls_ciphers":         "Cipher suites up to TLS 1.2 as an OpenSSL list. Optional.",
	"redfish_quirks":              "Workarounds beside those of the BMC's vendor: bootfull, bootenabled, usbcd, onceonly. Optional.",

	keyReadBack:                    "false for a BMC that misreports boot settings, media, indicators or its clock: its answer to a change is believed. Optional.",
	keyQuiet:                       "Seconds to leave the BMC alone after it has accepted a firmware update. Optional.",
	"force_persistent_boot_device": "Always, Never or Default: whether the boot devices that provisioning sets are persistent. Optional.",

	"deploy_kernel":        "URL of the agent's kernel. Required to boot an agent, unless the conductors name one or deploy_iso is set.",
	"deploy_ramdisk":       "URL of the agent's ramdisk. Required with deploy_kernel.",
	"rescue_kernel":        "URL of the kernel for rescue. Optional.",
	"rescue_ramdisk":       "URL of the ramdisk for rescue. Optional.",
	"kernel_append_params": "Parameters for the agent's kernel; the default is the setting of that name. Optional.",
	"deploy_iso":           "Virtual media: URL of a ready-made ISO image with the agent. Optional.",
	"rescue_iso":           "Virtual media: URL of a ready-made ISO image for rescue. Optional.",
	"bootloader":           "Virtual media: URL of GRUB as an EFI program or a FAT image. Optional.",
	"external_http_url":    "URL at which the BMC reaches the conductors' boot server. Optional.",
	"config_via_removable": "Virtual media: true passes the agent's parameters to a ready-made ISO image on a USB drive or floppy disk. Optional.",
	keyTransport:           "Virtual media: HTTP, HTTPS, NFS or CIFS, sent as TransferProtocolType. Optional.",
}
