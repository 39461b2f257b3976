// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Protection is a node's skip list, resolved against its inventory.
//
// The agent matches each partition against the list by itself, and a partition has neither the name, the model nor the size of its disk.
// So the agent must get further entries, or it erases the signatures on the partitions of a disk that it spares.
type Protection struct {
	Disks     []map[string]any // as the agent sees them; nil = not known
	Spared    []bool           // for each of Disks; all paths to a disk are spared together
	Unmatched []string         // the entries that match none of Disks, as JSON
	Arrays    []string         // the software RAID volumes that the list names, as JSON
	BySize    bool             // an unmatched entry wants an exact size
	ByName    bool             // an entry names a device, which may be another disk at the next boot

	entries []any
}

// AgentDisks returns the disks of an inventory if an agent has listed them; nil otherwise. A BMC lists drives under other names, and
// also those behind a RAID controller.
func AgentDisks(inventory []any) (disks []map[string]any) {
	for _, d := range inventory {
		disk, _ := d.(map[string]any)
		if name, _ := disk["name"].(string); !strings.HasPrefix(name, "/dev/") {
			return nil
		}
		disks = append(disks, disk)
	}
	return disks
}

// HasSkipList reports whether a node protects disks.
func HasSkipList(properties map[string]any) bool {
	return properties[SkipKey] != nil && !empty(properties[SkipKey])
}

// Protect resolves a node's skip list. inventory is its list of disks, nil = it has none. A list that ParseSkipList refuses protects nothing.
// The entries in absent may match nothing.
func Protect(properties map[string]any, inventory []any, absent ...any) Protection {
	p := Protection{Disks: AgentDisks(inventory)}
	p.Spared = make([]bool, len(p.Disks))
	if !HasSkipList(properties) {
		return p
	}
	list, err := ParseSkipList(properties[SkipKey])
	if err != nil {
		return p
	}
	p.Spared = list.covered(p.Disks)
	p.entries, _ = properties[SkipKey].([]any)
	for _, e := range p.entries {
		entry, _ := e.(map[string]any)
		if name, isArray := entry["volume_name"]; isArray {
			p.Arrays = append(p.Arrays, show(name))
			continue
		}
		excused := slices.ContainsFunc(absent, func(other any) bool { return reflect.DeepEqual(other, e) })
		if p.Disks != nil && !excused && !slices.ContainsFunc(p.Disks, list[0].Matches) {
			p.Unmatched = append(p.Unmatched, show(entry))
			p.BySize = p.BySize || slices.ContainsFunc(list[0], hint.isExactSize)
		}
		p.ByName, list = p.ByName || list[0].NamesDevice(), list[1:]
	}
	return p
}

// Unchecked reports whether the list has entries for disks, and there is no inventory to resolve them.
func (p Protection) Unchecked() bool { return p.Disks == nil && len(p.entries) > len(p.Arrays) }

// NamedAsRoot returns the spared disk that the root device hints identify, unless they match another disk too; nil = there is none.
// The agent would find no disk for the image.
func (p Protection) NamedAsRoot(properties, instance map[string]any) map[string]any {
	hints, _, err := read(properties, instance)
	if err != nil || !Identifies(properties, instance) || p.matchesOthers(hints) {
		return nil
	}
	if k := slices.IndexFunc(p.Disks, hints.Matches); k >= 0 {
		return p.Disks[k]
	}
	return nil
}

// partitionKeys are the hints that a partition shares with its disk.
var partitionKeys = []string{"serial", "wwn", "wwn_with_extension"}

// identity returns the entries that match a spared disk and its partitions under any name, and no disk that is to be erased. The volumes
// of a RAID controller, and the namespaces of an NVMe drive, may all have one serial number.
func (p Protection) identity(disk map[string]any) (entries []any) {
	for _, key := range partitionKeys {
		for _, value := range texts(disk[key]) {
			entry := map[string]any{key: value}
			hints, err := Parse(entry)
			if err == nil && operatorOf(plain(value)) == "" && !p.matchesOthers(hints) {
				entries = append(entries, entry)
			}
		}
	}
	return entries
}

func (p Protection) matchesOthers(hints Hints) bool {
	for k, disk := range p.Disks {
		if !p.Spared[k] && hints.Matches(disk) {
			return true
		}
	}
	return false
}

// Nameless returns the names of the spared disks without a serial number or WWN of their own. Only those names protect their partitions.
func (p Protection) Nameless() (names []string) {
	for k, disk := range p.Disks {
		if p.Spared[k] && p.identity(disk) == nil {
			names = append(names, plain(disk["name"]))
		}
	}
	return names
}

