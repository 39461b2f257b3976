// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"slices"

	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/rootdevice"
)

// disks decides the fates of a machine's disks.
type disks struct {
	*Loss
	node       *node.Node
	forecast   *flowplan.DiskForecast
	skip       rootdevice.Protection
	unmatched  bool // see flowplan.Flow.UnmatchedSkips
	rebuilt    bool // arrays have changed, so the inventory no longer shows what the agent sees
	rearranged bool // a step of this flow has changed them
	software   bool // the machine has software arrays, whose members are listed as disks of their own
}

func newDisks(l *Loss, n *node.Node, forecast *flowplan.DiskForecast) *disks {
	inventory := forecast.Listed
	d := &disks{Loss: l, node: n, forecast: forecast, skip: forecast.Skip, rebuilt: forecast.Outdated()}
	d.software = hasSoftwareArrays(n, d.skip.Disks)
	l.DisksKnown, l.ErasesUnknownDisks = len(inventory) > 0, l.ErasesUnknownDisks || d.skip.Disks == nil
	for k, item := range inventory {
		disk, _ := item.(map[string]any)
		size, _ := disk["size"].(float64)
		l.Disks = append(l.Disks, Disk{
			Fate: Spared, Protected: d.skip.Disks != nil && d.skip.Spared[k], Name: text(disk["name"]), Model: text(disk["model"]),
			SizeBytes: int64(size), Serial: text(disk["serial"]), Transport: text(rootdevice.Transport(disk)),
		})
	}
	if l.DisksKnown && d.skip.Disks == nil {
		l.warn("The disks are the drives that the BMC lists. The agent may see others, such as RAID volumes.")
	}
	return d
}

func hasSoftwareArrays(n *node.Node, disks []map[string]any) bool {
	listed := slices.ContainsFunc(disks, rootdevice.IsArray)
	volumes, _ := n.RaidConfig["logical_disks"].([]any)
	return listed || slices.ContainsFunc(volumes, func(v any) bool {
		volume, _ := v.(map[string]any)
		return volume["controller"] == "software"
	})
}

// text reads a field of a disk, which may be a list.
func text(field any) string {
	if list, ok := field.([]any); ok && len(list) > 0 {
		field = list[0]
	}
	s, _ := field.(string)
	return clip(s, valueBytes)
}

// severity orders fates. A disk that is erased and then gets the image counts as written.
var severity = []Fate{Spared, AtRisk, Erased, Written}

// mark gives a fate to the chosen disks, unless they have a worse one.
func (d *disks) mark(fate Fate, chosen func(k int) bool) {
	for k := range d.Disks {
		if chosen(k) && slices.Index(severity, fate) > slices.Index(severity, d.Disks[k].Fate) {
			d.Disks[k].Fate = fate
		}
	}
}

func every(int) bool { return true }

func (d *disks) unprotected(k int) bool { return !d.Disks[k].Protected }

func (d *disks) apply(st flowplan.DiskStep) {
	name := clip(st.Name, valueBytes)
	switch st.Work {
	case node.ErasesDisks:
		d.erase()
	case node.OverwritesDisks:
		d.mark(Erased, every)
	case node.WritesRootDisk:
		d.writeRoot()
	case node.BuildsArrays:
		members := rootdevice.ArrayMembers(st.RAID, d.skip.Disks)
		d.rebuilt, d.rearranged = true, true
		if slices.Contains(members, true) {
			d.mark(Erased, func(k int) bool { return members[k] })
		} else {
			d.risk(every, "Step %s builds arrays on disks that the plan cannot name.", name)
		}
	case node.ChangesArrays:
		d.rebuilt, d.rearranged = true, true
		d.risk(every, "Step %s can destroy the data of RAID arrays, also on protected disks. The inventory does not show their members.", name)
	case node.Installs:
		d.risk(every, "The installer may erase all disks: only its answer file decides which.")
		if rootdevice.HasSkipList(d.node.Properties) {
			d.warn("No installer reads skip_block_devices, so it protects nothing here.")
		}
	case node.UnknownWork:
		d.risk(every, "It is not known what the step %s does to the disks.", name)
	}
}

func (d *disks) risk(chosen func(int) bool, format string, args ...any) {
	d.ErasesUnknownDisks = true
	d.mark(AtRisk, chosen)
	d.warn(format, args...)
}

