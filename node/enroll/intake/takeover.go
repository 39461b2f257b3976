// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package intake

import (
	"maps"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// copyMark is the reason of the mark that a copy gets. A takeover lifts no mark that somebody else has set or reworded.
const copyMark = node.InUsePrefix + "by Ironic's record"

var goals = []node.State{node.Enroll, node.Manageable, node.Available, node.Active}

// takeover plans for a node from Ironic.
type takeover struct {
	*planner
	ironic *wire.InIronic
}

// TakeOver returns the next stage for a node from Ironic. It copies the node, and with Manage brings it to its goal without switching
// the machine.
func TakeOver(a wire.Arrival, r Records) Stage {
	t := takeover{newPlanner(a, r), a.Ironic}
	if a.Manage && !slices.Contains(goals, t.ironic.Goal) {
		t.fail(node.Invalid, "Invalid goal %.40q: wanted enroll, manageable, available or active.", t.ironic.Goal)
		return t.Stage
	}

	t.copyNode()
	if t.isCopy() || t.n.Newcomer != "" {
		t.addMissing(Portgroups, "uuid", t.ironic.Portgroups)
	}
	t.addMissing(Ports, "address", a.Ports)

	if a.Manage {
		t.advance()
	} else if t.hasCopyMark() {
		t.warn("The machine is in use in Ironic, so its node is marked as in use until it is taken over.")
	}
	return t.result()
}

// usedInIronic reports whether the machine has a user or work there.
func (t takeover) usedInIronic() bool {
	o := t.ironic
	reserved := o.Instance["instance_uuid"] != nil || o.Allocation != nil || len(o.VIFs) > 0
	return Busy(o.State) || reserved
}

func (t takeover) hasCopyMark() bool { return strings.HasPrefix(t.n.RetiredReason, copyMark) }

// isCopy reports whether Ironic's record is known to be the newer one.
func (t takeover) isCopy() bool { return t.n.ProvisionState == node.Enroll || t.hasCopyMark() }

// adopts reports whether the takeover has yet to adopt a verified node.
func (t takeover) adopts() bool {
	state := t.n.ProvisionState
	return t.a.Manage && t.ironic.Goal == node.Active && (state == node.Manageable || state == node.AdoptFailed)
}

// copyNode creates the node, or brings an earlier copy up to date.
func (t takeover) copyNode() {
	n, fields := t.n, t.a.Node
	if t.records.Node == nil {
		if t.usedInIronic() {
			fields = node.With(node.With(fields, "retired", true), "retired_reason", copyMark)
		}
		t.create(fields, "")
		return
	}

	if t.lacksMark() {
		t.mark(copyMark, "")
	}
	if t.mayLagBehind() {
		t.catchUp()
	}
	if n.ProvisionState != node.Enroll {
		return
	}

	if n.EnrolledInUse() {
		fields = node.Without(fields, "retired", "retired_reason")
	}
	t.patch(set("/", patchable(fields)))
	if !sameItems(t.a.Traits, n.Traits) {
		t.write(SetTraits(t.a.Traits))
	}
}

// lacksMark reports whether the machine has come into use since it was copied. Ironic's record stays as it is after a takeover, so it
// does not mark a node that was released or made available here.
func (t takeover) lacksMark() bool {
	n := t.n
	switch {
	case !t.usedInIronic() || n.InUse():
		return false
	case n.ProvisionState == node.Enroll || t.adopts():
		return true
	}
	takenAsFree := n.ProvisionState == node.Available || n.DriverInternalInfo[node.ReleasedKey] == true
	return Idle(n.ProvisionState) && !takenAsFree
}

func patchable(fields map[string]any) map[string]any {
	kept := maps.Clone(fields)
	maps.DeleteFunc(kept, func(key string, _ any) bool {
		f, known := wire.Nodes.Field(key)
		return !known || !f.Patch
	})
	return kept
}

// advance takes the next step towards the goal. A node that has had other work here since is left alone.
func (t takeover) advance() {
	n, goal := t.n, t.ironic.Goal
	switch state := n.ProvisionState; {
	case state == goal:
		t.finish()
	case goal == node.Enroll:
	case state == node.Enroll:
		t.verify()
	case t.adopts():
		t.adopt()
	case state == node.Manageable && goal == node.Available:
		t.offer()
	case state == node.Verifying, state == node.Adopting, t.isBeingOffered():
		t.Outcome.Awaits = n.TargetProvisionState
	case t.hasCopyMark():
		t.fail(node.Conflict, "The node cannot be taken over in state %q: wanted manageable, because it is %s in Ironic.", state, t.ironic.State)
	}
}

func (t takeover) verify() {
	if t.ironic.Goal != node.Active {
		t.patch(t.instance())
	}
	t.copyAttached()
	t.keepMaintenance()
	t.start(Provision{Verb: node.TargetManage}, node.Manageable)
}

// adopt gives the node its instance and its protection in the commit that begins the adoption.
func (t takeover) adopt() {
	changes := slices.Concat(t.instance(), t.protection())
	t.copyAttached()
	t.keepMaintenance()
	t.start(Provision{Verb: "adopt", Changes: changes}, node.Active)
}

// offer makes the node available without a cleaning, unless it may have been used here.
func (t takeover) offer() {
	unused := t.n.Newcomer != ""
	if unused || t.hasCopyMark() {
		t.handOver()
	}
	if unused {
		t.start(Provision{Verb: "provide", Uncleaned: true}, node.Available)
	}
}

// isBeingOffered reports whether the node is in the cleaning without steps that offer has begun.
func (t takeover) isBeingOffered() bool {
	n := t.n
	hasSteps := len(n.CleanStep) > 0 || n.Intent != nil && len(n.Intent.Steps) > 0
	return n.ProvisionState == node.Cleaning && t.ironic.Goal == node.Available && !hasSteps
}

// finish completes a node that is in the state of its goal.
func (t takeover) finish() {
	n := t.n
	otherInstance := n.ProvisionState == node.Active && n.InstanceUUID != node.Text(t.ironic.Instance["instance_uuid"])
	if otherInstance && !t.hasCopyMark() {
		t.warn("The node is active here without Ironic's instance, so that was not copied.")
		return
	}

	if n.ProvisionState == node.Active {
		t.patch(t.protection())
	}
	t.handOver()
	t.copyAllocation()
}

// handOver copies what a node lacks that somebody has verified or adopted by hand, and then lifts the mark of the copy.
func (t takeover) handOver() {
	if t.isCopy() || t.n.Newcomer != "" && t.lacksInstance() {
		t.patch(t.instance())
		t.copyAttached()
	}
	t.keepMaintenance()

	if t.ironic.State == node.AdoptFailed && t.hasCopyMark() {
		t.warn("Its adoption has failed in Ironic, so the machine stays marked as in use. Adopt it, or unset retired if it is free.")
		return
	}
	t.liftMark()
}

// liftMark leaves the node retired if it was so for another reason, here or in Ironic.
func (t takeover) liftMark() {
	n := t.n
	retired := n.Retired && !t.hasCopyMark()
	if t.hasCopyMark() {
		t.patch(set("/", map[string]any{"retired": false}))
	}

	earlier, wasRetired := strings.CutPrefix(n.RetiredReason, copyMark+betweenReasons)
	switch {
	case wasRetired:
		t.patch(retire(earlier))
	case t.a.Node["retired"] == true && !retired && n.ProvisionState != node.Available:
		t.patch(retire(t.a.Node["retired_reason"]))
	}
}

func (t takeover) keepMaintenance() {
	if reason := t.a.Maintenance; reason != "" && reason != t.n.MaintenanceReason {
		t.write(SetMaintenance{Reason: reason})
	}
}

func (t takeover) protection() Patch {
	if t.n.Protected {
		return nil
	}
	return set("/", only(t.ironic.Protection, "protected", "protected_reason"))
}

// lacksInstance reports whether Ironic has something of an instance of which the node has nothing.
func (t takeover) lacksInstance() bool {
	n, o := t.n, t.ironic
	info, _ := o.Instance["instance_info"].(map[string]any)
	lacksInfo := len(info) > 0 && len(n.InstanceInfo) == 0
	lacksLessee := o.Instance["lessee"] != nil && n.Lessee == ""
	lacksVolumes := len(o.Connectors)+len(o.Targets) > 0 && len(t.records.Parts[Connectors])+len(t.records.Parts[Targets]) == 0
	return lacksInfo || lacksLessee || lacksVolumes
}

// instance returns the changes that give the node Ironic's instance. It first removes another one, which a failed takeover has left.
func (t takeover) instance() Patch {
	n := t.n
	id := node.Text(t.ironic.Instance["instance_uuid"])
	if n.ProvisionState == node.Active && n.InstanceUUID == id && !t.lacksInstance() { // the adoption has brought it
		return nil
	}

	if n.InstanceUUID != "" && n.InstanceUUID != id {
		t.patch(unset("/instance_uuid", "/instance_name", "/lessee"))
	}
	n.InstanceUUID = id
	return set("/", only(t.ironic.Instance, "instance_uuid", "instance_name", "instance_info", "lessee"))
}

// copyAttached gives the node Ironic's VIFs and volumes.
func (t takeover) copyAttached() {
	o := t.ironic
	if !sameItems(slices.Collect(maps.Values(o.VIFs)), t.records.VIFs) {
		t.write(RecordVIFs(o.VIFs))
	}
	t.copyVolumes(Connectors, o.Connectors)
	t.copyVolumes(Targets, o.Targets)
}

// copyVolumes replaces connectors or targets. Their contents cannot be compared, because secrets are masked. So a copy gets them anew,
// and a verified node only if they are other ones.
func (t takeover) copyVolumes(kind Collection, bodies []map[string]any) {
	var wanted []string
	for _, body := range bodies {
		wanted = append(wanted, node.Text(body["uuid"]))
	}
	if t.n.ProvisionState != node.Enroll && sameItems(wanted, t.records.Parts[kind]) {
		return
	}

	for _, id := range t.records.Parts[kind] {
		t.write(Remove{From: kind, UUID: id})
	}
	for _, body := range bodies {
		t.write(Add{To: kind, Body: node.With(body, "node_uuid", t.a.UUID)})
	}
}

// copyAllocation gives the node the allocation that it had, unless it has had another instance since.
func (t takeover) copyAllocation() {
	id := node.Text(t.ironic.Allocation["uuid"])
	isFree := t.n.ProvisionState == node.Available && t.n.InstanceUUID == ""
	if id == "" || t.n.InstanceUUID != id && !isFree {
		return
	}

	switch copied := t.records.Allocation; {
	case copied == nil:
		t.write(Add{To: Allocations, Body: t.ironic.Allocation})
		t.Outcome.Awaits = t.ironic.Goal
	case copied.State == inventory.Allocating:
		t.Outcome.Awaits = t.ironic.Goal
	case copied.State == inventory.AllocFailed:
		t.write(Remove{From: Allocations, UUID: id}) // so that the next run tries again
		t.fail(node.Conflict, "Allocation %s could not be copied: %s", id, copied.LastError)
	}
}

func only(values map[string]any, keys ...string) map[string]any {
	kept := map[string]any{}
	for _, key := range keys {
		kept[key] = values[key]
	}
	return kept
}

func sameItems(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}