// Additions returns the entries that the agent needs beyond the list, so that it spares partitions and renamed disks, too.
func (p Protection) Additions() (more []any) {
	known := map[string]bool{}
	for _, e := range p.entries {
		known[show(e)] = true
	}
	add := func(entries []any) {
		for _, e := range entries {
			if key := show(e); !known[key] {
				known[key], more = true, append(more, e)
			}
		}
	}
	for k, disk := range p.Disks {
		if p.Spared[k] {
			add(p.identity(disk))
		}
	}
	for _, name := range slices.Concat(p.Nameless(), p.namedDisks()) {
		add(partitionsOf(name))
	}
	return more
}

// namedDisks returns the device names that the list spells out, unless the inventory shows that such a disk is not spared. The agent
// spares whichever disk has the name when it boots.
func (p Protection) namedDisks() (names []string) {
	for _, e := range p.entries {
		entry, _ := e.(map[string]any)
		if entry["name"] == nil || entry["volume_name"] != nil {
			continue
		}
		operator, values := split(plain(entry["name"]))
		spellsNames := operator == "" || operator == "s==" || operator == "<or>"
		for _, name := range values {
			if spellsNames && !p.matchesOthers(Hints{{name: "name", operator: "s==", values: []string{escape(name)}}}) {
				names = append(names, name)
			}
		}
	}
	return names
}

// partitionsOf returns entries that match the kernel's names for the partitions of a disk: /dev/sdb1 and /dev/sdb12, but not /dev/sdba.
func partitionsOf(disk string) (entries []any) {
	if strings.TrimRight(disk, "0123456789") != disk {
		return []any{map[string]any{"name": "<in> " + disk + "p"}}
	}
	for digit := 1; digit <= 9; digit++ {
		entries = append(entries, map[string]any{"name": fmt.Sprintf("<in> %s%d", disk, digit)})
	}
	return entries
}

// ForAgent returns a node's properties with the skip list that its agent needs. inventory is called only if the node has such a list.
func ForAgent(properties map[string]any, inventory func() []any) map[string]any {
	if !HasSkipList(properties) {
		return properties
	}
	p := Protect(properties, inventory())
	entries := slices.Concat(p.entries, p.Additions())
	if entries = append(entries, forLists(entries)...); len(entries) == len(p.entries) {
		return properties
	}
	properties = maps.Clone(properties)
	properties[SkipKey] = entries
	return properties
}

// forLists returns the entries with a serial number or WWN in a second form. When agent 10.2 chooses the root disk, it has a list of
// each for a disk, and compares the entry with that list's text, like ['S1', 'S1']. So it would write the image to a protected disk.
func forLists(entries []any) (more []any) {
	for _, e := range entries {
		entry, _ := e.(map[string]any)
		quoted := maps.Clone(entry)
		for _, key := range []string{"serial", "wwn"} {
			if entry[key] == nil {
				continue
			}
			if operator, values := split(plain(entry[key])); len(values) == 1 && (operator == "" || operator == "s==") {
				quoted[key] = "<in> '" + values[0] + "'"
			}
		}
		if show(quoted) != show(entry) {
			more = append(more, quoted)
		}
	}
	return more
}

// Labels describes the disks to a user.
func (p Protection) Labels() string { return Labels(p.Disks) }

// ArrayMembers returns for each disk whether the agent builds a software array of a RAID configuration on it. The agent does not read
// the skip list for that.
func ArrayMembers(config map[string]any, disks []map[string]any) []bool {
	members := make([]bool, len(disks))
	volumes, _ := config["logical_disks"].([]any)
	for _, v := range volumes {
		volume, _ := v.(map[string]any)
		if volume["controller"] != "software" {
			continue
		}
		wanted, _ := volume["physical_disks"].([]any)
		taken := make([]bool, len(disks))
		for _, w := range wanted {
			takeFirst(w, disks, taken)
		}
		for k := range members {
			members[k] = members[k] || taken[k] || len(wanted) == 0
		}
	}
	return members
}

// takeFirst marks the first disk that matches some hints and is not taken yet.
func takeFirst(wanted any, disks []map[string]any, taken []bool) {
	hints, err := Parse(wanted)
	for k, disk := range disks {
		if err == nil && !taken[k] && hints.Matches(disk) {
			taken[k] = true
			return
		}
	}
}