func (d *disks) erase() {
	if d.skip.Unchecked() {
		d.mark(AtRisk, every)
		return
	}
	d.mark(Erased, d.unprotected)
	if d.forecast.Missing() > 0 {
		d.ErasesUnknownDisks = true
		d.warn("A disk was missing when the agent last ran. It is erased only if it is back.")
	}
	d.forecast.Erase()
	switch {
	case len(d.skip.Arrays) > 0:
		d.risk(every, "The plan cannot tell which disks a volume_name protects. The erasure stops if the agent could not spare that array.")
	case d.software && slices.Contains(d.skip.Spared, true):
		d.risk(every, "A software array may lie on a protected disk, which can stop the erasure. Protect the array by its volume_name.")
	case d.rebuilt && d.DisksKnown:
		d.risk(every, "RAID arrays have changed since the agent last listed the disks, so it may see others.")
	}
}

func (d *disks) writeRoot() {
	if d.forecast.MayMistakeRoot() {
		d.warn("It is not recorded which disk has the system, so Ferrite must tell it from what the agent finds. " +
			"The deployment may stop in the ramdisk. To be sure, name the root disk by its serial number in root_device.")
	}
	if !d.DisksKnown {
		return
	}
	if d.forecast.Returned() {
		d.warn("A disk has missed the last cleaning. The deployment will stop until the node is cleaned again.")
	}

	root := d.forecast.Root()
	isRoot := func(k int) bool { return rootdevice.Same(d.skip.Disks[k], root.Disk) }
	outdated := d.rearranged || d.rebuilt && !root.Recorded
	switch {
	case outdated || d.skip.Disks == nil:
		d.risk(d.unprotected, unknownRoot)
	case root.Gone:
		d.risk(func(k int) bool { return root.Looks && d.unprotected(k) },
			"The root disk was missing when the agent last ran. Without it or a new, empty disk, the deployment will stop.")
	case root.Looks:
		d.risk(d.unprotected, "The record does not decide the root disk. The deployment may stop in the ramdisk unless "+
			"the agent finds the system or an empty disk. To be sure, name the disk by its serial number in root_device.")
	case root.Stops():
		d.ErasesUnknownDisks = true
		d.warn("The deployment will stop unless root_device names the root disk by its serial number.")
	case root.Disk == nil && root.Recorded:
		d.ErasesUnknownDisks = true
		d.warn("The image goes to the disk of the last image, which the inventory does not list.")
	case root.Disk == nil:
		d.risk(d.unprotected, unknownRoot)
	case d.unmatched && root.Guessed:
		d.risk(isRoot, "While an entry of skip_block_devices matches no disk, the image needs root_device hints by serial number, or %s.", node.AllowUnmatchedSkips)
	default:
		d.mark(Written, isRoot)
		if rootdevice.IsArray(root.Disk) {
			d.risk(every, "The root disk is a software array, and the inventory does not show its members.")
		}
	}
}

const unknownRoot = "The inventory does not show which disk the agent chooses for the image."

// warnOfOthers names the nodes in use that would lose a disk (D4). It only warns, because the disk may have left since.
func (d *disks) warnOfOthers(m Machine) {
	for k := range d.skip.Disks {
		disk := d.Disks[k]
		if disk.Fate == Spared {
			continue
		}
		advice := "Take it from this machine."
		if disk.Fate == Erased {
			advice = "The erasure will stop unless you take it from this machine, or add it to skip_block_devices."
		}

		holder, unknown := d.forecast.Stake(k, m.Fleet)
		if holder != nil {
			d.warn("The disk %s also belongs to %s, which is in use. %s", disk.Name, clip(m.Mention(holder), valueBytes), advice)
		} else if unknown && disk.Fate == Erased {
			d.warn("No inspection has listed the remote disk %s. %s", disk.Name, advice)
		}
	}
}

func (d *disks) warnOfProtection() {
	if d.skip.Unchecked() {
		d.warn("%s", node.UncheckedSkips)
	}
	if len(d.skip.Unmatched) > 0 {
		d.warn("An entry of skip_block_devices matches no disk of the inventory, and protects none of them.")
	}
	if d.skip.ByName || len(d.skip.Nameless()) > 0 {
		d.warn("A protection rests on a device name, which may mean another disk at the next boot. Use a serial number or WWN.")
	}
}
