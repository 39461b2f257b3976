// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"strings"

	"ferrite/node"
)

func (s *step) onAttachMedia(m node.AttachMedia) (node.Decision, error) {
	if err := s.manageable(m.MsgName(), "virtual media", true); err != nil {
		return s.d, err
	}
	if !s.management().VirtualMedia {
		return s.attachDone(node.Effect{Device: m.Device}, s.unsupportedOutcome("attach_virtual_media"))
	}
	args := map[string]any{"device_type": m.Device, "image_url": m.URL}
	if kin := s.env.Facts.Kin; kin != nil && len(kin.SameBMC(s.n)) > 0 {
		if !s.n.HasAttachedMedia() {
			args[node.FirstMediumArg] = true
		}
		s.claimMedium(m.Device, true)
	}
	return s.beginManagement(node.VerbAttachMedia, args)
}

func (s *step) onDetachMedia(m node.DetachMedia) (node.Decision, error) {
	if err := s.manageable(m.MsgName(), "virtual media", true); err != nil {
		return s.d, err
	}
	if !s.management().VirtualMedia {
		return s.detachDone(node.Effect{Devices: m.Devices}, s.unsupportedOutcome("detach_virtual_media"))
	}
	return s.beginManagement(node.VerbDetachMedia, map[string]any{"device_types": strings.Join(m.Devices, " ")})
}

// claimMedium records whether a device may hold a medium that the other nodes of the BMC must leave alone (G4).
func (s *step) claimMedium(device string, holds bool) {
	n := s.n
	devices, _ := n.DriverInternalInfo[node.ClaimedMediaKey].(map[string]any)
	devices = node.Without(devices, device)
	if holds {
		devices = node.With(devices, device, true)
	}

	n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.ClaimedMediaKey)
	if len(devices) > 0 {
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.ClaimedMediaKey, devices)
	}
}

func attachEffect(args map[string]any) node.Effect {
	return node.Effect{Kind: node.InsertMedia, Device: node.Text(args["device_type"]), URL: node.Text(args["image_url"])}
}

func detachEffect(args map[string]any) node.Effect {
	return node.Effect{Kind: node.EjectMedia, Devices: strings.Fields(node.Text(args["device_types"]))}
}

func (s *step) attachDone(e node.Effect, m node.Done) (node.Decision, error) {
	s.n.Intent = nil
	if m.Cause != "" { // after any other failure, the drive may hold the old medium or the new one
		s.claimMedium(e.Device, false)
	}
	if m.Err != "" {
		s.fail("conductor", "Could not attach device %s to node %s: %s", e.Device, s.n.UUID, m.Err)
		return s.commit()
	}
	s.recordSetting(node.RecordedMediaKey, e.Device, map[string]any{"image_url": e.URL}) // this key is sealed and masked
	s.redisplace(e.Device, e.URL)
	return s.commit()
}

func (s *step) detachDone(e node.Effect, m node.Done) (node.Decision, error) {
	s.n.Intent = nil
	if len(e.Devices) == 0 {
		e.Devices = node.MediaDevices
	}
	if m.Err != "" {
		s.fail("conductor", "Could not detach device(s) %s from node %s: %s", strings.Join(e.Devices, ", "), s.n.UUID, m.Err)
		return s.commit()
	}
	for _, device := range e.Devices {
		s.recordSetting(node.RecordedMediaKey, device, nil)
		s.redisplace(device, "")
		s.claimMedium(device, false)
	}
	return s.commit()
}
