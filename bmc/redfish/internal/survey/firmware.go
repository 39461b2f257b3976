// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
	"ferrite/node/placeholder"
)

const (
	firmwarePart = "firmware inventory"
	maxEntries   = 1024 // of a firmware inventory, spare images included
)

// Firmware reads the firmware inventory and the ways of updating, for at most limit and the rest of one request. Whatever fails is in
// Missing. Entries that the known summary lacks are read first, so that several readings complete the list of a slow BMC.
func Firmware(m Machine, known *node.Summary, limit time.Duration) *node.FirmwareInventory {
	s := &survey{Machine: m, until: time.Now().Add(limit)}
	x := &node.FirmwareInventory{Off: m.System().Text("PowerState") != "On"}
	service := s.updateService()
	if s.failures == 0 {
		x.Ways = Ways(service)
	}
	if entries := s.firmwareEntries(service.Link("FirmwareInventory"), known); len(entries) > 0 {
		x.Components = components(s.withoutOtherMachines(entries), idOf(m.System().Link()))
	}
	x.Missing = strings.Join(s.gaps, "; ")
	return x
}

func (s *survey) updateService() object {
	return s.one(firmwarePart, s.serviceRoot(firmwarePart).Link("UpdateService"))
}

// Ways returns the ways of updating that an update service offers; nil stands for a BMC without one.
func Ways(service object) node.UpdateWays {
	ways := node.WaysKnown
	for way, target := range map[node.UpdateWays]string{
		node.SimpleUpdate:  service.Action("UpdateService.SimpleUpdate"),
		node.MultipartPush: resource.Path(service.Text("MultipartHttpPushUri")),
		node.HTTPPush:      resource.Path(service.Text("HttpPushUri")),
	} {
		if target != "" {
			ways |= way
		}
	}
	return ways
}

// firmwareEntries returns the entries in the order of their paths. It asks for none whose path shows it to be a spare image.
func (s *survey) firmwareEntries(collection string, known *node.Summary) (entries []object) {
	members := s.membersAtOnce(firmwarePart, collection)
	if len(members) > maxEntries {
		s.note("%s: only %d of %d entries were read", firmwarePart, maxEntries, len(members))
		members = members[:maxEntries]
	}
	var unknown, others []string
	for _, member := range members {
		name, is := nameByID(idOf(member.Link()))
		c, found := known.Inventory.Find(commonName(name))
		switch {
		case member.Has("Id"):
			entries = append(entries, member)
		case is == spare || member.Link() == "":
		case found && !c.Stale:
			others = append(others, member.Link())
		default:
			unknown = append(unknown, member.Link())
		}
	}
	paths, failures := distinct(append(unknown, others...)), s.failures
	read := s.each(firmwarePart, paths)
	if len(read) < len(paths) && s.failures == failures {
		s.note("%s: %d of the listed entries do not exist", firmwarePart, len(paths)-len(read))
	}
	entries = append(entries, read...)
	slices.SortStableFunc(entries, func(a, b object) int {
		return cmp.Or(len(a.Link())-len(b.Link()), strings.Compare(a.Link(), b.Link())) // 9 before 10
	})
	return entries
}

// withoutOtherMachines leaves out the entries of the other machines behind the BMC: they are not this node's to update.
func (s *survey) withoutOtherMachines(entries []object) []object {
	systems := s.systems()
	if systems.alone {
		return entries
	}
	return slices.DeleteFunc(entries, func(entry object) bool {
		related := entry.Links("RelatedItem")
		belongsTo := func(system string) bool {
			return strings.HasPrefix(idOf(entry.Link()), idOf(system)+".") || slices.ContainsFunc(related, func(p string) bool { return isBelow(p, system) })
		}
		return !belongsTo(s.System().Link()) && slices.ContainsFunc(systems.others, belongsTo)
	})
}

// isBelow reports whether a path is that of a resource, or of one of its parts.
func isBelow(path, parent string) bool {
	return strings.HasPrefix(strings.ToLower(path)+"/", strings.ToLower(strings.TrimSuffix(parent, "/"))+"/")
}

// components returns the running images, sorted by name. Entries of one name are numbered from the second on.
func components(entries []object, system string) (all []node.Component) {
	taken, waiting := map[string]int{}, map[string]string{}
	for _, entry := range entries {
		name, is := nameOf(entry, system)
		version := placeholder.Drop(entry.Text("Version"))
		switch {
		case is == pending:
			waiting[name] = version
		case is == spare, version == "" && entry.IsAbsent():
		default:
			for first := name; taken[name] > 0; name = shortened(fmt.Sprint(first, "-", taken[first])) {
				taken[first]++
			}
			taken[name]++
			all = append(all, node.Component{
				Name: name, Version: version, Pending: stagedVersion(entry), Label: labelOf(entry), URI: entry.Link(),
				ReadOnly: entry.Value("Updateable") == false || entry.Bool("WriteProtected"),
			})
		}
	}
	for i := range all {
		c := &all[i]
		if c.Pending = cmp.Or(c.Pending, waiting[c.Name]); c.Pending == c.Version {
			c.Pending = ""
		}
	}
	slices.SortFunc(all, func(a, b node.Component) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// stagedVersion returns the version that an entry itself shows as pending.
func stagedVersion(entry object) string {
	if slot := entry.Object("Oem", "Nvidia", "InactiveFirmwareSlot"); slot.Text("FirmwareState") == "PendingActivation" {
		return placeholder.Drop(slot.Text("Version"))
	}
	return placeholder.Drop(entry.Text("Staged", "Version"))
}
