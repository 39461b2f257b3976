// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

// identity is what simulated machine i says about itself. Seeded nodes know it, so that no measurement includes their learning.
func (s setup) identity(i int) node.Identity {
	if s.Redfish {
		guid, serial := simredfish.FirstIdentity(i)
		return node.Identity{GUID: node.ParseGUID(guid), Serial: serial}
	}
	return node.Identity{GUID: node.GUID(sim.FirstGUID(i)).Swapped(), Serial: sim.Hardware{}.OrPlain(i).Serial}
}
