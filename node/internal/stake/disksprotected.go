// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/rootdevice"
)

// An entry of skip_block_devices is pinned to the disks that it has matched. It protects them for as long as it stands,
// whatever they are called later (D2).

// mostPinBytes bounds the pins of one disk.
const mostPinBytes = 256

type skipEntry struct {
	given  any
	hints  rootdevice.Hints // nil = it names a software array, or has a mistake
	pin    string
	byBoot bool // it goes by names that hold for one boot
	isNew  bool // the stored record has no pin of it
}

func (e skipEntry) pinned(d *Disk) bool { return e.hints != nil && strings.Contains(d.Pins, e.pin) }
func (e skipEntry) matches(d *Disk) bool {
	return e.hints != nil && d.Listed != nil && e.hints.Matches(d.Listed)
}

// attach pins an entry to all paths to a disk.
func (d *Disks) attach(e skipEntry, disk *Disk) {
	for _, path := range d.all {
		if path.isPathTo(disk) && !e.pinned(path) && len(path.Pins) < mostPinBytes {
			path.Pins += e.pin
		}
	}
}

// readSkipList drops the pins of entries that are gone, and pins the new entries. A user may have taken a name from the
// inventory or from the last boot, so it protects both disks.
func (d *Disks) readSkipList() {
	given, _ := d.n.Properties[rootdevice.SkipKey].([]any)
	for _, entry := range given {
		hints, _ := rootdevice.Parse(entry)
		e := skipEntry{given: entry, hints: hints, pin: hints.Digest() + ",", byBoot: len(hints.ByBoot()) > 0}
		e.isNew = hints != nil && !slices.ContainsFunc(d.all, e.pinned)
		d.entries = append(d.entries, e)
	}

	for _, disk := range d.all {
		stored := *disk
		disk.Pins = ""
		for _, e := range d.entries {
			counts := disk.present() || !e.byBoot
			meant := e.isNew && counts && disk.everMatched(e.hints)
			if meant || e.pinned(&stored) {
				d.attach(e, disk)
			}
		}
	}
}

func (d *Disk) everMatched(hints rootdevice.Hints) bool {
	return hints.Matches(d.AsFirstListed()) || hints.Matches(d.Map())
}

// pinListed pins the entries to what they match in a listing, unless a name has only passed to another disk.
func (d *Disks) pinListed(newcomers []*Disk) {
	present := d.Present()
	for _, e := range d.entries {
		unbound := !slices.ContainsFunc(d.all, e.pinned) || e.isNew && !d.list.Inspected
		hasItsDisk := !e.isNew && e.hints.Spells("name", "hctl") && slices.ContainsFunc(present, e.pinned)
		for _, disk := range present {
			meant := !e.byBoot || unbound || (!hasItsDisk && slices.Contains(newcomers, disk))
			if e.pinned(disk) || meant && e.matches(disk) {
				d.attach(e, disk)
			}
		}
	}
}

// Properties returns those of the node with a skip list for the listing, which names the protected disks as they are
// called there. It fails if a disk that was protected by its name is missing, and an unprotected one has that name.
func (d *Disks) Properties() (map[string]any, error) {
	if d.entries == nil || d.Listed == nil {
		return d.n.Properties, nil
	}

	var list []any
	for _, e := range d.entries {
		followed, err := d.follow(e)
		if err != nil {
			return d.n.Properties, err
		}
		list = append(list, followed...)
	}
	return node.With(d.n.Properties, rootdevice.SkipKey, any(list)), nil
}

// follow returns the entries that stand for one in this boot.
func (d *Disks) follow(e skipEntry) (followed []any, _ error) {
	own := disksWhere(d.all, func(disk *Disk) bool { return disk.Listed != nil && e.pinned(disk) })
	matched := disksWhere(d.all, e.matches)
	passedOn := e.byBoot && slices.ContainsFunc(matched, func(disk *Disk) bool { return !e.pinned(disk) })

	lost := firstDisk(d.all, func(disk *Disk) bool { return disk.missing() && e.pinned(disk) })
	if passedOn && lost != nil && len(own) < len(matched) {
		text, _ := json.Marshal(e.given) // it was read from JSON
		return nil, fmt.Errorf("%.200s of properties.%s has protected %s, which cannot be found, and another disk has that name now",
			text, rootdevice.SkipKey, lost.Label())
	}

	stands := len(own) == 0 || len(matched) > 0 && !passedOn
	if stands {
		followed = append(followed, e.given)
	}
	for _, disk := range own {
		if !stands || !e.matches(disk) {
			followed = append(followed, map[string]any{"name": disk.Name})
		}
	}
	return followed, nil
}

// Namesakes returns two listed disks that one device name protects; nil = each name has meant only one.
func (d *Disks) Namesakes() (one, other *Disk) {
	for _, e := range d.entries {
		own := disksWhere(d.Present(), e.pinned)
		if e.hints.NamesDevice() && len(own) > 0 && !alone(own) {
			return own[0], firstDisk(own, func(disk *Disk) bool { return !disk.isPathTo(own[0]) })
		}
	}
	return nil, nil
}

// Departed returns the entries that may match nothing: each has had a disk, and no new disk can have taken its place.
func (d *Disks) Departed() (entries []any) {
	replaced := slices.ContainsFunc(d.Present(), func(disk *Disk) bool {
		return disk.Pins == "" && (disk.Has(node.DiskArrived) || disk.Content == node.DiskAdded)
	})
	for _, e := range d.entries {
		if !replaced && slices.ContainsFunc(d.all, e.pinned) {
			entries = append(entries, e.given)
		}
	}
	return entries
}

// Unprotected names the disks that a node protects, and would not with other properties. Where the record has no disk
// for an entry that goes, the entry stands for it.
func Unprotected(n *node.Node, properties map[string]any) (lost []string) {
	if reflect.DeepEqual(n.Properties[rootdevice.SkipKey], properties[rootdevice.SkipKey]) {
		return nil
	}

	changed := n.Clone()
	changed.Properties = properties
	before, after := RecallDisks(n, nil), RecallDisks(changed, nil)
	for at, disk := range before.all {
		if disk.Pins != "" && after.all[at].Pins == "" {
			lost = append(lost, disk.Label())
		}
	}

	for _, e := range before.entries {
		isSame := func(other skipEntry) bool { return reflect.DeepEqual(e.given, other.given) }
		if !slices.ContainsFunc(before.all, e.pinned) && !slices.ContainsFunc(after.entries, isSame) {
			text, _ := json.Marshal(e.given) // it was read from JSON
			lost = append(lost, "what matches "+string(text))
		}
	}
	return lost
}
