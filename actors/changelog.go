// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import "ferrite/node"

// logFault logs that a node is taken out of service by a fault, or comes back: an operator who looks for the reason looks into the log first.
func (a *nodeActor) logFault(before, after *node.Node) {
	switch {
	case before == nil || before.Fault == after.Fault:
	case after.Fault != "":
		a.f.cfg.Logger.Warn("node goes to maintenance", "node", a.uuid, "name", after.Name, "fault", after.Fault, "reason", after.MaintenanceReason)
	default:
		a.f.cfg.Logger.Info("node has no fault any more", "node", a.uuid, "name", after.Name, "fault", before.Fault, "maintenance", after.Maintenance)
	}
}

// logSkippedWork logs the disk work and the switching that were skipped, if the node has a real machine.
func (a *nodeActor) logSkippedWork(before, after *node.Node) {
	if before == nil {
		return
	}
	if a.f.skills.Of(after, "power").Pretends {
		if !a.f.live.Load().Policy.Types.Manual(after) {
			return
		}
		if before.PowerState != after.PowerState && after.PowerState != node.PowerUnknown {
			a.f.cfg.Logger.Info("a power state is only recorded: switch the machine by hand", "node", a.uuid, "name", after.Name, "power_state", after.PowerState)
		}
	}
	if text := node.SkippedDiskWork(before, after); text != "" {
		a.f.cfg.Logger.Info(text, "node", a.uuid, "name", after.Name, "provision_state", after.ProvisionState)
	}
}

// logSharing logs when a node starts or stops sharing its machine with another.
func (a *nodeActor) logSharing(before, after *node.Node) {
	switch log := a.f.cfg.Logger; {
	case before == nil || before.Shared == after.Shared:
	case after.Shared != "":
		log.Warn("two nodes have one BMC: the power sync does not switch it", "node", a.uuid, "name", after.Name, "reason", after.Shared)
	default:
		log.Info("no other node has this one's BMC any more", "node", a.uuid, "name", after.Name)
	}
}

// logPowerSync logs what the power sync has decided about a machine's power: an operator who finds it changed looks into the log first.
func (a *nodeActor) logPowerSync(x *node.Synced, n *node.Node) {
	switch log := a.f.cfg.Logger; {
	case x == nil:
	case x.Forced:
		log.Warn("the power sync switches a machine", "node", a.uuid, "name", n.Name, "from", x.From, "to", x.To, "why", x.Why)
	default:
		log.Info("a node's power state follows its machine", "node", a.uuid, "name", n.Name, "from", x.From, "to", x.To, "why", x.Why)
	}
}

// logSelfOff logs and counts that a machine has switched itself off.
func (a *nodeActor) logSelfOff(before, after *node.Node) {
	times := after.SelfOffs()
	if before == nil || len(times) == 0 || times.Last().Equal(before.SelfOffs().Last()) {
		return
	}

	a.f.stats.selfOffs.Add(1)
	a.f.cfg.Logger.Warn("a machine has switched itself off", "node", a.uuid, "name", after.Name, "times_in_an_hour", len(times), "stays_off", times.LeftOff())
}

// logGuard logs when a node's guard outlives its flow, and when that ends.
func (a *nodeActor) logGuard(before, after *node.Node, q *call) {
	if before == nil {
		return
	}
	switch was, is := before.Guarded(), after.Guarded(); {
	case was == "" && is != "":
		a.f.cfg.Logger.Warn("a flow has ended before its BMC's work: the machine's power is not cut", "node", a.uuid, "name", after.Name, "work", is)
	case was != "" && is == "" && q != nil:
		a.f.cfg.Logger.Warn("the guard of a BMC's work was released without proof", "node", a.uuid, "name", after.Name, "work", was, "by", q.meta.By, "request_id", q.meta.RequestID)
	case was != "" && is == "":
		a.f.cfg.Logger.Info("a BMC's work has ended, and its guard with it", "node", a.uuid, "name", after.Name, "work", was)
	}
}

// logRelease logs the start and the end of a release, with the requesting user.
func (a *nodeActor) logRelease(before, after *node.Node) {
	switch {
	case releases(after) && !(releases(before) && before.Intent.ID == after.Intent.ID):
		r := after.Intent.Released
		a.f.cfg.Logger.Warn("operation is being released by force", "node", a.uuid, "op", r.ID, "verb", r.Verb, "phase", r.Phase,
			"owner", r.Owner.Name, "epoch", after.Owner.Epoch, "by", after.Intent.By, "request_id", after.Intent.Request)
	case releases(before) && after.Intent == nil:
		r := before.Intent.Released
		a.f.stats.released.Add(1)
		a.f.cfg.Logger.Warn("operation released by force", "node", a.uuid, "op", r.ID, "verb", r.Verb, "phase", r.Phase, "owner", r.Owner.Name,
			"by", before.Intent.By, "request_id", before.Intent.Request)
	}
}

// logLeftPorts logs the deletion of a node with a VIF. Maintenance allows it, so that a running instance keeps its network.
func (a *nodeActor) logLeftPorts(p *pending) {
	if p.d.LeftInNeutron {
		a.f.cfg.Logger.Warn(`a deleted node has left its VIFs in Neutron as they were: "openstack port list --host" shows them for its UUID`, "node", a.uuid)
	}
}
