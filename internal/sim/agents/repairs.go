// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"slices"
)

// SetCard gives machine i a network card with that address in place of its own, which may be that of another machine.
func (f *Farm) SetCard(i int, mac string) { f.machines[i].card.Store(&mac) }

func (m *machine) mac() string {
	if card := m.card.Load(); card != nil {
		return *card
	}
	return m.farm.fleet.MAC(m.index)
}

// SetSerial sets the serial number that the agent of machine i reports, as a new board does. Its BMC keeps its own answer.
func (f *Farm) SetSerial(i int, serial string) { f.machines[i].serial.Store(&serial) }

// SwapDrives lets the kernel of machine i find two disks in the other order, so that they exchange their names.
func (f *Farm) SwapDrives(i, a, b int) {
	m := &f.machines[i]
	m.mu.Lock()
	defer m.mu.Unlock()
	d := m.ownDrives()
	d[a], d[b] = d[b], d[a]
	d[a].Name, d[b].Name = d[b].Name, d[a].Name
	switch m.systemDrive {
	case a:
		m.systemDrive = b
	case b:
		m.systemDrive = a
	}
}

// ReplaceDrive puts another disk in the place of number k of machine i. A system on the old disk is gone.
func (f *Farm) ReplaceDrive(i, k int, with Drive) {
	m := &f.machines[i]
	m.mu.Lock()
	defer m.mu.Unlock()
	m.ownDrives()[k] = with
	if k == m.systemDrive {
		m.disk = nil
	}
}

// AttachDrive gives machine i a further disk, such as a volume that is mapped to it.
func (f *Farm) AttachDrive(i int, d Drive) {
	m := &f.machines[i]
	m.mu.Lock()
	defer m.mu.Unlock()
	m.drives = append(m.ownDrives(), d)
}

// UnplugDrive takes number k out of machine i, and the later disks move up by one name. A system on it is gone.
func (f *Farm) UnplugDrive(i, k int) {
	m := &f.machines[i]
	m.mu.Lock()
	defer m.mu.Unlock()

	drives := m.ownDrives()
	for later := len(drives) - 1; later > k; later-- {
		drives[later].Name = drives[later-1].Name
	}
	m.drives = slices.Delete(drives, k, k+1)

	switch {
	case k == m.systemDrive:
		m.disk, m.systemDrive = nil, 0
	case k < m.systemDrive:
		m.systemDrive--
	}
}

// UseDrives gives each empty disk of machine i a partition, as a tenant does who keeps data there.
func (f *Farm) UseDrives(i int) {
	m := &f.machines[i]
	m.mu.Lock()
	defer m.mu.Unlock()
	for k := range m.ownDrives() {
		m.drives[k].Partitions = max(m.drives[k].Partitions, 1)
	}
}

// DetachLastDrive takes back AttachDrive.
func (f *Farm) DetachLastDrive(i int) {
	m := &f.machines[i]
	m.mu.Lock()
	defer m.mu.Unlock()
	m.drives = m.drives[:len(m.drives)-1]
}

// onSAN reports whether the drive is a path to a volume that other paths and machines may lead to.
func (d Drive) onSAN() bool { return d.WWN != "" && (d.Transport == "fc" || d.Transport == "iscsi") }

// inArray reports whether a disk is a member of one of the software arrays among drives.
func (d Drive) inArray(drives []Drive) bool {
	return slices.ContainsFunc(drives, func(array Drive) bool { return slices.Contains(array.Members, d.Serial) })
}

// spreadChange records a change of one of the machine's drives on the members of that array, and on all other paths to that volume.
// The caller holds no lock.
func (m *machine) spreadChange(changed Drive, what string) {
	if changed.Members != nil {
		m.noteChange(what+" "+changed.Name, func(d Drive) bool { return slices.Contains(changed.Members, d.Serial) })
	}
	if !changed.onSAN() {
		return
	}
	for i := range m.farm.machines {
		other := &m.farm.machines[i]
		other.noteChange(what+" "+changed.Name, func(d Drive) bool {
			itself := other == m && d.Name == changed.Name
			return d.WWN == changed.WWN && !itself
		})
	}
}

func (m *machine) noteChange(what string, hit func(Drive) bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for k, d := range m.drives {
		if hit(d) {
			m.record(&m.drives[k], what)
		}
	}
}
