// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wording

import (
	"cmp"
	"regexp"
	"strings"
)

// steps holds the words for each step. A key without an interface stands for that step under any interface.
var steps = map[string]string{
	// The conductor's own steps.
	"boot the agent":                   "booting the agent",
	"renew the boot options":           "renewing the DHCP options",
	"boot the agent next":              "choosing the agent for the next boot",
	"look for a waiting agent":         "looking for a waiting agent",
	"ask the agent for its steps":      "asking the agent for its steps",
	"end the agent":                    "switching the machine off",
	"leave the ramdisk running":        "leaving the ramdisk running",
	"fetch the image":                  "downloading the image",
	"boot the instance":                "booting the installed system",
	"release the instance's resources": "removing the instance",
	"clean up after the failure":       "cleaning up after the failure",
	"prepare the power on":             "preparing the boot",
	"boot the installer":               "booting the installer",
	"run the installer":                "running the installer",
	"let the installer end":            "waiting for the installer to end",
	"shut the installed system down":   "shutting the installed system down",
	"boot the installed system":        "booting the installed system",
	"boot_installer":                   "booting the installer",
	"run_installer":                    "running the installer",
	"let_installer_end":                "waiting for the installer to end",
	"shut_down_instance":               "shutting the installed system down",
	"power_on":                         "switching on",
	"power_off":                        "switching off",
	"reboot":                           "rebooting",
	"hold":                             "holding",
	"wait":                             "waiting",
	"log_passthrough":                  "logging a message",
	"api-call":                         "calling an inspection rule's URL",

	// Deployment and cleaning.
	"deploy.deploy":                   "preparing the machine",
	"deploy.write_image":              "writing the image",
	"deploy.execute_bootc_install":    "installing the container",
	"deploy.inject_files":             "adding files to the image",
	"deploy.prepare_instance_boot":    "making the disk bootable",
	"deploy.tear_down_agent":          "stopping the agent",
	"deploy.switch_to_tenant_network": "moving to the instance's network",
	"deploy.set_boot_to_disk":         "choosing the disk for the next boot",
	"deploy.boot_instance":            "booting the installed system",
	"deploy.take_over":                "taking the instance over",
	"deploy.tear_down":                "removing the instance",
	"deploy.erase_devices":            "erasing the disks",
	"deploy.erase_devices_express":    "erasing the disks quickly",
	"deploy.erase_devices_metadata":   "erasing the partition tables",
	"deploy.erase_pstore":             "erasing the kernel's crash records",
	"deploy.clean_uefi_nvram":         "removing UEFI boot entries",
	"deploy.burnin_cpu":               "testing the processors under load",
	"deploy.burnin_disk":              "testing the disks under load",
	"deploy.burnin_memory":            "testing the memory under load",
	"deploy.burnin_network":           "testing the network under load",
	"inspect.inspect_hardware":        "reading the hardware",
	"rescue.rescue":                   "booting the rescue system",
	"rescue.unrescue":                 "booting the installed system",

	// BIOS and firmware.
	"bios.apply_configuration":   "changing BIOS settings",
	"bios.factory_reset":         "resetting the BIOS to its factory settings",
	"bios.cache_bios_settings":   "reading the BIOS settings",
	"bios.await_settings":        "waiting for the BIOS settings to take effect",
	"firmware.update":            "updating firmware",
	"management.update_firmware": "updating firmware",
	"fetch_image":                "downloading the image",
	"await_ready":                "waiting for the busy BMC",
	"flash_image":                "sending the firmware to the BMC",
	"await_task":                 "waiting for the BMC's task",
	"await_version":              "waiting for the new version",
	"await_firmware":             "waiting for the new version",
	"await_stable":               "checking that the BMC keeps answering",
	"await_bmc":                  "waiting for the BMC to answer again",
	"check_versions":             "checking the firmware versions",
	"restart_bmc":                "restarting the BMC",

	// RAID.
	"raid.create_configuration": "creating RAID volumes",
	"raid.apply_configuration":  "configuring RAID",
	"raid.delete_configuration": "deleting all RAID volumes",
	"raid.create_volume":        "creating a RAID volume",
	"raid.delete_volume":        "deleting a RAID volume",
	"raid.cache_configuration":  "reading the RAID volumes",
	"raid.await_controller":     "waiting for the RAID controller",
	"raid.convert_drives":       "converting drives for RAID",
	"raid.convert_controller":   "switching the controller to RAID mode",
	"raid.clear_foreign_config": "clearing foreign arrays",

	// Other work of a BMC.
	"list_network_cards":                           "listing the network cards",
	"check_boot_settings":                          "checking boot mode and secure boot",
	"management.reset_secure_boot_keys_to_default": "resetting the secure boot keys",
	"management.clear_secure_boot_keys":            "deleting the secure boot keys",
	"management.set bmc password":                  "logging in",
	"management.set_bmc_clock":                     "setting the BMC's clock",
	"management.verify_bmc_clock":                  "checking the BMC's clock",
	"management.clear_job_queue":                   "clearing the BMC's job queue",
	"management.reset_idrac":                       "restarting the BMC",
	"management.known_good_state":                  "restarting the BMC and clearing its job queue",

	// Neutron.
	"find_network":           "finding the agent's network",
	"enter_ramdisk_network":  "moving to the agent's network",
	"leave_ramdisk_network":  "leaving the agent's network",
	"enter_tenant_networks":  "moving to the instance's network",
	"hand_over_ramdisk":      "connecting the running ramdisk",
	"leave_all_networks":     "leaving all networks",
	"take_over_boot_options": "setting the DHCP options",
	"renew_boot_options":     "renewing the DHCP options",
	"reattach_networking":    "connecting the networks again",
	"attach_vif":             "connecting a network port",
	"detach_vif":             "disconnecting a network port",
	"update_vif":             "updating a network port",
}

