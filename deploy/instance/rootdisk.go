// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"errors"
	"fmt"
	"reflect"

	"ferrite/internal/diskimage"
	"ferrite/node"
	"ferrite/node/rootdevice"
)

// chooseDisk stores the user's choice as a hint, names the disk that the agent is expected to take, and checks the image against it.
func (p *Plan) chooseDisk(q Request, m Machine) error {
	if m.OwnSteps {
		m.Image = diskimage.Content{}
	}
	if q.MakesDrive() || q.AssumeDrive {
		m.Node = m.WithDrive(map[string]any{}) // its content does not matter here
	}
	if q.RootDisk != "" {
		hints, err := p.pickDisk(q, m)
		if err != nil {
			return err
		}
		p.Patch = append(p.Patch, Op{"add", "/instance_info/" + rootdevice.HintsKey, hints})
		m.Node = m.Clone()
		m.InstanceInfo = node.With(m.InstanceInfo, rootdevice.HintsKey, any(hints))
	} else {
		p.expectDisk(m)
	}
	warnings, err := m.CheckImage()
	p.Warnings = append(p.Warnings, warnings...)
	return err
}

func (p *Plan) pickDisk(q Request, m Machine) (hints map[string]any, _ error) {
	choice := q.RootDisk
	disk, hints, err := rootdevice.PickFor(m.Disks, m.Properties, choice, m.need())
	switch {
	case q.Rebuild && errors.Is(err, rootdevice.ErrNoMatch):
		return p.pickUnlisted(choice, m, err)
	case len(m.Disks) == 0:
		return nil, errors.New("its disks are not known: inspect it before you choose a root disk")
	case err != nil:
		return nil, fmt.Errorf("root disk: %w", err)
	case q.Rebuild && !rootdevice.IsIdentity(disk, choice) && m.movesSystemTo(disk):
		return nil, fmt.Errorf("root disk: %.80q now means %s, which is not the disk of the last image: "+
			"name the disk by its serial number or WWN", choice, rootdevice.Label(disk))
	}

	p.RootDisk = rootdevice.Label(disk)
	if usual, _, _ := rootdevice.Pick(m.Disks, m.Properties, choice); rootdevice.Size(usual) != rootdevice.Size(disk) {
		p.warn("the image does not fit on a smaller local disk, so %s is overwritten", rootdevice.Kind(disk))
	}
	p.warnIfExternal(disk)
	return hints, nil
}

// pickUnlisted takes a serial number that no listing has, because a machine with an instance cannot be inspected. Where
// a listing contradicts it, a typo must not stop a running system.
func (p *Plan) pickUnlisted(choice string, m Machine, noMatch error) (hints map[string]any, _ error) {
	inForce, _ := m.InstanceInfo[rootdevice.HintsKey].(map[string]any)
	contradicted := len(m.Disks) > 0 && inForce["serial"] != choice
	switch {
	case len(m.Disks) == 0 && !rootdevice.MayBeSerial(choice):
		return nil, errors.New("its disks are not known: name the root disk by its serial number")
	case !rootdevice.MayBeSerial(choice):
		return nil, fmt.Errorf("root disk: %w", noMatch)
	case contradicted && m.ProvisionState != node.DeployFailed:
		return nil, fmt.Errorf(`root disk: %w; if the disk is new, first set instance_info.root_device to {"serial": %.80q}`, noMatch, choice)
	}

	p.RootDisk = fmt.Sprintf("an unlisted disk (serial %.100s)", choice)
	p.warn("no known disk has the serial number %.80q: unless the agent finds it, the rebuild stops after the system is shut down", choice)
	return map[string]any{"serial": choice}, nil
}

// movesSystemTo reports whether the last image went to another disk: by the record, or else by the hints (D3).
func (m Machine) movesSystemTo(disk map[string]any) bool {
	for _, known := range m.KnownDisks().Unpack().Disks {
		if known.Content == node.DiskImage {
			return !reflect.DeepEqual(disk, known.AsFirstListed()) // a replacement may share its name with a data disk
		}
	}

	info := m.BoundInstanceInfo()
	chosen, _ := rootdevice.Choose(m.Disks, m.Properties, info) // nil = it is gone
	return rootdevice.HasHints(m.Properties, info) && !rootdevice.Same(disk, chosen)
}

// hasSystemOn reports whether a choice means the disk of the last image. No choice fits any disk.
func (m Machine) hasSystemOn(choice string) bool {
	if choice == "" || m.Root == nil {
		return choice == ""
	}
	root, recorded := m.Root(m.Node)
	disk, _, err := rootdevice.PickFor(m.Disks, m.Properties, choice, m.need())
	return err == nil && recorded && rootdevice.Same(disk, root)
}

// expectDisk names the disk that the hints or the agent's own rule choose.
func (p *Plan) expectDisk(m Machine) {
	hinted := rootdevice.HasHints(m.Properties, m.InstanceInfo)
	if rootdevice.HasHints(m.Properties, nil) && rootdevice.HasHints(nil, m.InstanceInfo) {
		p.warn("instance_info.root_device, which an earlier attempt may have left, overrides properties.root_device")
	}
	disk, err := rootdevice.Choose(m.Disks, m.Properties, m.InstanceInfo)
	guesses, expected := len(m.Disks) > 1 && !hinted, ""
	if m.Root != nil {
		root, recorded := m.Root(m.Node)
		guesses = guesses && !recorded && rootdevice.Size(root) == rootdevice.Size(disk)
		disk = root
	}
	switch {
	case seenByAgent(disk):
		p.RootDisk, expected = rootdevice.Label(disk), ": "+rootdevice.Kind(disk)
		p.warnIfExternal(disk)
	case err != nil && len(m.Disks) > 0: // hints may mean a RAID volume that is newer than the inventory
		p.warn("the root disk is not known: %s", err)
	}
	if guesses {
		p.warn("no root disk is chosen, so the smallest of at least 4 GiB is overwritten%s", expected)
	}
}

func (p *Plan) warnIfExternal(disk map[string]any) {
	if rootdevice.External(disk) {
		p.warn("the root disk %s is no local disk: it may be an SD card, a stick or a volume of a SAN", rootdevice.Kind(disk))
	}
}

func (o *Outcome) warn(format string, args ...any) {
	o.Warnings = append(o.Warnings, fmt.Sprintf(format, args...))
}
