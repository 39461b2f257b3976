// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/mediaform"
	"ferrite/bmc/redfish/internal/quirks"
	"ferrite/bmc/redfish/resource"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

const insertTries = 3 // a slot may show as empty while the BMC is still ejecting

// MediaSlots lists the virtual drives that serve no other node.
func (d driver) MediaSlots(ctx context.Context, n *node.Node) ([]node.MediaSlot, error) {
	return query(ctx, d, n, "get virtual media", func(m *machine) (out []node.MediaSlot, err error) {
		slots, err := m.slots()
		if err == nil {
			slots, _, err = m.unlent(slots)
		}
		for _, s := range slots {
			out = append(out, node.MediaSlot{Types: s.Texts("MediaTypes"), Inserted: occupied(s), Image: s.Text("Image")})
		}
		return out, err
	})
}

// AttachMedia empties the device's slots and inserts the image into the first one that accepts it.
func (d driver) AttachMedia(ctx context.Context, n *node.Node, device, url string, p bmc.Permit) error {
	return d.call(d.resumeLook(ctx, n), n, "insert virtual media", p, func(m *machine) error {
		return m.withDrives(func() error { return m.attach(device, url) })
	})
}

func (m *machine) attach(device, url string) error {
	slots, err := m.usableSlots()
	if err != nil {
		return err
	}
	slots, err = m.bootableSlots(slots, device)
	if err != nil {
		return err
	}
	own := m.ownSlots(slots, device)
	if len(own) == 0 { // no slot is free, so another device gives way
		own = slotsFor(slots, device)
		own = own[max(len(own)-1, 0):]
	}
	if err := m.refuseForeign(own); err != nil {
		return err
	}

	err = m.eject(own)
	free := slices.DeleteFunc(own, occupied)
	takesAnother := isStuck(err) && len(free) > 0 && !m.inFlow() // a flow might boot the medium that is stuck
	if err != nil && !takesAnother {
		return err
	}
	return m.mount(free, url, device)
}

// mount inserts the image into the first slot that accepts it as one of the devices.
func (m *machine) mount(slots []object, url string, devices ...string) error {
	if len(slots) == 0 {
		return m.invalid("No suitable virtual media device found for node %s to mount image %s", m.node.UUID, node.MaskURLs(url))
	}
	if m.has(quirks.UploadSlots) {
		slots = uploadSlotsLast(slots)
	}

	var reason error // of the best slot that takes such requests
	for _, s := range slots {
		err := m.insert(s, url, typeFor(s, devices))
		err = m.cfg.Shares.hidePassword(err, url)
		if _, refused := resource.Refused(err); !refused && !resource.Absent(err) {
			return err
		}
		if reason == nil || resource.Absent(reason) {
			reason = err
		}
	}

	text := node.MaskURLs(reason.Error())
	if strings.HasPrefix(url, "http:") && m.has(quirks.NoPlainMedia) {
		text += "; most builds of OpenBMC take only HTTPS and CIFS: give an https URL, or set boot_tls_listen for the conductor's own images"
	}
	return m.invalid("Virtual media mount failed for node %s with image %s. Error: %s", m.node.UUID, node.MaskURLs(url), text)
}

// insert returns when the slot holds the image.
func (m *machine) insert(slot object, url, mediaType string) (err error) {
	path := slot.Link()
	if m.commanded { // an eject changes ETag and actions
		if slot, err = m.Get(path); err != nil {
			return err
		}
	}
	if !occupied(slot) && slot.Text("Image") != "" { // the remains of a failed insertion can block the next
		_, _ = m.sendEject(slot) // the insertion reports whether it mattered
	}

	protocol, err := m.protocolFor(slot, url)
	if err != nil {
		return err
	}
	target := slot.Action("VirtualMedia.InsertMedia")
	medium := mediaform.Medium{URL: url, Type: mediaType, Protocol: protocol, Login: m.cfg.Shares.login(url)}
	form := mediaform.Insert(medium, target == "")

	for tries := 1; ; tries++ {
		r, err := m.sendForms(slot, target, form)
		err = m.confirm(r, err, m.holds(path, true))
		if !stillEjecting(err) || tries == insertTries || !ctxtime.Sleep(m.ctx, m.cfg.Pause) {
			return err
		}
		form.Complete(err)
	}
}

