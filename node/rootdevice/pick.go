// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// identities are the hints that mean the same disk after a reboot, the best first. A name like /dev/sda does not.
var identities = []string{"serial", "wwn_with_extension", "wwn", "by_path"}

// Pick finds the one disk of an inventory that a user means, and returns hints that match no other. The choice is an identity, a name, a
// model, [Smallest] or "largest".
func Pick(inventory []any, properties map[string]any, choice string) (disk, hints map[string]any, err error) {
	return PickFor(inventory, properties, choice, 0)
}

// Smallest chooses the smallest disk that has room. It passes over external disks while a local one has room.
const Smallest = "smallest"

// ErrNoMatch says that an inventory has no disk for a user's choice.
var ErrNoMatch = errors.New("no disk matches")

var (
	serialForm = regexp.MustCompile(`^[a-z0-9][\w .:-]*$`)
	otherForms = regexp.MustCompile(`^(smallest|largest|[hsv]d[a-z]+|nvme\d+n\d+|0x.*)$`)
)

// MayBeSerial reports whether a user's choice has the form of a serial number, and not of a size, name, path or WWN.
func MayBeSerial(choice string) bool {
	return serialForm.MatchString(plain(choice)) && !otherForms.MatchString(plain(choice))
}

// IsIdentity reports whether a user's choice is the serial number, WWN or path of a disk.
func IsIdentity(disk map[string]any, choice string) bool {
	return hasText(disk, identities, plain(choice))
}

func hasText(disk map[string]any, keys []string, choice string) bool {
	return slices.ContainsFunc(keys, func(key string) bool {
		return slices.ContainsFunc(texts(disk[key]), func(v string) bool { return plain(v) == choice || plain(v) == "/dev/"+choice })
	})
}

// PickFor is Pick for an image that needs so many bytes. If no disk has room, [Smallest] chooses as if the size were not known.
func PickFor(inventory []any, properties map[string]any, choice string, need int64) (disk, hints map[string]any, err error) {
	skip, err := ParseSkipList(properties[SkipKey])
	if err != nil {
		return nil, nil, err
	}
	var disks []map[string]any
	for _, d := range inventory {
		if disk, ok := d.(map[string]any); ok {
			disks = append(disks, disk)
		}
	}
	found := meant(disks, skip, plain(choice), need)
	switch {
	case len(found) == 0:
		return nil, nil, fmt.Errorf("%w %s: found %s", ErrNoMatch, show(choice), Labels(disks))
	case len(found) > 1:
		return nil, nil, fmt.Errorf("%d disks match %s: choose one of %s", len(found), show(choice), Labels(found))
	case skip.Skips(found[0]):
		return nil, nil, fmt.Errorf("%s is protected by properties.%s", Label(found[0]), SkipKey)
	}
	disk = found[0]
	for _, key := range identities {
		for _, value := range texts(disk[key]) {
			hints = map[string]any{key: value}
			if h, err := Parse(hints); err == nil && operatorOf(plain(value)) == "" && len(where(disks, h.Matches)) == 1 {
				return disk, hints, nil
			}
		}
	}
	return nil, nil, fmt.Errorf("%s has no serial number, WWN or path of its own, and its name may change at the next boot: set properties.%s instead", Label(disk), HintsKey)
}

// bySize returns the disks of the least or the greatest size.
func bySize(disks []map[string]any, extreme func([]int64) int64) []map[string]any {
	if len(disks) == 0 {
		return nil
	}
	var sizes []int64
	for _, d := range disks {
		sizes = append(sizes, Size(d))
	}
	size := extreme(sizes)
	return where(disks, func(d map[string]any) bool { return Size(d) == size })
}

// prefer narrows disks, unless none would be left.
func prefer(disks []map[string]any, keep func(map[string]any) bool) []map[string]any {
	if kept := where(disks, keep); len(kept) > 0 {
		return kept
	}
	return disks
}

func meant(disks []map[string]any, skip SkipList, choice string, need int64) []map[string]any {
	usable := where(disks, func(d map[string]any) bool { return !skip.Skips(d) && Size(d) >= SmallestRoot })
	switch choice {
	case Smallest:
		roomy := prefer(usable, func(d map[string]any) bool { return Size(d) >= need })
		return bySize(prefer(roomy, func(d map[string]any) bool { return !External(d) }), slices.Min)
	case "largest":
		return bySize(usable, slices.Max)
	}
	keys := append([]string{"name", "model"}, identities...)
	return where(disks, func(d map[string]any) bool { return hasText(d, keys, choice) })
}

func where(disks []map[string]any, keep func(map[string]any) bool) []map[string]any {
	return slices.DeleteFunc(slices.Clone(disks), func(d map[string]any) bool { return !keep(d) })
}

// texts returns the values of a disk's field, which may be a list.
func texts(field any) (all []string) {
	const most = 4 // each is compared with all disks
	list, ok := field.([]any)
	if !ok {
		list = []any{field}
	}
	for _, v := range list[:min(len(list), most)] {
		if text, _ := v.(string); strings.TrimSpace(text) != "" {
			all = append(all, strings.TrimSpace(text))
		}
	}
	return all
}

// HasHints reports whether a node has hints for its root disk.
func HasHints(properties, instance map[string]any) bool {
	return HintsInForce(properties, instance) != nil
}

// Labels describes the first of some disks to a user.
func Labels(disks []map[string]any) string {
	const most = 8
	var all []string
	for _, disk := range disks[:min(len(disks), most)] {
		all = append(all, Label(disk))
	}
	if len(disks) > most {
		all = append(all, fmt.Sprintf("and %d more", len(disks)-most))
	}
	return strings.Join(all, ", ")
}
