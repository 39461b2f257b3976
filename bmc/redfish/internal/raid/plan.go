// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raid

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"ferrite/bmc/redfish/resource"
)

const (
	gibibyte        = 1 << 30
	maxLogicalDisks = 64
	maxPlacements   = 10_000 // that the search tries
)

// raidLevel says how many drives a level takes and how many of them hold data (spec redfish-driver.md section 8).
type raidLevel struct {
	raidType      string
	least, parity int
	even, mirror  bool
}

var raidLevels = map[string]raidLevel{
	"0": {"RAID0", 1, 0, false, false}, "1": {"RAID1", 2, 0, true, true}, "5": {"RAID5", 3, 1, false, false}, "6": {"RAID6", 4, 2, false, false},
	"1+0": {"RAID10", 4, 0, true, true}, "5+0": {"RAID50", 6, 2, true, false}, "6+0": {"RAID60", 8, 4, true, false},
}

// dataDrives returns 0 if the level cannot be built of n drives.
func (l raidLevel) dataDrives(n int) int64 {
	switch {
	case n < l.least || l.even && n%2 == 1 || l.raidType == "RAID1" && n != 2:
		return 0
	case l.mirror:
		return int64(n / 2)
	default:
		return int64(n - l.parity)
	}
}

// physicalDisk is a drive as the planner sees it.
type physicalDisk struct {
	controller, id  string
	media, protocol string   // in lower case
	raidTypes       []string // of its controller; none = unknown
	size, free      int64
	spare           bool // a hot spare, which is used only if it is named
	exclusive       bool // it belongs to a volume that does not share
}

// LogicalDisk is an entry of a RAID configuration. The planner fills in Controller and Drives.
type LogicalDisk struct {
	object
	level      raidLevel
	size       int64 // 0 = MAX
	count      int   // of drives, 0 = any
	Controller string
	Drives     []string
}

// Parse checks an entry of a RAID configuration.
func Parse(o object) (*LogicalDisk, error) {
	d := &LogicalDisk{object: o, level: raidLevels[resource.Text(o["raid_level"])], Controller: o.Text("controller"), Drives: o.Texts("physical_disks")}
	gb, err := strconv.ParseUint(resource.Text(o["size_gb"]), 10, 30)
	d.size = int64(gb) * gibibyte
	d.count, _ = strconv.Atoi(resource.Text(o["number_of_physical_disks"])) // none = any
	d.count = cmp.Or(len(d.Drives), d.count)
	switch {
	case d.level.raidType == "":
		return nil, fmt.Errorf("raid_level is %.20q: wanted 0, 1, 5, 6, 1+0, 5+0 or 6+0", resource.Text(o["raid_level"]))
	case (err != nil || gb == 0) && o.Text("size_gb") != "MAX":
		return nil, fmt.Errorf("size_gb is %.20q: wanted a whole number above 0, or MAX", resource.Text(o["size_gb"]))
	case o.Objects("physical_disks") != nil:
		return nil, errors.New("physical_disks holds hints: wanted the ids of drives")
	case d.size == 0 && d.Drives == nil:
		return nil, errors.New("size_gb MAX needs physical_disks")
	case o.Text("interface_type") == "scsi":
		return nil, errors.New("interface_type is scsi: wanted sata or sas")
	case d.count != 0 && d.level.dataDrives(d.count) == 0:
		return nil, fmt.Errorf("%s cannot be built of %d drives", d.level.raidType, d.count)
	}
	return d, nil
}

// rank orders the placement: given drives with a size, drives to be found, given drives with all that is left.
func (d *LogicalDisk) rank() int {
	switch {
	case d.size == 0:
		return 2
	case d.Drives == nil:
		return 1
	default:
		return 0
	}
}

func (d *LogicalDisk) accepts(p physicalDisk) bool {
	matches := func(wanted, found string) bool { return wanted == "" || wanted == found }
	return matches(d.Controller, p.controller) && matches(d.Text("disk_type"), p.media) && matches(d.Text("interface_type"), p.protocol) &&
		resource.Permits(d.Drives, p.id) && resource.Permits(p.raidTypes, d.level.raidType) && (!p.spare || d.Drives != nil) &&
		!p.exclusive && (p.free == p.size || d.Bool("share_physical_disks"))
}

