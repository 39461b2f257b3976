// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"slices"

	"ferrite/internal/rootdevice"
	"ferrite/node"
)

// smallestArray leaves out the mirror of the EFI partition, which the agent adds to an installation on a software array.
const smallestArray = 1 << 30

// coverArrays keeps an erasure from reaching a protected disk through a software array (D4). The agent does not say which disks an array
// lies on. So each array must be accounted for: by the node's RAID configuration, or by an entry with volume_name.
func (b *binder) coverArrays() error {
	arrays := b.exposedArrays()
	own, named := b.ownArrays(), len(b.skip.Arrays)
	if len(arrays) > own+named {
		return b.arrayStop(arrays[0])
	}
	if own > 0 || arrays == nil { // only the agent can tell one kind from the other
		return nil
	}
	entries, _ := b.n.Properties[rootdevice.SkipKey].([]any)
	for _, array := range arrays { // agent 10.2 reads volume_name only when it deletes arrays
		entries = append(slices.Clip(entries), map[string]any{"name": rootdevice.Name(array)})
	}
	b.n.Properties = node.With(b.n.Properties, rootdevice.SkipKey, entries)
	return nil
}

func (b *binder) arrayStop(array map[string]any) error {
	return b.stop(`To keep the array, add {"volume_name": "NAME"} to properties.`+rootdevice.SkipKey+
		". If it is to be destroyed, run the step raid.delete_configuration first",
		"the software array %s may lie on protected disks, and no entry covers it", rootdevice.Label(array))
}

// exposedArrays returns the arrays that the skip list does not match, if it protects any disk.
func (b *binder) exposedArrays() (arrays []map[string]any) {
	protects := false
	for k, disk := range b.skip.Disks {
		switch {
		case !rootdevice.IsArray(disk):
			protects = protects || b.skip.Spared[k]
		case !b.skip.Spared[k] && rootdevice.Size(disk) >= smallestArray:
			arrays = append(arrays, disk)
		}
	}
	if !protects {
		return nil
	}
	return arrays
}

// ownArrays counts the software arrays of the node's RAID configuration that lie on no protected disk.
func (b *binder) ownArrays() (count int) {
	volumes, _ := b.asked.RaidConfig["logical_disks"].([]any)
	for _, volume := range volumes {
		members := rootdevice.ArrayMembers(map[string]any{"logical_disks": []any{volume}}, b.skip.Disks)
		onProtected := false
		for k, member := range members {
			onProtected = onProtected || member && b.skip.Spared[k]
		}
		if slices.Contains(members, true) && !onProtected {
			count++
		}
	}
	return count
}
