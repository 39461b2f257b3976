// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"slices"

	"ferrite/internal/rootdevice"
	"ferrite/node"
)

const nameTheRoot = `Name the root disk, as in {"serial": "..."}, in instance_info.root_device or properties.root_device`

// bindRoot gives the agent hints for the disk that the image must go to, where it might choose another by itself (D3).
func (b *binder) bindRoot() error {
	if written, ok := b.asked.WrittenDisk(); ok {
		disk := rootdevice.Find(written.Identity, b.Present)
		if disk == nil {
			return b.stop(nameTheRoot, "the last image was written to %s, which is gone", rootdevice.Label(written.Identity))
		}
		b.hint(disk)
		return nil
	}
	usual, _ := rootdevice.Choose(b.listing.Present, b.n.Properties, b.n.InstanceInfo) // the agent reports hints that match nothing
	if rootdevice.Identifies(b.n.Properties, b.n.InstanceInfo) {
		return b.checkUnused(usual)
	}
	if len(b.skip.Unmatched) > 0 && !b.listing.AllowUnmatched {
		return b.stop(nameTheRoot+". Or correct the entry, or set driver_info."+node.AllowUnmatchedSkips+" to true if that disk is meant to be absent",
			"%.400s of properties.%s matches no disk, so the image could go to the disk that it should protect", b.skip.Unmatched[0], rootdevice.SkipKey)
	}
	disk, err := b.plannedRoot(usual)
	if err != nil || disk == nil {
		return err
	}
	if rootdevice.IsArray(disk) {
		if b.exposedArrays() != nil && b.ownArrays() == 0 {
			return b.stop(nameTheRoot, "the image would go to the software array %s, which may lie on protected disks", rootdevice.Label(disk))
		}
		return nil
	}
	// Without hints, the agent takes its skip list from a lookup, which knows only the inventory. Otherwise it is left to choose, because a
	// site's ramdisk may have rules of its own.
	if !rootdevice.Same(disk, usual) || rootdevice.HasSkipList(b.n.Properties) && b.ownArrays() == 0 {
		b.hint(disk)
	}
	return b.checkUnused(disk)
}

// plannedRoot returns the disk that the plan has called written, or its replacement. usual is the agent's own choice, and may be nil.
func (b *binder) plannedRoot(usual map[string]any) (map[string]any, error) {
	planned, _ := rootdevice.Choose(b.listing.Inventory, b.asked.Properties, b.asked.InstanceInfo)
	named := b.Earlier != nil && rootdevice.Identity(planned, b.Earlier) != nil
	if !named || ArraysAreNewer(b.asked) || b.ownArrays() > 0 {
		return usual, nil
	}
	now := b.Now(planned)
	switch {
	case now != nil && rootdevice.Same(now, usual):
		return usual, nil
	case now != nil && b.reinstalls(): // an earlier version has installed the machine, and either disk may hold its data
		return nil, b.stop(nameTheRoot, "the plan has named %s, the agent would choose otherwise, and it is not recorded which disk has the system", rootdevice.Label(planned))
	case now != nil && b.chooseUnnamed([]map[string]any{now}) != nil:
		return now, nil
	case usual == nil || b.Before(usual) == nil && !rootdevice.Remote(usual): // a replacement
		return usual, nil
	}
	newDisks := slices.DeleteFunc(slices.Clone(b.Present), func(d map[string]any) bool {
		return b.Before(d) != nil || rootdevice.External(d) || rootdevice.Identity(d, b.Present) == nil
	})
	if replacement := b.chooseUnnamed(newDisks); replacement != nil && !b.reinstalls() {
		return replacement, nil
	}
	return nil, b.stop(nameTheRoot, "the plan has named %s, but the image would go to %s", rootdevice.Label(planned), rootdevice.Label(usual))
}

func (b *binder) chooseUnnamed(disks []map[string]any) map[string]any {
	return rootdevice.ChooseUnnamed(disks, b.n.Properties, b.n.InstanceInfo)
}

// hint names a present disk to the agent. A device name is good enough for a disk that has nothing else, since it is from this boot.
func (b *binder) hint(disk map[string]any) {
	hints := rootdevice.HintsFor(disk, b.Present)
	if hints == nil {
		hints = map[string]any{"name": rootdevice.Name(disk)}
	}
	b.n.InstanceInfo = node.With(b.n.InstanceInfo, rootdevice.HintsKey, hints)
}