// candidates returns the sets of n like drives with room for share bytes each, as indexes, those with the least room first.
func (d *LogicalDisk) candidates(disks []physicalDisk, n int, share int64) (sets [][]int) {
	var fit []int
	for i, p := range disks {
		if d.accepts(p) && p.free >= max(share, 1) {
			fit = append(fit, i)
		}
	}
	slices.SortStableFunc(fit, func(a, b int) int { return cmp.Compare(disks[a].free, disks[b].free) })
	groups := map[string][]int{}
	for _, i := range fit {
		p, kind := disks[i], disks[i].controller
		if d.Drives == nil {
			kind = fmt.Sprint(p.controller, "/", p.media, "/", p.protocol, "/", p.size)
		}
		if groups[kind] = append(groups[kind], i); len(groups[kind]) >= n {
			sets = append(sets, groups[kind][len(groups[kind])-n:])
		}
	}
	return sets
}

// place finds drives for all logical disks by backtracking, with as few drives as possible for each.
func place(wanted []*LogicalDisk, disks []physicalDisk, tries *int) bool {
	if len(wanted) == 0 {
		return true
	}
	d := wanted[0]
	for n := d.count; n <= cmp.Or(d.count, len(disks)) && *tries < maxPlacements; n++ {
		data := d.level.dataDrives(n)
		if *tries++; data == 0 {
			continue
		}
		share := (d.size + data - 1) / data
		for _, set := range d.candidates(disks, n, share) {
			left, ids := slices.Clone(disks), []string{}
			for _, i := range set {
				left[i].free -= cmp.Or(share, disks[set[0]].free)
				left[i].exclusive, ids = !d.Bool("share_physical_disks"), append(ids, disks[i].id)
			}
			if place(wanted[1:], left, tries) {
				d.Controller, d.Drives = disks[set[0]].controller, ids
				return true
			}
		}
	}
	return false
}

// ParseAll checks the entries of a RAID configuration.
func ParseAll(entries []object) (wanted []*LogicalDisk, _ error) {
	if len(entries) == 0 || len(entries) > maxLogicalDisks {
		return nil, fmt.Errorf("wanted 1 to %d logical_disks to create, found %d", maxLogicalDisks, len(entries))
	}
	for i, o := range entries {
		d, err := Parse(o)
		if err != nil {
			return nil, fmt.Errorf("logical_disks[%d]: %w", i, err)
		}
		wanted = append(wanted, d)
	}
	return wanted, nil
}

// planRAID returns the logical disks with their drives, in the order of their creation.
func planRAID(entries []object, disks []physicalDisk) ([]*LogicalDisk, error) {
	wanted, err := ParseAll(entries)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(wanted, func(a, b *LogicalDisk) int { return a.rank() - b.rank() })
	if place(wanted, disks, new(int)) {
		return wanted, nil
	}
	var free []string
	for _, p := range disks {
		if !p.exclusive && !p.spare {
			free = append(free, fmt.Sprintf("%s on %s (%d GB %s %s)", p.id, p.controller, p.free/gibibyte, p.protocol, p.media))
		}
	}
	return nil, fmt.Errorf("the logical disks do not fit the controllers and their unused drives: [%s]", strings.Join(free, ", "))
}

// Plan places the logical disks. If volumes are to be deleted for them, a controller that does not publish its levels is trusted only
// with those that it has built.
func (v View) Plan(entries []object, replace bool) ([]*LogicalDisk, error) {
	var disks []physicalDisk
	var levels []string
	for _, c := range v.Controllers {
		if replace && c.Builds() && !c.published && slices.ContainsFunc(v.Controllers, func(c Controller) bool { return len(c.Volumes) > 0 }) {
			for _, volume := range c.Volumes {
				c.raidTypes = append(c.raidTypes, raidType(volume))
			}
			c.published = true
			levels = append(levels, fmt.Sprintf("%s does not say which levels it can build (to try another than it has, run delete_configuration first)", c.Text("Id")))
		} else if len(c.Drives) > 0 && (c.published || !c.Builds()) {
			levels = append(levels, c.Text("Id")+" builds "+cmp.Or(strings.Join(slices.Compact(slices.Sorted(slices.Values(c.raidTypes))), " "), "no RAID"))
		}
		disks = append(disks, c.disks(!replace)...)
	}
	plan, err := planRAID(entries, disks)
	if err != nil && levels != nil {
		err = fmt.Errorf("%s; %w", strings.Join(levels, "; "), err)
	}
	return plan, err
}
