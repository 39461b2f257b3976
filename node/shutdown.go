// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// shutsDownFirst reports whether a flow asks the machine's system to shut down before it cuts the power in the current step: for the
// reboot of a firmware update, and in a service also for the BMC's other work and for the ramdisk in which an update runs. An agent has
// nothing to lose.
func (n *Node) shutsDownFirst(i *Intent) bool {
	serves := flowOf[n.ProvisionState] == servicing
	switch {
	case str(n.DriverInternalInfo[agentURL]) != "" && !n.SkipsRamdisk():
		return false
	case i.rebootsForBMC():
		return serves || i.Steps[1].Interface == "firmware" || i.Steps[1].Args["firmware"] != nil
	default:
		return serves && i.firstBoot() && i.Revived == 0 && slices.ContainsFunc(i.Steps, StepSpec.flashes)
	}
}

// Resets describes what the flow's firmware updates do to the node's system; "" = they leave it as it is.
func (f *PlannedFlow) Resets(n *Node) string {
	reboots := func(st StepSpec) bool { return st.flashes() && st.Restarts() }
	switch {
	case !slices.ContainsFunc(f.Steps, reboots):
		return ""
	case n.PowerState == PowerOff && f.Kind == FlowService:
		return "The update switches the machine on, and its system runs afterwards."
	case n.PowerState == PowerOff:
		return ""
	case n.DisablePowerOff:
		return "The update resets the machine without a shutdown, because disable_power_off is set."
	case f.BootsAgent() && f.Kind != FlowService:
		return ""
	default:
		return "The update asks the running system to shut down, and cuts its power if it has not within soft_power_off_timeout."
	}
}
