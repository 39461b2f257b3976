// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"cmp"
	"fmt"
	"slices"

	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/rootdevice"
	"ferrite/test/safety/internal/laws"
	"ferrite/test/safety/internal/model"
	"ferrite/test/safety/internal/timeline"
)

// This file binds the steps of an agent to disks as the deploy driver does, and judges the disks that they reach.

// spare returns the properties by which an operator protects the spared disk, by its "name" or its "serial".
func spare(m *model.Machine, by string) map[string]any {
	place := m.Place(timeline.SparedDisk)
	values := map[string]string{"name": model.DeviceName(place), "serial": m.Disks[place].Serial}
	return map[string]any{rootdevice.SkipKey: []any{map[string]any{by: values[by]}}}
}

// RecordRoot records the root disk, as a deployment before the story has done.
func (n *Node) RecordRoot() {
	m := n.Machine
	n.imageDisk = m.Disks[m.Place(timeline.RootDisk)]
	n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.DeployedKey, written(n.Node, list(m, m.Disks), n.imageDisk))
}

// KnowsNoDisks reports whether no agent has listed or written the disks of the node's machine.
func (n *Node) KnowsNoDisks() bool {
	return n.listed == nil && n.inventory == nil && n.imageDisk == nil
}

// written returns the value of node.DeployedKey after an image.
func written(n *node.Node, l *listing, d *model.Disk) map[string]any {
	all := rootdevice.AgentDisks(l.devices())
	device := all[slices.Index(l.disks, d)]
	return node.WrittenDisk{Identity: rootdevice.Identity(device, all), Hints: rootdevice.HintsFor(device, all)}.AddTo(nil, n)
}

// bindDisks returns the disks that the agent picks for the job's step, from what the driver tells it.
func (j *job) bindDisks(present *listing) ([]*model.Disk, error) {
	bound, err := flowplan.Bind(j.Step, j.record, flowplan.Listing{
		Inventory: j.of.inventory.devices(), Present: present.devices(), Fleet: j.site.fleet(), Look: present.signatures,
	})
	if err != nil {
		j.site.Reached["unfit disks"]++
		j.site.Stops[laws.DisksAtRisk]++
		j.checkRefusal(present, err)
		return nil, err
	}
	return present.pick(j.Step, bound), nil
}

// pick returns the disks that an agent destroys in a step, if it gets that node.
func (l *listing) pick(st node.StepSpec, n *node.Node) (picked []*model.Disk) {
	if st.Step == model.WriteStep {
		return l.choose(n)
	}
	for place, spared := range rootdevice.Protect(n.Properties, l.devices()).Spared {
		if !spared {
			picked = append(picked, l.disks[place])
		}
	}
	return picked
}

// has reports whether a disk is listed. The listing may be nil.
func (l *listing) has(d *model.Disk) bool { return l != nil && slices.Contains(l.disks, d) }

// choose returns the root disk by a node's hints; nil = none matches.
func (l *listing) choose(n *node.Node) []*model.Disk {
	device, _ := rootdevice.Choose(l.devices(), n.Properties, n.InstanceInfo) // the agent then fails the step
	for place, d := range l.disks {
		if model.DeviceName(place) == rootdevice.Name(device) {
			return []*model.Disk{d}
		}
	}
	return nil
}

func (s *Site) fleet() flowplan.Fleet {
	users := func(n *node.Node, _ *rootdevice.Device) (others []*node.Node) {
		for _, other := range s.Nodes {
			if other.Node != nil && skills.MachineOf(other.Node) != skills.MachineOf(n) {
				others = append(others, other.Node)
			}
		}
		return others
	}
	return flowplan.Fleet{Users: users, Inventory: func(uuid string) []any { return s.find(uuid).inventory.devices() }}
}

// signatures returns what the agent's logs show on its disks.
func (l *listing) signatures() rootdevice.Signatures {
	shown := rootdevice.Signatures{}
	for place, d := range l.disks {
		signature := rootdevice.Formatted
		if d.Blank {
			signature = rootdevice.Blank
		} else if d.Role == timeline.RootDisk {
			signature = rootdevice.Bootable
		}
		shown[model.DeviceName(place)] = signature
	}
	return shown
}

