// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"reflect"
	"time"

	"ferrite/node"
	"ferrite/node/internal/belief"
)

// outerChanged reports whether a client could see a difference (P7: claims, intents and counters are not one).
func outerChanged(a, b *node.Node) bool {
	differ := func(x, y map[string]any) bool { return len(x)+len(y) > 0 && !reflect.DeepEqual(x, y) }
	moved := a.TargetPowerState != b.TargetPowerState || a.ProvisionState != b.ProvisionState
	if moved || differ(a.InstanceInfo, b.InstanceInfo) || differ(a.Extra, b.Extra) {
		return true // the common changes need no copies of the nodes
	}
	if differ(a.DeployStep, b.DeployStep) || differ(a.DriverInternalInfo, b.DriverInternalInfo) {
		return true // nor does the progress of a flow
	}
	return !reflect.DeepEqual(outer(a), outer(b))
}

// outer is a node reduced to what a client can see: a missing object is an empty one, as on the wire.
func outer(n *node.Node) node.Node {
	o := *n
	o.PowerState = n.ShownPower()
	o.Health = n.ShownHealth()
	belief.Clear(&o)
	o.Owner, o.Intent, o.Paused, o.Outer, o.UpdatedAt, o.Rev, o.Created = node.Owner{}, nil, nil, 0, time.Time{}, 0, 0
	o.ConsoleWanted, o.Quarantined, o.Fenced, o.Refused, o.Resolved, o.Shared = false, "", 0, nil, "", ""
	o.TimelineSeq, o.ConsoleError, o.ErrorCause, o.GuardWarning = 0, "", "", ""
	o.Suspect, o.Check = false, node.Check{}
	o.WasAvailable = false
	o.SSH = nil
	o.AgentStart, o.RenamedAt = 0, 0
	o.Newcomer = ""
	o.StoredHolds = n.Stops()
	o.ErrorNote, o.ErrorSince = node.ErrorNote{}, 0
	o.StoredSteps, o.Standby, o.Hardware = nil, nil, nil
	o.Machine, o.ProvisionalDeploy = nil, false
	o.Undo, o.Marks, o.Reinstalls = nil, nil, false
	o.ShownInfo = nil
	for _, m := range []*map[string]any{
		&o.DriverInfo, &o.Properties, &o.InstanceInfo, &o.Extra, &o.NetworkData, &o.DriverInternalInfo,
		&o.CleanStep, &o.DeployStep, &o.ServiceStep, &o.RaidConfig, &o.TargetRaidConfig,
	} {
		if len(*m) == 0 {
			*m = nil
		}
	}
	if len(o.Traits) == 0 {
		o.Traits = nil
	}
	return o
}
