// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

// storage is a storage subsystem with its drives.
type storage struct {
	object
	drives []object
}

// storage reads the system's Storage, or else its SimpleStorage.
func (m *machine) storage() (all []storage, err error) {
	found, err := m.members(m.system.Link("Storage"))
	if err == nil && found == nil {
		found, err = m.members(m.system.Link("SimpleStorage"))
	}
	for _, o := range found {
		drives, err := m.all(o.Links("Drives"))
		if err != nil {
			return nil, err
		}
		s := storage{object: o}
		for _, drive := range append(drives, o.Objects("Devices")...) {
			if drive.Text("Status", "State") != "Absent" {
				s.drives = append(s.drives, drive)
			}
		}
		all = append(all, s)
	}
	return all, err
}
