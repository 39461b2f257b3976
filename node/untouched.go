// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Untouched says what a flow that has just ended has not done to the machine's disk, although the states say so: "" = none has ended.
// Scripts and other services go by the states; an operator who gives the machine to somebody else has to know.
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

// UntouchedWarning is what validate says of a deploy interface that does neither.
const UntouchedWarning = "Warning: nothing is written to the disk, and nothing wiped from it: deploy interface \"fake\" only goes through the states. " +
	"\"direct\" installs and cleans machines, and needs deploy_kernel and deploy_ramdisk, in the settings or in driver_info."

// untouched tells it in the history.
func (s *step) untouched() {
	if s.old == nil {
		return
	}
	if text := Untouched(s.old, s.n); text != "" {
		s.history(s.old.ProvisionState.flow().history, text, false)
	}
}
