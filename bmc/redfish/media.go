// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"

	"ferrite/bmc"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const insertTries = 3 // while the BMC is still ejecting

// mediaTypes are the slot types that serve a device, best first.
var mediaTypes = map[string][]string{node.MediaCD: {"CD", "DVD"}, node.MediaDisk: {"USBStick"}, node.MediaFloppy: {"Floppy"}}

// slots returns the system's virtual drives, or else those of its managers.
func (m *machine) slots() ([]object, error) {
	slots, err := m.members(m.system.Link("VirtualMedia"))
	if err != nil || slots != nil {
		return slots, err
	}
	return m.managerSlots()
}

func (m *machine) managerSlots() (slots []object, _ error) {
	managers, err := m.all(m.managerPaths())
	for _, manager := range managers {
		more, err := m.members(manager.Link("VirtualMedia"))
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
			if slices.Contains(s.Texts("MediaTypes"), kind) && !slices.ContainsFunc(fit, func(o object) bool { return o.Link() == s.Link() }) {
				fit = append(fit, s)
			}
		}
	}
	own := slices.DeleteFunc(slices.Clone(fit), func(s object) bool { return slices.Contains(s.Texts("MediaTypes"), "CD") })
	if device != node.MediaCD && len(own) > 0 {
		return own
	}
	return fit
}

// MediaSlots lists the virtual drives.
func (d driver) MediaSlots(ctx context.Context, n *node.Node) ([]node.MediaSlot, error) {
	return query(ctx, d, n, "get virtual media", func(m *machine) (out []node.MediaSlot, err error) {
		slots, err := m.slots()
		for _, s := range slots {
			out = append(out, node.MediaSlot{Types: s.Texts("MediaTypes"), Inserted: s.Bool("Inserted"), Image: s.Text("Image")})
		}
		return out, err
	})
}

// AttachMedia empties the device's slots and inserts the image into the first one that accepts it.
func (d driver) AttachMedia(ctx context.Context, n *node.Node, device, url string, p bmc.Permit) error {
	return d.call(ctx, n, "insert virtual media", p, func(m *machine) error {
		slots, err := m.slots()
		if err != nil {
			return err
		}
		if slots, err = m.bootableSlots(slots, device); err != nil {
			return err
		}
		slots = slotsFor(slots, device)
		if err := m.eject(slots); err != nil {
			return err
		}
		return m.mount(slots, url)
	})
}

// mount inserts the image into the first slot that accepts it.
func (m *machine) mount(slots []object, url string) (err error) {
	if len(slots) == 0 {
		return m.invalid("No suitable virtual media device found for node %s to mount image %s", m.node.UUID, node.MaskURLs(url))
	}
	for _, s := range slots {
		if err = m.cfg.Shares.hidePassword(m.insert(s.Link(), url), url); resource.Status(err) != http.StatusBadRequest && !absent(err) {
			return err
		}
	}
	return m.invalid("Virtual media mount failed for node %s with image %s. Error: %s", m.node.UUID, node.MaskURLs(url), node.MaskURLs(err.Error()))
}

// insert starts with the image alone, because BMCs refuse parameters that they do not know, and adds what the refusals name.
func (m *machine) insert(path, url string) error {
	slot, err := m.get(path) // an eject changes ETag and actions
	if err != nil {
		return err
	}
	body := object{"Image": url}
	maps.Copy(body, m.cfg.Shares.login(url))
	if protocol, err := m.protocolFor(slot, url); err != nil {
		return err
	} else if protocol != "" {
		body[keyProtocol] = protocol
	}
	target := slot.Action("VirtualMedia.InsertMedia")
	if target == "" {
		body["Inserted"], body["WriteProtected"] = true, true
		return m.patch(slot, body)
	}
	scheme, _, _ := strings.Cut(url, ":")
	onDemand := map[string]object{
		keyProtocol:      {keyProtocol: cmp.Or(body.Text(keyProtocol), strings.ToUpper(scheme))},
		"TransferMethod": {"TransferMethod": "Stream"},
		"UserName":       {"UserName": "none", "Password": "none"},
	}
	if body.Has("UserName") {
		delete(onDemand, "UserName")
	}
	for tries := 1; ; {
		_, err := m.post(target, body)
		sent := len(body)
		for name, parameters := range onDemand {
			if resource.Mentions(err, name) {
				maps.Copy(body, parameters)
			}
		}
		if len(body) > sent {
			continue
		}
		if tries++; resource.Status(err) < http.StatusInternalServerError || tries > insertTries || !m.pause() {
			return err
		}
	}
}

// DetachMedia ejects the given devices, or all.
func (d driver) DetachMedia(ctx context.Context, n *node.Node, devices []string, p bmc.Permit) error {
	return d.call(ctx, n, "eject virtual media", p, func(m *machine) error { return m.detach(devices) })
}

// detach reads the managers' slots after those of the system are empty, because many BMCs show the same drives in both places.
func (m *machine) detach(devices []string) error {
	own, err := m.members(m.system.Link("VirtualMedia"))
	if err := cmp.Or(err, m.ejectDevices(own, devices)); err != nil {
		return err
	}
	others, err := m.managerSlots()
	if own != nil && resource.Status(err) != 0 { // that place is deprecated
		return nil
	}
	return cmp.Or(err, m.ejectDevices(others, devices))
}

func (m *machine) ejectDevices(slots []object, devices []string) (err error) {
	if len(devices) == 0 {
		return m.eject(slots)
	}
	for _, device := range devices {
		err = errors.Join(err, m.eject(slotsFor(slots, device)))
	}
	return err
}

func (m *machine) eject(slots []object) (err error) {
	for _, s := range slots {
		if !s.Bool("Inserted") {
			continue
		}
		if target := s.Action("VirtualMedia.EjectMedia"); target != "" {
			_, err = m.post(target, nil)
		} else {
			err = m.patch(s, object{"Image": nil, "Inserted": false})
		}
		if resource.Status(err) != 0 {
			if now, _ := m.get(s.Link()); now != nil && !now.Bool("Inserted") {
				err = nil
			}
		}
		if err != nil {
			return err
		}
		s["Inserted"] = false
	}
	return nil
}