// diskReport returns what the driver tells the rules after a step. changed are the disks that it has destroyed.
func (j *job) diskReport(a *model.Agent, changed []*model.Disk) *node.DiskReport {
	r := &node.DiskReport{Listed: list(a.Machine, a.Disks).devices(), Inventory: j.of.inventory.devices()}
	r.Work = node.StockSteps[j.Step.Name()]
	if r.Work == node.WritesRootDisk {
		r.Written = model.DeviceName(slices.Index(a.Disks, changed[0]))
	}
	return r
}

// checkRefusal fails a stop that has kept nobody's data from harm.
func (j *job) checkRefusal(present *listing, refusal error) {
	shares := slices.ContainsFunc(present.disks, func(d *model.Disk) bool { return d.Shared })
	blank := slices.ContainsFunc(present.disks, func(d *model.Disk) bool { return d.Blank && d.Role == timeline.RootDisk })
	lacksRoom := j.Step.Step == model.WriteStep && j.of.Machine.HasNewDisk && !blank && !present.has(j.of.imageDisk)
	hasVolume := slices.ContainsFunc(present.disks, func(d *model.Disk) bool { return d.Owner != nil })
	unknownVolume := hasVolume && j.of.inventory == nil // only an inspection shows that it is the machine's own (D4)
	boots := slices.ContainsFunc(present.disks, func(d *model.Disk) bool { return !d.Blank && d.Role == timeline.RootDisk })
	unrecorded := j.Step.Step == model.WriteStep && j.record.Deployed() && j.of.imageDisk == nil
	unknownRoot := unrecorded && !boots // an empty disk may hold raw data (D3)
	mayHoldData := shares || unknownVolume || unknownRoot
	isMisled := j.of.misnamed() || j.of.mistaken
	if mayHoldData || lacksRoom || isMisled {
		return
	}
	j.site.Fail(j.of, fmt.Errorf("false stop: no data of %s is at risk: %w", j.record.UUID, refusal))
}

// checkDisks runs before a step destroys some disks. It tells the laws where a wrong record leads that step.
func (j *job) checkDisks(a *model.Agent, picked []*model.Disk) {
	if picked == nil {
		return
	}

	n, writes := j.of, j.Step.Step == model.WriteStep
	byIronic := list(a.Machine, a.Disks).pick(j.Step, j.record) // it sends the node as it is
	sparesSystem := n.misnamed() && n.named[0].Role == timeline.RootDisk
	for _, d := range a.Disks {
		destroyed := slices.Contains(picked, d)
		wrong := timeline.WrongDisk{Disk: cmp.Or(d.Role, timeline.DataDisk), Kept: !destroyed}
		wrong.AsIronic = destroyed == slices.Contains(byIronic, d)

		switch {
		case !destroyed:
			if !writes && d.Role != timeline.SparedDisk && slices.Contains(n.named, d) {
				j.site.world.Log(a.Machine, wrong)
			}
		case d.Owner != nil && d.Owner != a.Machine:
			j.checkVolume(d)
			j.site.world.Log(d.Owner, wrong)
		case d.Role == timeline.SparedDisk && n.misnamed(), d.Role == timeline.DataDisk && writes && sparesSystem:
			j.site.world.Log(a.Machine, wrong)
		case writes && d != n.imageDisk && slices.Contains(a.Disks, n.imageDisk):
			j.site.Fail(n, fmt.Errorf("D3: the image of %s goes to disk %s, and the last one is on %s", n.UUID, d.Serial, n.imageDisk.Serial))
		}
	}
}

// checkVolume wants another machine's volume to be spared unless the node's inventory has it.
func (j *job) checkVolume(volume *model.Disk) {
	if !j.of.inventory.has(volume) {
		j.site.Fail(j.of, fmt.Errorf("D4: %s destroys a volume that its plan has not named", j.record.UUID))
	}
}

// noteListing follows a listing that the record has learned.
func (n *Node) noteListing(l *listing) {
	hasName := n.namedAt < len(l.disks) // a disk may have been pulled
	if n.Spec.Spares == "name" && hasName {
		n.named = append(slices.Clip(n.named), l.disks[n.namedAt])
	}
	n.listed = l
}
