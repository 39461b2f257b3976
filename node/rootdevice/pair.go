// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

// Pair finds the disks of a machine's present listing in an earlier one. It returns the earlier place of each, where
// -1 = it is new, and which earlier disks were found. All paths to a volume count as one disk.
func Pair(earlier, present []*Device) (places []int, found []bool) {
	before, now := volumesOf(earlier), volumesOf(present)
	for _, way := range pairings {
		way.apply(before, now)
	}

	places = make([]int, len(present))
	for _, v := range now {
		for k, path := range v.paths {
			places[path] = -1
			if v.partner != nil {
				places[path] = v.partner.paths[min(k, len(v.partner.paths)-1)]
			}
		}
	}

	found = make([]bool, len(earlier))
	for _, v := range before {
		for _, path := range v.paths {
			found[path] = v.partner != nil
		}
	}
	return places, found
}

// volume is a disk with the places of all paths to it.
type volume struct {
	*Device
	serial, wwn string
	paths       []int
	partner     *volume // in the other listing
}

type pairKey [3]string

func volumesOf(devices []*Device) (all []*volume) {
	byID := make(map[pairKey]*volume, len(devices))
	for k, d := range devices {
		v := &volume{Device: d, serial: d.SerialID(), wwn: d.WWNID(), paths: []int{k}}
		id := pairKey{v.wwn, v.serial, v.Size}
		showsPaths := v.wwn != "" || v.serial != "" && v.Remote()
		if first := byID[id]; first != nil && showsPaths {
			first.paths = append(first.paths, k)
			continue
		}
		byID[id] = v
		all = append(all, v)
	}
	return all
}

// pairing is one way to recognize a disk among those that are left.
type pairing struct {
	key    func(*volume) pairKey
	agrees func(a, b *volume) bool
	byName bool // if both listings have equally many disks with a key, their names tell them apart
}

// pairings are tried in order, the surest first.
var pairings = []pairing{
	{ // nothing has changed
		key:    func(v *volume) pairKey { return pairKey{v.wwn, v.serial, v.Size} },
		agrees: func(a, _ *volume) bool { return a.wwn != "" || a.serial != "" },
	},
	{ // the WWN has stayed
		key:    func(v *volume) pairKey { return pairKey{v.wwn} },
		agrees: func(a, _ *volume) bool { return a.wwn != "" },
	},
	{ // the serial number has stayed
		key:    func(v *volume) pairKey { return pairKey{v.serial, v.Size} },
		agrees: func(a, b *volume) bool { return a.serial != "" && mayBeOne(a, b) },
	},
	{ // a disk of the same kind is in the same slot
		key:    func(v *volume) pairKey { return pairKey{v.Size, v.Model, v.Path} },
		agrees: func(a, b *volume) bool { return a.Path != "" && mayBeOne(a, b) },
	},
	{ // only its kind and its name are left
		key:    func(v *volume) pairKey { return pairKey{v.Size, v.Model} },
		agrees: mayBeOne,
		byName: true,
	},
	{ // it was resized
		key:    func(v *volume) pairKey { return pairKey{v.serial, v.Model, v.Path} },
		agrees: func(a, b *volume) bool { return a.serial+a.Path != "" && spelledAlike(a.wwn, b.wwn) },
	},
}

// mayBeOne reports whether the IDs of two disks allow that. Kernels derive the WWN of a local disk in several ways.
func mayBeOne(a, b *volume) bool {
	keepsSerial := a.serial != "" && a.serial == b.serial && !b.OnSAN()
	return keepsSerial || spelledAlike(a.serial, b.serial) && spelledAlike(a.wwn, b.wwn)
}

func (p pairing) apply(before, now []*volume) {
	candidates := p.groups(before)
	for key, group := range p.groups(now) {
		alone := len(group) == 1
		if len(candidates[key]) != len(group) || !alone && !p.byName {
			continue
		}
		for _, b := range group {
			for _, a := range candidates[key] {
				if (alone || a.Name == b.Name) && p.agrees(a, b) {
					a.partner, b.partner = b, a
				}
			}
		}
	}
}

func (p pairing) groups(volumes []*volume) map[pairKey][]*volume {
	groups := map[pairKey][]*volume{}
	for _, v := range volumes {
		if v.partner == nil {
			key := p.key(v)
			groups[key] = append(groups[key], v)
		}
	}
	return groups
}
