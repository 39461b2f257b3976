// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package intake

import (
	"maps"
	"strings"

	"ferrite/internal/text/cell"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// Enroll returns the next stage for a machine of a file or a range.
func Enroll(a wire.Arrival, r Records) Stage {
	p := newPlanner(a, r)
	if r.Node == nil {
		p.create(p.withExpectedSerial(), a.Maintenance)
	} else {
		p.protect()
		if p.Failure != nil {
			return p.Stage
		}
		p.complete()
		p.Outcome.Unapplied = unapplied(a, p.n)
	}
	p.addMissing(Ports, "address", a.Ports)

	switch state := p.n.ProvisionState; {
	case a.Manage && state == node.Enroll:
		p.start(Provision{Verb: node.TargetManage}, node.Manageable)
	case a.Manage && state == node.Verifying:
		p.Outcome.Awaits = node.Manageable
	case state == node.Manageable:
		p.compareLate()
	}
	p.Outcome = judgeColumns(p.n, judgeSerial(a, p.Outcome))
	return p.result()
}

func (p *planner) expectsSerial() bool { return p.a.Serial != "" && !p.a.Advisory }

func (p *planner) givenDriverInfo() map[string]any {
	info, _ := p.a.Node["driver_info"].(map[string]any)
	return info
}

// withExpectedSerial returns the fields of a new node.
func (p *planner) withExpectedSerial() map[string]any {
	if !p.expectsSerial() {
		return p.a.Node
	}
	return node.With(p.a.Node, "driver_info", node.With(p.givenDriverInfo(), node.ExpectedSerialKey, p.a.Serial))
}

// compareLate holds a verified node for a serial number that its verification has not compared. Either a conductor of 0.5.0 has left
// that in the record, or it comes only now, and the machine runs a system that Ferrite did not install.
func (p *planner) compareLate() {
	contradicts := p.expectsSerial() && cell.Contradicts(p.a.Serial, p.Outcome.Serial)
	atStake := p.n.DriverInfo[node.ExpectedSerialKey] != nil || p.n.FoundRunning()
	switch {
	case contradicts && atStake && !p.n.Suspect:
		p.Protection = append(p.Protection, SetMaintenance{Reason: node.WrongSerialReason(p.a.Serial, p.Outcome.Serial), Suspect: true})
		p.Outcome.Held = true
	case !contradicts && p.n.Suspect:
		p.warn("The node is held in maintenance, because its machine may be in use. Read the reason before you end that.")
	}

	if p.expectsSerial() {
		p.forgetExpectedSerial()
	}
}

func (p *planner) forgetExpectedSerial() {
	if p.n.DriverInfo[node.ExpectedSerialKey] != nil {
		p.patch(unset("/driver_info/" + node.ExpectedSerialKey))
	}
}

// protect marks an enrolled node, unless it has got work since the sender has looked.
func (p *planner) protect() {
	n := p.n
	reserved := n.ProvisionState == node.Available && n.InstanceUUID != ""
	switch {
	case !p.a.Mark || n.InUse():
	case reserved || !Idle(n.ProvisionState):
		p.fail(node.Conflict, "The machine is in use, but its node was not marked, because it is reserved or at work (state %q). "+
			"Check the machine, and enroll it again.", n.ProvisionState)
	default:
		p.mark(node.Text(p.a.Node["retired_reason"]), p.a.Maintenance)
	}
}

// complete gives an unverified node what it lacks, and corrects what its verification depends on.
func (p *planner) complete() {
	a, n := p.a, p.n
	if n.ProvisionState != node.Enroll {
		return
	}

	if n.PasswordKey() != "" { // its password is newer than any in a file
		a.Login, a.AddBMC = nil, false
	}
	info := map[string]any{}
	if a.Manage || n.LastError != "" {
		info = otherSettings(p.givenDriverInfo(), n)
	}
	if a.AddBMC {
		maps.Copy(info, p.givenDriverInfo())
	}
	staysUntried := !a.Manage && !a.AddBMC
	if n.LastError != "" {
		maps.Copy(info, a.Login)
	} else if staysUntried && len(a.Login) > 0 {
		p.warn(`The node keeps its earlier BMC login, which has not been tried. If that is wrong, change it with "ferrite node set".`)
	}
	if n.DriverInternalInfo[node.NewerPasswordKey] == true {
		maps.DeleteFunc(info, func(key string, _ any) bool {
			return strings.HasSuffix(key, "_password") || strings.HasSuffix(key, "_username")
		})
	}
	if p.expectsSerial() && node.Text(n.DriverInfo[node.ExpectedSerialKey]) != a.Serial {
		info[node.ExpectedSerialKey] = a.Serial
	}
	p.patch(set("/driver_info/", info))
	for key, value := range info {
		n.DriverInfo = node.With(n.DriverInfo, key, value)
	}
	if a.Advisory {
		p.forgetExpectedSerial()
	}

	if len(a.Traits) > 0 && len(n.Traits) == 0 {
		p.write(SetTraits(a.Traits))
		n.Traits = a.Traits
	}
	if a.Maintenance != "" && n.Maintenance && n.MaintenanceReason == "" {
		p.write(SetMaintenance{Reason: a.Maintenance})
	}
}
