// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
)

// SkippedDiskWork describes the disk work that a just-finished flow skipped although the states imply it; "" = no such flow has ended.
// Scripts and other services trust the states, so an operator who hands the machine to another user has to know.
func SkippedDiskWork(before, after *Node) string {
	from, to := before.ProvisionState, after.ProvisionState
	switch {
	case before.Intent != nil && before.Intent.Agent:
		return ""
	case from == Deploying && to == Active:
		return fmt.Sprintf("Nothing was written to the disk: deploy interface %q only goes through the states; \"direct\" installs machines.", after.Interfaces["deploy"])
	case from == Cleaning && (to == Available || to == Manageable):
		return "Disks were not erased, because no agent cleans this machine. To erase them, use deploy interface \"direct\" and set deploy_kernel and deploy_ramdisk."
	default:
		return ""
	}
}

// SkippedDiskWorkWarning is validate's warning about a deploy interface that neither writes nor erases disks.
func SkippedDiskWorkWarning(n *Node) string {
	return fmt.Sprintf("Warning: nothing is written to the disk, and nothing wiped from it: deploy interface %q only goes through the states. "+
		"\"direct\" installs and cleans machines, and needs deploy_kernel and deploy_ramdisk, in the settings or in driver_info.", n.Interfaces["deploy"])
}

// ManualWarning is validate's warning about the power interface of a machine that a person switches.
const ManualWarning = "Warning: no machine is switched or read. power_state only records the last request: switch the machine by hand."
