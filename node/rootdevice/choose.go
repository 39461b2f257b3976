// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Keys of a node's properties. The hints may also stand in instance_info, where they win.
const (
	HintsKey = "root_device"
	SkipKey  = "skip_block_devices"
)

// SmallestRoot is the least size of a disk that the agent takes without hints, in bytes.
const SmallestRoot = 4 * gibibyte

// SkipList describes the disks that the agent neither erases nor writes.
type SkipList []Hints

// ParseSkipList reads properties.skip_block_devices. Entries with volume_name mean software RAID volumes, which no inventory shows by
// that name; they are left out.
func ParseSkipList(value any) (SkipList, error) {
	if empty(value) {
		return nil, nil
	}
	entries, ok := value.([]any)
	if !ok {
		return nil, fmt.Errorf(`properties.%s is %s: wanted a list such as [{"serial": "S4EV"}]`, SkipKey, show(value))
	}
	var list SkipList
	for k, entry := range entries {
		object, _ := entry.(map[string]any)
		if len(object) == 0 {
			return nil, fmt.Errorf(`properties.%s, entry %d, is %s: wanted hints such as {"serial": "S4EV"}`, SkipKey, k+1, show(entry))
		}
		if _, ok := object["volume_name"]; ok {
			continue
		}
		hints, err := Parse(object)
		if err != nil {
			return nil, fmt.Errorf("properties.%s, entry %d: %w", SkipKey, k+1, err)
		}
		list = append(list, hints)
	}
	return list, nil
}

// Skips reports whether the list names a disk.
func (l SkipList) Skips(disk map[string]any) bool {
	return slices.ContainsFunc(l, func(h Hints) bool { return h.Matches(disk) })
}

// covered returns those of a machine's devices that the list names, or that are other paths to such a disk.
func (l SkipList) covered(disks []map[string]any) []bool {
	covered, volumes := make([]bool, len(disks)), map[string]bool{}
	for k, disk := range disks {
		covered[k] = l.Skips(disk)
		if covered[k] && volumeOf(disk) != "" {
			volumes[volumeOf(disk)] = true
		}
	}
	for k, disk := range disks {
		covered[k] = covered[k] || len(volumes) > 0 && volumes[volumeOf(disk)]
	}
	return covered
}

// HintsInForce returns the hints that the agent will use, as they are written; nil = there are none.
func HintsInForce(properties, instance map[string]any) any {
	if _, value := inForce(properties, instance); !empty(value) {
		return value
	}
	return nil
}

// inForce returns the hints that the agent will use, and the field that holds them.
func inForce(properties, instance map[string]any) (field string, value any) {
	if !empty(instance[HintsKey]) {
		return "instance_info." + HintsKey, instance[HintsKey]
	}
	return "properties." + HintsKey, properties[HintsKey]
}

func read(properties, instance map[string]any) (Hints, SkipList, error) {
	field, value := inForce(properties, instance)
	hints, err := Parse(value)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", field, err)
	}
	skip, err := ParseSkipList(properties[SkipKey])
	return hints, skip, err
}

// Check returns why the agent would refuse the hints in force or the skip list of a node. Either map may be nil.
func Check(properties, instance map[string]any) error {
	_, _, err := read(properties, instance)
	return err
}

// Choose returns the disk of an inventory that the agent will write: the first that matches the hints and is not skipped. If none
// matches, the error lists the disks. Without hints it is the smallest of at least 4 GiB, or nil for a machine that has no such disk.
func Choose(disks []any, properties, instance map[string]any) (map[string]any, error) {
	hints, skip, err := read(properties, instance)
	if err != nil {
		return nil, err
	}
	var all []map[string]any
	for _, d := range disks {
		if disk, ok := d.(map[string]any); ok {
			all = append(all, disk)
		}
	}
	if disk := choose(all, hints, skip); disk != nil || hints == nil {
		return disk, nil
	}
	field, value := inForce(properties, instance)
	return nil, fmt.Errorf("none of %d disks matches %s %s%s", len(disks), field, show(value), describe(disks, skip))
}

func choose(disks []map[string]any, hints Hints, skip SkipList) map[string]any {
	var fit []map[string]any
	for k, covered := range skip.covered(disks) {
		if !covered && hints.Matches(disks[k]) {
			fit = append(fit, disks[k])
		}
	}
	if len(hints) == 0 {
		fit = where(fit, func(d map[string]any) bool { return number(d["size"]) >= SmallestRoot })
		slices.SortStableFunc(fit, func(a, b map[string]any) int {
			return cmp.Or(cmp.Compare(number(a["size"]), number(b["size"])), cmp.Compare(plain(a["name"]), plain(b["name"])))
		})
	}
	if len(fit) == 0 {
		return nil
	}
	return fit[0]
}

// describe lists the first disks with their exact sizes, since a size hint without an operator must be met exactly.
func describe(disks []any, skip SkipList) string {
	const most = 8
	var all []string
	for _, d := range disks[:min(len(disks), most)] {
		disk, _ := d.(map[string]any)
		text := fmt.Sprintf("%s with %.6g GiB", show(disk["name"]), number(disk["size"])/gibibyte)
		if skip.Skips(disk) {
			text += " (skipped)"
		}
		all = append(all, text)
	}
	if len(disks) > most {
		all = append(all, "and more")
	}
	if len(all) == 0 {
		return ""
	}
	return ": found " + strings.Join(all, ", ")
}