// sendForms calls an action, or without one patches the slot, until the BMC's answer suggests no other form.
func (m *machine) sendForms(slot object, action string, form *mediaform.Form) (r engine.Response, err error) {
	for {
		if action == "" {
			r, err = m.modify(slot, form.Body)
		} else {
			r, err = m.post(action, form.Body)
		}
		if stillEjecting(err) || !form.Adapt(err) {
			return r, err
		}
	}
}

func stillEjecting(err error) bool {
	status := resource.Status(err)
	return status >= http.StatusInternalServerError || status == http.StatusConflict || resource.Mentions(err, "InUse", "in use")
}

// holds reads back whether a slot is occupied. The image is not compared: BMCs shorten URLs, and the slot was seen empty before.
func (m *machine) holds(path string, medium bool) readBack {
	return func() error {
		slot, err := m.Get(path)
		switch {
		case err != nil:
			return err
		case slot["Inserted"] == nil && !slot.Has("Image"):
			return errNotShown
		case occupied(slot) == medium:
			return nil
		case medium:
			return notYet("slot " + resource.Clip(slot.Text("Id")) + " is empty; the BMC may be unable to reach the image")
		default:
			return notYet("slot " + resource.Clip(slot.Text("Id")) + " still holds a medium")
		}
	}
}

// DetachMedia ejects the given devices, or all.
func (d driver) DetachMedia(ctx context.Context, n *node.Node, devices []string, p bmc.Permit) error {
	return d.call(d.resumeLook(ctx, n), n, "eject virtual media", p, func(m *machine) error { return m.detach(devices) })
}

func (m *machine) detach(devices []string) error {
	return m.withDrives(func() error { return m.ejectEverywhere(devices) })
}

// ejectEverywhere reads the managers' slots after those of the system are empty, because many BMCs show the same drives in both places.
func (m *machine) ejectEverywhere(devices []string) error {
	own, err := m.looking().Members(m.system.Link("VirtualMedia"))
	if err := cmp.Or(err, m.ejectDevices(own, devices)); err != nil {
		return err
	}
	others, err := m.looking().managerSlots(own != nil)
	if own != nil && resource.Status(err) != 0 { // that place is deprecated
		return nil
	}
	return cmp.Or(err, m.ejectDevices(others, devices))
}

func (m *machine) ejectDevices(slots []object, devices []string) error {
	slots, err := m.ejectable(slots)
	if err != nil {
		return err
	}

	if len(devices) == 0 {
		return m.eject(slots)
	}
	for _, device := range devices {
		err = errors.Join(err, m.eject(m.ownSlots(slots, device)))
	}
	return err
}

// eject returns when the slots are empty. One that is stuck does not keep the others full.
func (m *machine) eject(slots []object) (stuck error) {
	for _, s := range slots {
		if !occupied(s) {
			continue
		}
		empty := m.holds(s.Link(), false)
		r, err := m.sendEject(s)
		switch err = m.confirm(r, err, empty); {
		case err == nil, resource.Status(err) != 0 && empty() == nil:
			s["Inserted"] = false
		case isStuck(err):
			stuck = cmp.Or(stuck, err)
		default:
			return err
		}
	}
	return stuck
}

// isStuck reports whether an ejection has failed because of its slot.
func isStuck(err error) bool {
	return resource.Status(err) != 0 && !refusedForNow(err) || errors.Is(err, errNotInForce)
}

func (m *machine) sendEject(slot object) (engine.Response, error) {
	if target := slot.Action("VirtualMedia.EjectMedia"); target != "" {
		return m.post(target, nil)
	}
	return m.sendForms(slot, "", mediaform.Eject())
}
