// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "strings"

// Types of virtual media devices.
const (
	MediaCD     = "cdrom"
	MediaDisk   = "disk"
	MediaFloppy = "floppy"
)

// MediaDevices lists all types of virtual media devices.
var MediaDevices = []string{MediaCD, MediaDisk, MediaFloppy}

const recordedMedia = "virtual_media"

type (
	// AttachMedia is POST vmedia. The reply (nil) comes once the intent is committed; a failure goes to last_error.
	AttachMedia struct{ Device, URL string }
	// DetachMedia is DELETE vmedia, answered like AttachMedia. No devices means all.
	DetachMedia struct{ Devices []string }
	// GetMedia is GET vmedia. It asks the BMC and needs no lock. Reply: MediaSlots.
	GetMedia struct{}
	// MediaSlots is the reply to GetMedia.
	MediaSlots struct{ All []MediaSlot }
	// MediaSlot is one virtual drive.
	MediaSlot struct {
		Types    []string // as Redfish names them: "CD", "DVD", "USBStick", "Floppy"
		Inserted bool
		Image    string // URL, "" = none
	}
)

// MsgName names the message.
func (AttachMedia) MsgName() string { return "AttachMedia" }
func (DetachMedia) MsgName() string { return "DetachMedia" }
func (GetMedia) MsgName() string    { return "GetMedia" }

// Manner says how the message is treated.
func (m AttachMedia) Manner() Manner { return told(VerbAttachMedia, "device", m.Device) }
func (DetachMedia) Manner() Manner   { return told(VerbDetachMedia) }
func (m GetMedia) Manner() Manner    { return Manner{Reads: true, Told: []any{"action", m.MsgName()}} }

func (AttachMedia) through(*Node) []string { return operations[VerbAttachMedia].through }
func (DetachMedia) through(*Node) []string { return operations[VerbDetachMedia].through }

func (m AttachMedia) apply(s *step) (Decision, error) {
	if err := s.manageable(m.MsgName(), "virtual media", true); err != nil {
		return s.d, err
	}
	if !s.management().VirtualMedia {
		return s.attachDone(Effect{Device: m.Device}, s.unsupportedOutcome("attach_virtual_media"))
	}
	return s.beginManagement(VerbAttachMedia, map[string]any{"device_type": m.Device, "image_url": m.URL})
}

func (m DetachMedia) apply(s *step) (Decision, error) {
	if err := s.manageable(m.MsgName(), "virtual media", true); err != nil {
		return s.d, err
	}
	if !s.management().VirtualMedia {
		return s.detachDone(Effect{Devices: m.Devices}, s.unsupportedOutcome("detach_virtual_media"))
	}
	return s.beginManagement(VerbDetachMedia, map[string]any{"device_types": strings.Join(m.Devices, " ")})
}

func attachEffect(args map[string]any) Effect {
	return Effect{Kind: InsertMedia, Device: str(args["device_type"]), URL: str(args["image_url"])}
}

func detachEffect(args map[string]any) Effect {
	return Effect{Kind: EjectMedia, Devices: strings.Fields(str(args["device_types"]))}
}

func (s *step) attachDone(e Effect, m Done) (Decision, error) {
	s.n.Intent = nil
	if m.Err != "" {
		s.fail("conductor", "Could not attach device %s to node %s: %s", e.Device, s.n.UUID, m.Err)
		return s.commit()
	}
	s.recordSetting(recordedMedia, e.Device, map[string]any{"image_url": e.URL}) // this key is sealed and masked
	s.redisplace(e.Device, e.URL)
	return s.commit()
}

func (s *step) detachDone(e Effect, m Done) (Decision, error) {
	s.n.Intent = nil
	if len(e.Devices) == 0 {
		e.Devices = MediaDevices
	}
	if m.Err != "" {
		s.fail("conductor", "Could not detach device(s) %s from node %s: %s", strings.Join(e.Devices, ", "), s.n.UUID, m.Err)
		return s.commit()
	}
	for _, device := range e.Devices {
		s.recordSetting(recordedMedia, device, nil)
		s.redisplace(device, "")
	}
	return s.commit()
}

// RecordedMedia returns the image attached to a device of a node whose driver has no machine, or "".
func (n *Node) RecordedMedia(device string) string {
	slot, _ := n.recordedSetting(recordedMedia, device).(map[string]any)
	return str(slot["image_url"])
}
