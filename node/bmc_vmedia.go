// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Types of virtual media devices.
const (
	MediaCD     = "cdrom"
	MediaDisk   = "disk"
	MediaFloppy = "floppy"
)

// MediaDevices lists all types of virtual media devices.
var MediaDevices = []string{MediaCD, MediaDisk, MediaFloppy}

// RecordedMediaKey is the key of driver_internal_info with the media of a node that has no machine.
const RecordedMediaKey = "virtual_media"

// ClaimedMediaKey is the key of driver_internal_info with the devices that requests have filled on a shared BMC (G4).
const ClaimedMediaKey = "claimed_media"

// FirstMediumArg marks the operation that has brought ClaimedMediaKey. The drives hold nothing of its node yet.
const FirstMediumArg = "first_medium"

// HasAttachedMedia reports whether an earlier request may have left a medium in the drives of a shared BMC.
func (n *Node) HasAttachedMedia() bool {
	isFirst := n.Intent.hasStep() && n.Intent.Steps[0].Args[FirstMediumArg] == true
	return n.DriverInternalInfo[ClaimedMediaKey] != nil && !isFirst
}

type (
	// AttachMedia is POST vmedia. The reply (nil) comes once the intent is committed; a failure goes to last_error.
	AttachMedia struct {
		Device, URL string
	}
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

// Handling says how the message is treated.
func (m AttachMedia) Handling() Handling { return told(VerbAttachMedia, "device", m.Device) }
func (DetachMedia) Handling() Handling   { return told(VerbDetachMedia) }
func (m GetMedia) Handling() Handling {
	return Handling{Reads: true, Told: []any{"action", m.MsgName()}}
}

// RecordedMedia returns the image attached to a device of a node whose driver has no machine, or "".
func (n *Node) RecordedMedia(device string) string {
	slot, _ := n.recordedSetting(RecordedMediaKey, device).(map[string]any)
	return Text(slot["image_url"])
}
