// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"slices"
	"strings"
	"time"

	"ferrite/internal/rootdevice"
	"ferrite/node"
	"ferrite/node/flowplan"
)

// disks decides the fates of a machine's disks.
type disks struct {
	*Loss
	node      *node.Node
	inventory []any
	skip      rootdevice.Protection
	rebuilt   bool // arrays have changed, so the inventory no longer shows what the agent sees
	software  bool // the machine has software arrays, whose members are listed as disks of their own
}

func newDisks(l *Loss, n *node.Node, inventory []any) *disks {
	d := &disks{Loss: l, node: n, inventory: inventory, skip: rootdevice.Protect(n.Properties, inventory)}
	d.rebuilt, d.software = arraysAreNewer(n), hasSoftwareArrays(n, d.skip.Disks)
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

// arraysAreNewer reports whether arrays were built or deleted after the last inspection.
func arraysAreNewer(n *node.Node) bool {
	changed, err := time.Parse(time.DateTime, text(n.RaidConfig["last_updated"]))
	return err == nil && changed.After(n.InspectionFinishedAt)
}

func hasSoftwareArrays(n *node.Node, disks []map[string]any) bool {
	listed := slices.ContainsFunc(disks, func(disk map[string]any) bool { return strings.HasPrefix(text(disk["name"]), "/dev/md") })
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
		if d.rebuilt = true; slices.Contains(members, true) {
			d.mark(Erased, func(k int) bool { return members[k] })
		} else {
			d.risk(every, "Step %s builds arrays on disks that the plan cannot name.", name)
		}
	case node.ChangesArrays:
		d.rebuilt = true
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
	switch {
	case d.software && slices.Contains(d.skip.Spared, true):
		d.risk(every, "A software array is erased also if it lies on a protected disk. Protect the array by its volume_name.")
	case d.rebuilt && d.DisksKnown:
		d.risk(every, "RAID arrays have changed since the last inspection, so the agent may see other disks. Inspect the node again.")
	}
}

func (d *disks) writeRoot() {
	if len(d.inventory) == 0 {
		return
	}
	root, _ := rootdevice.Choose(d.inventory, d.node.Properties, d.node.InstanceInfo)
	if root == nil || d.rebuilt || d.skip.Disks == nil {
		d.risk(d.unprotected, "The inventory does not show which disk the agent chooses for the image.")
		return
	}
	d.mark(Written, func(k int) bool { return d.skip.Disks[k]["name"] == root["name"] })
	if strings.HasPrefix(text(root["name"]), "/dev/md") {
		d.risk(every, "The root disk is a software array, and the inventory does not show its members.")
	}
}

func (d *disks) warnOfProtection() {
	if d.node.InstanceInfo[rootdevice.SkipKey] != nil {
		d.warn("skip_block_devices in instance_info protects nothing: move it to properties.")
	}
	if d.skip.Unchecked() {
		d.warn("%s", node.UncheckedSkips)
	}
	if len(d.skip.Unmatched) > 0 {
		d.warn("An entry of skip_block_devices matches no disk of the inventory, and protects none of them.")
	}
	if d.skip.ByName || len(d.skip.Nameless()) > 0 {
		d.warn("A protection rests on a device name, which may mean another disk at the next boot. Use a serial number or WWN.")
	}
	if len(d.skip.Arrays) > 0 {
		d.warn("The inventory does not show the software RAID volumes that skip_block_devices names. The agent spares their disks if it finds them.")
	}
}
