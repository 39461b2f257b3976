// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"maps"
	"reflect"
	"slices"

	"ferrite/node"
	"ferrite/node/rootdevice"
	"ferrite/persistence"
)

// diskSources is what the keys of a node's disks are made from.
type diskSources struct {
	record   node.Disks
	skipList any

	// Earlier versions have kept no record. Their nodes in use have these instead.
	deployed  any
	inspected int64 // Unix time of the inventory; 0 = none counts
}

func diskSourcesOf(n *node.Node) diskSources {
	s := diskSources{record: n.KnownDisks(), skipList: n.Properties[rootdevice.SkipKey]}
	if s.record == "" && n.KeepsDisks() {
		s.deployed = n.DriverInternalInfo[node.DeployedKey]
		s.inspected = max(n.InspectionFinishedAt.Unix(), 0)
	}
	return s
}

func (s diskSources) equal(other diskSources) bool {
	sameDisks := s.record == other.record && s.inspected == other.inspected
	return sameDisks && reflect.DeepEqual(s.skipList, other.skipList) && reflect.DeepEqual(s.deployed, other.deployed)
}

// putDisks indexes the disks that a node has or protects.
func (x *identities) putDisks(number uint32, n *node.Node) {
	entry, sources := &x.entries[number], diskSourcesOf(n)
	unchanged := entry.sources.equal(sources)
	entry.sources = sources // also if they are equal, so that the older copy can be freed
	entry.keepsDisks = n.KeepsDisks()
	if unchanged {
		return
	}

	disks := sources.record.Unpack().Disks
	if sources.deployed != nil {
		written, _ := n.WrittenDisk()
		disks = append(disks, node.NewDisk(written.Identity))
	}
	x.setDiskKeys(number, appendKeys(diskKeys(disks), rootdevice.ProtectedIDs(n.Properties)...))

	delete(x.unread, n.UUID)
	if sources.inspected != 0 {
		x.unread[n.UUID] = sources.inspected
	}
}

func (x *identities) setDiskKeys(number uint32, keys []uint32) {
	keys = uniqueKeys(keys)
	x.table.replace(number, x.entries[number].diskKeys, keys)
	x.entries[number].diskKeys = keys
}

func diskKeys(disks []node.Disk) (keys []uint32) {
	for _, disk := range disks {
		keys = appendKeys(keys, disk.SerialID(), disk.WWNID())
	}
	return keys
}

// DiskUsers returns the nodes in use, of other machines, that may have or protect a disk (D4).
func (e *SharedBMCs) DiskUsers(n *node.Node, disk *rootdevice.Device) []*node.Node {
	if disk.Remote() {
		e.readInventories()
	}

	keys := appendKeys(nil, disk.SerialID(), disk.WWNID(), disk.WWN) // a skip list may have the short WWN
	users := e.find(n, keys, func(entry *indexEntry) bool { return entry.keepsDisks })
	if len(users) == 0 {
		return nil
	}

	machine := e.drivers.MachineOf(n)
	otherWays, _ := e.otherWays(n)
	return slices.DeleteFunc(users, func(user *node.Node) bool { // the gate decides between the nodes of one machine
		samePlace := machine != "" && e.drivers.MachineOf(user) == machine
		return samePlace || slices.ContainsFunc(otherWays, func(way *node.Node) bool { return way.UUID == user.UUID })
	})
}

// readInventories indexes the disks of the nodes in use that have no record of them. Inventories lie on the conductor's
// disk, so each is read once, and only at a site that has remote disks.
func (e *SharedBMCs) readInventories() {
	e.reading.Lock()
	defer e.reading.Unlock()

	e.mu.RLock()
	unread := maps.Clone(e.identities.unread)
	e.mu.RUnlock()

	for uuid, inspected := range unread {
		keys := diskKeys(node.DisksOf(persistence.DisksOf(e.store, uuid)).Unpack().Disks)

		e.mu.Lock()
		if x := &e.identities; x.unread[uuid] == inspected {
			number := x.numbers[uuid]
			x.setDiskKeys(number, append(keys, x.entries[number].diskKeys...))
			delete(x.unread, uuid)
		}
		e.mu.Unlock()
	}
}
