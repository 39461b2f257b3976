// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"path"
	"slices"
	"strings"
	"time"

	"ferrite/node"
)

// mediaTypes are the slot types that serve a device, best first.
var mediaTypes = map[string][]string{node.MediaCD: {"CD", "DVD"}, node.MediaDisk: {"USBStick"}, node.MediaFloppy: {"Floppy"}}

// slots returns the system's virtual drives, or else those of its managers.
func (m *machine) slots() ([]object, error) {
	m = m.looking()
	slots, err := m.Members(m.system.Link("VirtualMedia"))
	if err == nil && slots == nil {
		slots, err = m.managerSlots(false)
	}
	if err == nil {
		var paths []string
		for _, s := range slots {
			paths = append(paths, s.Link())
		}
		m.client.Remember(m.slotsKey(), paths)
	}
	return slots, err
}

func (m *machine) slotsKey() string { return m.system.Link() + " drives" }

// knownSlots is slots without the search for them, if that was made lately.
func (m *machine) knownSlots() ([]object, error) {
	paths := m.client.Recall(m.slotsKey(), time.Now().Add(-listAge))
	slots, err := m.looking().All(paths)
	if err == nil && (paths == nil || len(slots) < len(paths)) {
		return m.slots()
	}
	return slots, err
}

// managerSlots returns the drives of the managers. One may link to the list of the system, which the caller may have seen.
func (m *machine) managerSlots(seenOwn bool) (slots []object, _ error) {
	managers, err := m.All(m.managerPaths())
	for _, manager := range managers {
		if seenOwn && manager.Link("VirtualMedia") == m.system.Link("VirtualMedia") {
			continue
		}
		more, err := m.Members(manager.Link("VirtualMedia"))
		if err != nil {
			return nil, err
		}
		slots = append(slots, more...)
	}
	return slots, err
}

// slotsFor returns the slots of a device, best first. Other devices keep out of the CD slots if they have slots of their own.
func slotsFor(slots []object, device string) (fit []object) {
	for _, kind := range mediaTypes[device] {
		for _, s := range slots {
			if slices.Contains(typesOf(s), kind) && !slices.ContainsFunc(fit, func(o object) bool { return o.Link() == s.Link() }) {
				fit = append(fit, s)
			}
		}
	}
	if certain := slices.DeleteFunc(slices.Clone(fit), isUntyped); len(certain) > 0 {
		fit = certain
	}

	own := slices.DeleteFunc(slices.Clone(fit), takesCD)
	if device != node.MediaCD && len(own) > 0 {
		return own
	}
	return fit
}

func takesCD(slot object) bool { return slices.Contains(typesOf(slot), "CD") }

func isUntyped(slot object) bool { return len(slot.Texts("MediaTypes")) == 0 }

// typesOf returns the media that a slot takes. Gigabyte's show none, nor do some of Lenovo's (bmclib, lenovo/virtual_media.go).
func typesOf(slot object) []string {
	switch {
	case !isUntyped(slot):
		return slot.Texts("MediaTypes")
	case isCalled(slot, "cd", "dvd"):
		return []string{"CD"}
	case isCalled(slot, "floppy", "hd", "removable"):
		return []string{"USBStick", "Floppy"}
	default:
		return []string{"CD", "USBStick", "Floppy"}
	}
}

func isCalled(slot object, prefixes ...string) bool {
	name := strings.ToLower(path.Base(slot.Link()))
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// typeFor returns the slot's best type for one of the devices.
func typeFor(slot object, devices []string) string {
	for _, device := range devices {
		for _, kind := range mediaTypes[device] {
			if slices.Contains(typesOf(slot), kind) {
				return kind
			}
		}
	}
	return ""
}

// uploadSlotsLast orders the slots of a BMC with quirks.UploadSlots.
func uploadSlotsLast(slots []object) []object {
	var first, last []object
	for _, s := range slots {
		if isCalled(s, "rdoc") {
			last = append(last, s)
		} else {
			first = append(first, s)
		}
	}
	return append(first, last...)
}

// occupied reports whether a slot holds a medium. Some BMCs show only its image.
func occupied(slot object) bool {
	if inserted, shown := slot["Inserted"].(bool); shown {
		return inserted
	}
	return slot.Text("Image") != ""
}

// imageType returns the extension of a slot's image, by which BMCs decide what drive the machine sees.
func imageType(slot object) string {
	name, _, _ := strings.Cut(slot.Text("Image"), "?")
	return strings.ToLower(path.Ext(name))
}

func holdsDisk(slot object) bool {
	return occupied(slot) && slices.Contains([]string{".img", ".ima", ".raw"}, imageType(slot))
}

// ownSlots is slotsFor without the slots that hold another device's medium. Where slots take all media, the first one is the CD's.
func (m *machine) ownSlots(slots []object, device string) []object {
	fit := slotsFor(slots, device)
	switch {
	case device == node.MediaCD && m.inFlow(): // a flow must not boot what a user has left
		return fit
	case device == node.MediaCD:
		return slices.DeleteFunc(fit, holdsDisk)
	case len(fit) == 0 || !takesCD(fit[0]):
		return fit
	}
	first, others := fit[0], fit[1:]
	switch {
	case !occupied(first): // it may have refused the CD
		return append(slices.DeleteFunc(others, func(s object) bool { return occupied(s) && imageType(s) == ".iso" }), first)
	case holdsDisk(first) || len(others) == 0 && imageType(first) != ".iso":
		return append(others, first)
	default:
		return others
	}
}
