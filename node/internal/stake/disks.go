// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"cmp"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/rootdevice"
)

// Disks is the record of a node's disks, opened for a judgement or a change. Its methods never change the node.
type Disks struct {
	n       *node.Node
	list    node.DiskList // without its disks
	all     []*Disk
	entries []skipEntry

	Listed []any // the listing of Renew or Assume
}

// Disk is a disk of the record, together with what the agent lists.
type Disk struct {
	node.Disk
	Listed map[string]any // nil = it is missing
	Place  int            // in Disks.Listed

	wasPinned bool // in the stored record
}

// Label describes the disk to a user.
func (d *Disk) Label() string { return rootdevice.Label(d.Map()) }

// ID is what a user names the disk by.
func (d *Disk) ID() string { return cmp.Or(d.WWNID(), d.Serial) }

func (d *Disk) present() bool { return !d.Has(node.DiskMissing) }
func (d *Disk) missing() bool { return d.Has(node.DiskMissing) }
func (d *Disk) awaited() bool { return d.missing() && !d.Has(node.DiskRemoved) }

func holding(content node.DiskContent) func(*Disk) bool {
	return func(d *Disk) bool { return d.Content == content }
}

func disksWhere(disks []*Disk, keep func(*Disk) bool) []*Disk {
	return slices.DeleteFunc(slices.Clone(disks), func(d *Disk) bool { return !keep(d) })
}

// preferDisks narrows disks, unless none would be left.
func preferDisks(disks []*Disk, keep func(*Disk) bool) []*Disk {
	if kept := disksWhere(disks, keep); len(kept) > 0 {
		return kept
	}
	return disks
}

func firstDisk(disks []*Disk, wanted func(*Disk) bool) *Disk {
	if at := slices.IndexFunc(disks, wanted); at >= 0 {
		return disks[at]
	}
	return nil
}

// RecallDisks opens a node's record. If it has none, the disks of its inventory stand in; they may be nil.
func RecallDisks(n *node.Node, inventory []any) *Disks {
	d := &Disks{n: n, list: n.KnownDisks().Unpack()}
	if n.KnownDisks() == "" {
		d.list = deriveDisks(n, inventory)
	}
	for _, disk := range d.list.Disks {
		d.all = append(d.all, &Disk{Disk: disk, wasPinned: disk.Pins != ""})
	}
	d.list.Disks = nil

	d.readSkipList()
	return d
}

// deriveDisks makes a record from what earlier versions have stored.
func deriveDisks(n *node.Node, inventory []any) node.DiskList {
	disks := rootdevice.AgentDisks(inventory)
	written, hintsHold := n.WrittenDisk()
	root := rootdevice.Find(written.Identity, disks)

	list := node.DiskList{Inspected: disks != nil}
	if root == nil && written.Identity != nil {
		root = written.Identity
		disks = append(disks, root)
		list.Partial = !list.Inspected
	}
	for _, listed := range disks {
		disk := node.NewDisk(listed)
		switch {
		case root != nil && disk.Name == rootdevice.Name(root):
			disk.Content = node.DiskImage
		case root != nil || hasTenant(n):
			disk.Content = node.DiskUsed
		}
		list.Disks = append(list.Disks, disk)
	}

	if hintsHold {
		noteHints(&list, n)
	}
	built, err := time.Parse(time.DateTime, node.Text(n.RaidConfig["last_updated"]))
	if err == nil && built.After(n.InspectionFinishedAt) {
		list.Arrays = node.ArraysUsed
	}
	return list
}

func rootHints(n *node.Node) rootdevice.Hints {
	hints, _ := rootdevice.Parse(rootdevice.HintsInForce(n.Properties, n.InstanceInfo)) // a request with bad ones is refused
	return hints
}

func noteHints(list *node.DiskList, n *node.Node) {
	hints := rootHints(n)
	list.Hints = hints.Digest()
	list.NameHints = hints.ByBoot().Digest()
}

// Reinstalls reports whether a node has an instance, or is rebuilding it. 0.4.0 drops Node.Reinstalls, but keeps the verb.
func Reinstalls(n *node.Node) bool {
	flow := n.FlowUnderWay()
	return n.Deployed() || flow != nil && flow.Verb == node.VerbRebuild
}

func hasTenant(n *node.Node) bool {
	hasLeft := n.ProvisionState == node.Deleting || n.Machine.Copy().HadTenant
	return Reinstalls(n) || n.KeepsDisks() || hasLeft
}

// Record returns what the node must store.
func (d *Disks) Record() node.Disks {
	list := d.list
	list.Disks = make([]node.Disk, len(d.all))
	for k, disk := range d.all {
		list.Disks[k] = disk.Disk
	}
	return list.Pack()
}

// Present returns the disks of the newest listing.
func (d *Disks) Present() []*Disk { return disksWhere(d.all, (*Disk).present) }

// Awaited returns the disks that are missing, and not known to have left the machine.
func (d *Disks) Awaited() []*Disk { return disksWhere(d.all, (*Disk).awaited) }

// Outdated reports whether volumes may have been made or removed since the newest listing.
func (d *Disks) Outdated() bool { return d.list.Arrays != node.ArraysUnchanged }

// Assume stands in for Renew in a plan: the machine is taken to have the disks of the newest listing. They have the
// names of the inventory, unless two would share one.
func (d *Disks) Assume() {
	named := disksWhere(d.Present(), func(disk *Disk) bool { return disk.Name != "" })
	names := map[string]bool{}
	for _, disk := range named {
		names[disk.FirstName] = true
	}

	for k, disk := range named {
		if len(names) == len(named) {
			disk.Name = disk.FirstName
			disk.HCTL = disk.FirstHCTL
		}
		disk.Listed = disk.Map()
		disk.Place = k
		d.Listed = append(d.Listed, disk.Listed)
	}
}
