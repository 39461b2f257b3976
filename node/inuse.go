// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "strings"

// InUsePrefix begins the reason of a node that is retired because its machine was in use when it was enrolled.
const InUsePrefix = "In use when it was enrolled: "

// EnrolledInUse reports whether the machine may run a system that its provision state does not show.
func (n *Node) EnrolledInUse() bool { return strings.HasPrefix(n.RetiredReason, InUsePrefix) }

// refuseInUse refuses a request that would reboot a machine that was enrolled as in use. agentInspects says that an inspection boots the ramdisk.
func (n *Node) refuseInUse(m SetProvision, agentInspects bool) error {
	event := m.fsmEvent()
	reboots := event == "clean" || event == "inspect" && agentInspects
	if n.EnrolledInUse() && reboots {
		return refuse(m.MsgName(), n, Invalid, "Node %s was in use when it was enrolled, and this would reboot it. Unset retired if it is free.", n.UUID)
	}
	return nil
}
