// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"fmt"
	"slices"

	"ferrite/node"
	"ferrite/node/internal/stake"
	"ferrite/node/rootdevice"
)

const nameTheRoot = `Name the disk that may be overwritten, as in {"serial": "..."}, in instance_info.root_device or ` +
	`properties.root_device (in Metal3, rootDeviceHints.serialNumber)`

const fitADisk = "Replace a failed root disk by an empty one, or choose a disk. " + nameTheRoot

const allowTheEntry = "If that disk is meant to be absent, set driver_info." + node.AllowUnmatchedSkips +
	" to true, or for all nodes the setting deploy." + node.AllowUnmatchedSkips

const correctTheEntry = ". Or correct the entry. " + allowTheEntry

// rootStops word the reasons. Each takes the label of a disk.
var rootStops = map[stake.RootStop]string{
	stake.RootProtected: "the last image was written to %s, which properties." + rootdevice.SkipKey + " protects",
	stake.RootGone:      "the root disk was %s, which is gone, and no new, empty disk fits the hints",
	stake.RootHasData: "the image would go to %s, which may hold data. " +
		"It is not recorded which disk has the system, and the disks do not show it: the root disk may have failed, or several may boot",
	stake.RootHintsOutdated: "the root device hints name %s, which is gone",
	stake.RootInDoubt:       "the name in the hints has passed from another disk to %s, which may hold data",
}

// bindRoot gives the agent hints for the disk that the image must go to, where it might choose another by itself (D3).
func (b *binder) bindRoot() error {
	if err := b.checkReturned(); err != nil {
		return err
	}

	look := func() rootdevice.Signatures { return nil }
	if b.listing.Look != nil {
		look = b.listing.Look
	}
	root := b.disks.Root(look)
	array := slices.IndexFunc(b.skip.Disks, rootdevice.IsArray)
	switch {
	case root.Stop == stake.RootHasData && array >= 0: // the serial number of a member would break its array
		advice := fmt.Sprintf(`If the system is on the software array, name that instead of a member, as in {"name": %q}. Otherwise: %s`,
			b.skip.Disks[array]["name"], fitADisk)
		return node.NoRootDiskError{Err: b.stop(advice, rootStops[root.Stop], root.Disk.Label())}
	case root.Stop == stake.RootGone, root.Stop == stake.RootHasData:
		return node.NoRootDiskError{Err: b.stop(fitADisk, rootStops[root.Stop], root.Disk.Label())}
	case root.Stop != 0:
		return b.stop(nameTheRoot, rootStops[root.Stop], root.Disk.Label())
	case root.Guessed && len(b.skip.Unmatched) > 0 && !b.listing.AllowUnmatched:
		return b.stop(nameTheRoot+correctTheEntry, "%s", unmatchedEntry(b.skip))
	case root.Disk == nil:
		return b.checkAgentsChoice()
	}

	if err := b.checkRoot(root.Disk); err != nil {
		return err
	}

	// Without hints, the agent takes its skip list from a lookup, which knows no present names. A first image is otherwise
	// left to the agent, because a site's ramdisk may have rules of its own.
	isFirst := root.Disk.Content != node.DiskImage && !stake.Reinstalls(b.asked)
	if !isFirst || rootdevice.HasSkipList(b.n.Properties) || !rootdevice.Same(root.Disk.Listed, b.agentsChoice()) {
		b.hint(root.Disk.Listed)
	}
	return nil
}

func unmatchedEntry(skip rootdevice.Protection) string {
	return fmt.Sprintf("%.400s of properties.%s matches no disk, so the image could go to the disk that it should protect",
		skip.Unmatched[0], rootdevice.SkipKey)
}

func (b *binder) agentsChoice() map[string]any {
	disk, _ := rootdevice.Choose(b.listing.Present, b.n.Properties, b.n.InstanceInfo) // the agent reports bad hints
	return disk
}

func (b *binder) checkAgentsChoice() error {
	choice := b.agentsChoice()
	return b.checkOwn(func(k int) bool { return rootdevice.Same(b.skip.Disks[k], choice) })
}

// checkRoot refuses a root disk through which the image would reach the data of others (D4).
func (b *binder) checkRoot(disk *stake.Disk) error {
	if disk.Content == node.DiskImage && stake.Reinstalls(b.asked) {
		return nil
	}

	chosen := rootdevice.Identifies(b.n.Properties, b.n.InstanceInfo)
	exposed := disk.IsArray() && b.exposedArrays() != nil && b.ownArrays() == 0
	if exposed && !chosen {
		return b.stop(nameTheRoot, "the image would go to the software array %s, which may lie on protected disks", disk.Label())
	}

	verdict := b.disks.Judge(disk, b.listing.Fleet)
	inUseHere := !disk.Has(node.DiskUnplanned) && (disk.Content == node.DiskImage || stake.Reinstalls(b.asked))
	if verdict.Row == stake.Unknown && (chosen || inUseHere) {
		return nil
	}
	return b.refusal(disk, verdict)
}

// hint names a present disk to the agent. A device name will do for one that has nothing else, since it is from this boot.
func (b *binder) hint(disk map[string]any) {
	hints := rootdevice.HintsFor(disk, b.skip.Disks)
	if hints == nil {
		hints = map[string]any{"name": rootdevice.Name(disk)}
	}
	b.n.InstanceInfo = node.With(b.n.InstanceInfo, rootdevice.HintsKey, hints)
}