// phases holds the words for the phases of operations that have no steps.
var phases = map[string]string{
	"on":         "switching on",
	"off":        "switching off",
	"soft off":   "waiting for the shutdown",
	"reset":      "resetting",
	"reset wait": "waiting after the reset",
	"start":      "opening the console",
	"stop":       "closing the console",
	"restore":    "reopening the console",
	"verify":     "checking the BMC's login",
	"tear down":  "removing the instance",
	"inspect":    "reading the hardware",
}

// Step returns the words for a step, which is given as INTERFACE.STEP or by its name alone.
func Step(id string) string { return cmp.Or(stepWords(id), id) }

func stepWords(id string) string {
	_, name, _ := strings.Cut(id, ".")
	return cmp.Or(steps[id], steps[name])
}

// A flow's phase is named like "clean deploy.erase_devices (2 left)", and its last one like "clean end".
var (
	countedPhase = regexp.MustCompile(`^\w+ (.+) \(\d+ left\)$`)
	lastPhase    = regexp.MustCompile(`^\w+ end$`)
)

// Phase returns the words for the phase of an operation. In a flow, that is a step, and after a comma the part of it that runs.
func Phase(id string) string { return cmp.Or(phaseWords(id), id) }

func phaseWords(id string) string {
	if words := phases[id]; words != "" {
		return words
	}
	if lastPhase.MatchString(id) {
		return "finishing"
	}
	step, part, hasPart := strings.Cut(countedPhase.ReplaceAllString(id, "$1"), ", ")
	words := stepWords(step)
	if words != "" && hasPart {
		words += " (" + Step(part) + ")"
	}
	return words
}

var quotedPhase = regexp.MustCompile(`\b(in )?phase "([^"]*)"`)

// Phases replaces the phases that an error or a history entry quotes.
func Phases(text string) string {
	return quotedPhase.ReplaceAllStringFunc(text, func(quote string) string {
		m := quotedPhase.FindStringSubmatch(quote)
		switch words := phaseWords(m[2]); {
		case words == "":
			return quote
		case m[1] != "":
			return "while " + words
		default:
			return words
		}
	})
}
