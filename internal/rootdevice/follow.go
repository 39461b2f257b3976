// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"fmt"
	"maps"
	"slices"
)

// Change is a machine's disks at two times. Either list may be nil.
type Change struct {
	Earlier []map[string]any // of its inventory, by which plans are made
	Present []map[string]any // as its running agent lists them
}

// Now returns the present device of an earlier disk; nil = it is gone, or cannot be recognized.
func (c Change) Now(disk map[string]any) map[string]any {
	return Find(Identity(disk, c.Earlier), c.Present)
}

// Before returns the earlier device of a present disk; nil = it is new, or cannot be recognized.
func (c Change) Before(disk map[string]any) map[string]any {
	return Find(Identity(disk, c.Present), c.Earlier)
}

// nowOrAlike is Now, but also recognizes a disk without an identity if it is the only one of its model and size, then and now.
func (c Change) nowOrAlike(disk map[string]any) map[string]any {
	if Identity(disk, c.Earlier) != nil {
		return c.Now(disk)
	}
	alike := func(d map[string]any) bool { return Size(d) == Size(disk) && plain(d["model"]) == plain(disk["model"]) }
	if now := where(c.Present, alike); len(now) == 1 && len(where(c.Earlier, alike)) == 1 {
		return now[0]
	}
	return nil
}

// byBoot reports whether a hint depends on the order in which the kernel has found the disks.
func (h hint) byBoot() bool { return h.name == "name" || h.name == "hctl" }

// Follow returns a node's properties with a skip list for this boot: it protects the disks that it has matched in the inventory, under
// their present names. It fails if a disk that was protected by its name cannot be found, and an unprotected one has that name now.
func (c Change) Follow(properties map[string]any) (map[string]any, error) {
	if !HasSkipList(properties) {
		return properties, nil
	}
	entries, _ := properties[SkipKey].([]any)
	var followed []any
	for _, entry := range entries {
		replacement, err := c.followEntry(entry)
		if err != nil {
			return nil, err
		}
		followed = append(followed, replacement...)
	}
	if slices.EqualFunc(entries, followed, func(a, b any) bool { return show(a) == show(b) }) {
		return properties, nil
	}
	properties = maps.Clone(properties)
	properties[SkipKey] = followed
	return properties, nil
}

// followEntry returns the entries that stand for one in this boot.
func (c Change) followEntry(entry any) ([]any, error) {
	hints, err := Parse(entry)
	if err != nil || !slices.ContainsFunc(c.Earlier, hints.Matches) { // a volume_name is no hint
		return []any{entry}, nil //nolint:nilerr // Check reports mistakes
	}
	var moved []any           // entries for its disks that it no longer matches
	var lost map[string]any   // one of its disks that was not found
	own := map[string]bool{}  // the present names of its disks
	rest := map[string]bool{} // those of the inventory's other disks
	for _, disk := range c.Earlier {
		now := c.nowOrAlike(disk)
		switch {
		case !hints.Matches(disk):
			rest[Name(now)] = true
		case now == nil:
			lost = disk
		default:
			own[Name(now)] = true
			if !hints.Matches(now) {
				moved = append(moved, map[string]any{"name": Name(now)})
			}
		}
	}
	// Only a name can have passed to another disk by chance. Any other hint describes what the operator wants to protect.
	tookName := func(d map[string]any) bool { return hints.Matches(d) && rest[Name(d)] && !own[Name(d)] }
	taken := slices.ContainsFunc(c.Present, tookName)
	renamed := taken || moved != nil
	if !slices.ContainsFunc(hints, hint.byBoot) || !renamed {
		return append([]any{entry}, moved...), nil
	}
	if taken && lost != nil {
		return nil, fmt.Errorf("%s of properties.%s has protected %s, which cannot be found, and another disk has that name now", show(entry), SkipKey, Label(lost))
	}
	for _, disk := range c.Present {
		if hints.Matches(disk) && !tookName(disk) {
			moved = append(moved, map[string]any{"name": Name(disk)})
		}
	}
	return moved, nil
}

// String shows both lists to a user.
func (c Change) String() string {
	if c.Earlier == nil {
		return "The agent lists " + labels(c.Present)
	}
	return fmt.Sprintf("The inventory has %s. The agent lists %s", labels(c.Earlier), labels(c.Present))
}
