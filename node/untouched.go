// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Untouched describes the disk work that a just-finished flow skipped although the states imply it; "" = no such flow has ended.
// Scripts and other services trust the states, so an operator who hands the machine to another user has to know.
func Untouched(before, after *Node) string {
	from, to := before.ProvisionState, after.ProvisionState
	switch {
	case before.Intent != nil && before.Intent.Agent:
		return ""
	case from == Deploying && to == Active:
		return "Nothing was written to the disk: deploy interface \"fake\" only goes through the states; \"direct\" installs machines."
	case from == Cleaning && (to == Available || to == Manageable):
		return "Nothing was wiped from the disk: no agent cleans this machine, the states alone were gone through. That takes deploy interface \"direct\", deploy_kernel and deploy_ramdisk."
	default:
		return ""
	}
}

// UntouchedWarning is validate's warning about a deploy interface that neither writes nor erases disks.
const UntouchedWarning = "Warning: nothing is written to the disk, and nothing wiped from it: deploy interface \"fake\" only goes through the states. " +
	"\"direct\" installs and cleans machines, and needs deploy_kernel and deploy_ramdisk, in the settings or in driver_info."

// untouched adds the text of Untouched to the history.
func (s *step) untouched() {
	if s.old == nil {
		return
	}
	if text := Untouched(s.old, s.n); text != "" {
		s.history(s.old.ProvisionState.flow().history, text, false)
	}
}
