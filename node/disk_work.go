// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"strings"
)

// DiskWork is what a step does to a machine's disks.
type DiskWork uint8

// The kinds of work on disks. Only the first two heed skip_block_devices.
const (
	ErasesDisks     DiskWork = iota + 1 // all that are not protected
	WritesRootDisk                      // the one that the agent chooses
	OverwritesDisks                     // all of them
	BuildsArrays                        // on the disks that DiskStep.RAID names
	ChangesArrays                       // on disks that no inventory names
	UnknownWork                         // the stock agent has no such step
	Installs                            // an installer may erase any disk
)

// StockSteps are the steps of the stock agent; 0 = it leaves the disks alone.
var StockSteps = map[string]DiskWork{
	"deploy.erase_devices": ErasesDisks, "deploy.erase_devices_metadata": ErasesDisks, "deploy.erase_devices_express": ErasesDisks,
	"deploy.write_image": WritesRootDisk, "deploy.execute_bootc_install": WritesRootDisk, "deploy.burnin_disk": OverwritesDisks,
	"raid.create_configuration": BuildsArrays, "raid.apply_configuration": BuildsArrays, "raid.delete_configuration": ChangesArrays,
	"deploy.erase_pstore": 0, "deploy.clean_uefi_nvram": 0, "deploy.inject_files": 0,
	"deploy.burnin_cpu": 0, "deploy.burnin_gpu": 0, "deploy.burnin_memory": 0, "deploy.burnin_network": 0,
}

// AllowUnmatchedSkips is the key of driver_info that overrides the setting of that name.
const AllowUnmatchedSkips = "allow_unmatched_skip_block_devices"

// ChoosesDisks reports whether a step of the stock agent destroys disks that it picks from those which it finds.
func (st StepSpec) ChoosesDisks() bool {
	return slices.Contains([]DiskWork{ErasesDisks, WritesRootDisk, OverwritesDisks, BuildsArrays}, StockSteps[st.Name()])
}

// UncheckedSkips is the warning about a skip list without an inventory.
const UncheckedSkips = "No agent has listed the machine's disks, so skip_block_devices cannot be checked yet, and a mistyped entry protects nothing. " +
	"Before an erasure, the running agent is asked for its disks. Inspect the node to find mistakes now."

// Restarts reports whether a plan with this step allows the machine to be switched off or rebooted.
func (st StepSpec) Restarts() bool {
	reconfigures := slices.Contains([]string{"bios", "raid", "firmware"}, st.Interface) && !strings.HasPrefix(st.Step, "cache_")
	switchesOff := slices.Contains(BuiltInSteps[st.Step], PartOff) || slices.Contains(AgentSteps[st.Name()], PartOff)
	restarts := reconfigures || switchesOff || st.Flashes()
	return restarts && !st.OnChildren && !st.flashesOnlyBMC()
}

func (st StepSpec) flashesOnlyBMC() bool {
	components := slices.Compact(st.Components())
	return st.Name() == "firmware.update" && slices.Equal(components, []string{"bmc"})
}

// firmwareArguments gives, for each step that updates firmware, the argument with its images.
var firmwareArguments = map[string]string{"firmware.update": "settings", "management.update_firmware": "firmware_images"}

// Flashes reports whether the step updates firmware.
func (st StepSpec) Flashes() bool { return firmwareArguments[st.Name()] != "" }

// Components returns those whose firmware the step updates; "" = an image names none.
func (st StepSpec) Components() (components []string) {
	images, _ := st.Args[firmwareArguments[st.Name()]].([]any)
	for _, image := range images {
		entry, _ := image.(map[string]any)
		components = append(components, Text(entry["component"]))
	}
	return components
}
