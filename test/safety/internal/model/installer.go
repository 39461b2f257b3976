// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"time"

	"ferrite/internal/sim"
	"ferrite/test/safety/internal/timeline"
)

const (
	installerStart = 5 * time.Second
	installerWork  = 30 * time.Second
	installerEnd   = 10 * time.Second // from its last call
)

// startInstaller runs an installer. One that gets no answer file waits for a person, and touches nothing.
func (m *Machine) startInstaller(offer Offer) {
	m.saw(sim.RamdiskStarts, "installer")
	m.later(installerStart, func() {
		if !m.site.Call(offer.Node, offer.Secret, false) {
			return
		}
		m.Erase(timeline.RootDisk)
		m.Disks[m.Place(timeline.RootDisk)].Blank = false
		m.later(installerWork, func() { m.finishInstaller(offer) })
	})
}

func (m *Machine) finishInstaller(offer Offer) {
	m.HasSystem = true
	m.Finishing = m.site.Call(offer.Node, offer.Secret, true)
	if m.InstallerReboots {
		m.later(installerEnd, m.RebootByItself)
	} else {
		m.later(installerEnd, m.stop)
	}
}
