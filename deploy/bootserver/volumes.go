// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"ferrite/deploy/boot"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// maxDrives bounds the volumes of a script. The operating system may attach more.
const maxDrives = 16

// san returns the iSCSI volumes of a node in boot order. A further volume without connection data is left out: it may have been added
// to the running instance, and must not keep that from booting.
func (s *Server) san(n *node.Node) (*boot.SAN, error) {
	store, err := s.Store()
	if err != nil {
		return nil, err
	}
	targets := slices.DeleteFunc(slices.Clone(persistence.Of[inventory.VolumeTarget](store, n.UUID)), func(t *inventory.VolumeTarget) bool {
		return t.VolumeType != node.VolumeISCSI
	})
	slices.SortFunc(targets, func(a, b *inventory.VolumeTarget) int { // negative indexes go last
		return cmp.Compare(uint(a.BootIndex), uint(b.BootIndex))
	})
	if len(targets) == 0 || targets[0].BootIndex != 0 {
		return nil, errors.New("the node has no iSCSI volume target with boot_index 0")
	}
	san := &boot.SAN{}
	if s.SecretVolumeURLs {
		san.Secret = text(n.DriverInternalInfo, boot.SecretKey)
	}
	for _, c := range persistence.Of[inventory.VolumeConnector](store, n.UUID) {
		if c.Type == "iqn" { // Nova and Cinder are given the first
			san.Initiator = cmp.Or(san.Initiator, c.ConnectorID)
		}
	}
	for _, t := range targets[:min(len(targets), maxDrives)] {
		v, err := boot.ParseVolume(t.Properties)
		switch {
		case err == nil:
			san.Volumes = append(san.Volumes, v)
		case t.BootIndex == 0:
			return nil, fmt.Errorf("volume target %s: %w", t.UUID, err)
		default:
			s.Logger.Warn("a volume is left out of the boot script", "node", n.UUID, "target", t.UUID, "error", err)
		}
	}
	return san, nil
}
