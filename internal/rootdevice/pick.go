// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"fmt"
	"slices"
	"strings"
)

// identities are the hints that mean the same disk after a reboot, the best first. A name like /dev/sda does not.
var identities = []string{"serial", "wwn_with_extension", "wwn", "by_path"}

// Pick finds the one disk of an inventory that a user means, and returns hints that match no other. The choice is an identity, a name, a
// model, "smallest" or "largest".
func Pick(inventory []any, properties map[string]any, choice string) (disk, hints map[string]any, err error) {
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
	found := meant(disks, skip, plain(choice))
	switch {
	case len(found) == 0:
		return nil, nil, fmt.Errorf("no disk matches %s: found %s", show(choice), labels(disks))
	case len(found) > 1:
		return nil, nil, fmt.Errorf("%d disks match %s: choose one of %s", len(found), show(choice), labels(found))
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

func meant(disks []map[string]any, skip SkipList, choice string) []map[string]any {
	if extreme := map[string]func([]float64) float64{"smallest": slices.Min[[]float64], "largest": slices.Max[[]float64]}[choice]; extreme != nil {
		usable := where(disks, func(d map[string]any) bool { return !skip.Skips(d) && number(d["size"]) >= smallest })
		if len(usable) == 0 {
			return nil
		}
		var sizes []float64
		for _, d := range usable {
			sizes = append(sizes, number(d["size"]))
		}
		size := extreme(sizes)
		return where(usable, func(d map[string]any) bool { return number(d["size"]) == size })
	}
	keys := append([]string{"name", "model"}, identities...)
	return where(disks, func(d map[string]any) bool {
		return slices.ContainsFunc(keys, func(key string) bool {
			return slices.ContainsFunc(texts(d[key]), func(v string) bool { return plain(v) == choice || plain(v) == "/dev/"+choice })
		})
	})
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
	_, value := inForce(properties, instance)
	return !empty(value)
}

// Label describes a disk to a user: "/dev/sda (447 GiB, serial S4EV)".
func Label(disk map[string]any) string {
	text := fmt.Sprintf("%.80s (%.0f GiB", append(texts(disk["name"]), "a disk")[0], number(disk["size"])/gibibyte)
	for _, key := range identities {
		if values := texts(disk[key]); len(values) > 0 {
			return fmt.Sprintf("%s, %s %.100s)", text, key, values[0])
		}
	}
	return text + ")"
}

func labels(disks []map[string]any) string {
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
