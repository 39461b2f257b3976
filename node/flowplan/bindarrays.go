// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"fmt"
	"slices"

	"ferrite/node"
	"ferrite/node/rootdevice"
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
	if arrays == nil {
		return nil
	}
	if own > 0 { // only the agent can tell one kind from the other
		return b.checkAgentSpares(arrays)
	}
	entries, _ := b.n.Properties[rootdevice.SkipKey].([]any)
	for _, array := range arrays { // agent 10.2 reads volume_name only when it deletes arrays
		entries = append(slices.Clip(entries), map[string]any{"name": rootdevice.Name(array)})
	}
	b.n.Properties = node.With(b.n.Properties, rootdevice.SkipKey, entries)
	return nil
}

// checkAgentSpares refuses to leave a volume_name to an agent that would not find its array.
func (b *binder) checkAgentSpares(exposed []map[string]any) error {
	volumes, _ := b.asked.RaidConfig["logical_disks"].([]any)
	if slices.ContainsFunc(volumes, b.isMisnamed) {
		return b.stop("Give the volume_name that the array has in the node's raid_config",
			"a software array lies on protected disks, and no entry of properties.%s has its name", rootdevice.SkipKey)
	}

	unmatched := len(b.skip.Arrays)
	for k, disk := range b.skip.Disks {
		if b.skip.Spared[k] && rootdevice.IsArray(disk) {
			unmatched--
		}
	}
	if unmatched <= 0 || sparesVolumes(b.asked) {
		return nil
	}
	return b.stop(`Use a ramdisk with agent 11.3 or later, or add the array's device to the list too, as in {"name": "/dev/md127"}`,
		"this agent ignores volume_name in properties.%s, and would erase all software arrays, such as %s",
		rootdevice.SkipKey, rootdevice.Label(exposed[0]))
}

// correctedBuilds has the first corrected development build of the two releases that began before the correction.
var correctedBuilds = map[[3]int]int{{11, 2, 1}: 3, {11, 3, 0}: 7}

// sparesVolumes reports whether the erasures of a node's agent heed volume_name. They do in all releases after 11.2.0.
func sparesVolumes(n *node.Node) bool {
	var release [3]int
	var build int
	version := node.Text(n.DriverInternalInfo[node.AgentVersionKey])
	parts, _ := fmt.Sscanf(version, "%d.%d.%d.dev%d", &release[0], &release[1], &release[2], &build) // a release has three
	isEarlyBuild := parts == 4 && build < correctedBuilds[release]
	return slices.Compare(release[:], []int{11, 2, 0}) > 0 && !isEarlyBuild
}

func (b *binder) arrayStop(array map[string]any) error {
	return b.stop(`To keep the array, add {"volume_name": "NAME"} to properties.`+rootdevice.SkipKey+
		". If it is to be destroyed, run the step raid.delete_configuration first",
		"the software array %s may lie on protected disks, and no entry covers it", rootdevice.Label(array))
}

// exposedArrays returns the arrays that the skip list does not match, if it protects any disk or needs Ferrite to spare an array.
func (b *binder) exposedArrays() (arrays []map[string]any) {
	protects := len(b.skip.Arrays) > 0 && !sparesVolumes(b.asked)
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

// ownArrays counts the software arrays of the node's RAID configuration that are not protected.
func (b *binder) ownArrays() (count int) {
	volumes, _ := b.asked.RaidConfig["logical_disks"].([]any)
	for _, volume := range volumes {
		if found, onProtected := b.place(volume); found && !onProtected && !b.isNamed(volume) {
			count++
		}
	}
	return count
}

// place reports whether a volume of the RAID configuration is a software array on the listed disks, and on a protected one.
func (b *binder) place(volume any) (found, onProtected bool) {
	for k, member := range rootdevice.ArrayMembers(map[string]any{"logical_disks": []any{volume}}, b.skip.Disks) {
		found = found || member
		onProtected = onProtected || member && b.skip.Spared[k]
	}
	return found, onProtected
}

func volumeName(object any) string {
	members, _ := object.(map[string]any)
	return node.Text(members["volume_name"])
}

func (b *binder) isNamed(volume any) bool {
	entries, _ := b.n.Properties[rootdevice.SkipKey].([]any)
	name := volumeName(volume)
	return name != "" && slices.ContainsFunc(entries, func(entry any) bool { return volumeName(entry) == name })
}

// isMisnamed reports whether the list has names of arrays, and lacks that of one on protected disks.
func (b *binder) isMisnamed(volume any) bool {
	_, onProtected := b.place(volume)
	hasOtherName := volumeName(volume) != "" && !b.isNamed(volume)
	return onProtected && len(b.skip.Arrays) > 0 && hasOtherName
}
