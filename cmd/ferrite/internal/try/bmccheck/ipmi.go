// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmccheck

import (
	"context"

	"ferrite/bmc/ipmi"
)

func (s *session) ipmiFeatures(client *ipmi.Client) []feature {
	const needsRedfish, unlisted = "it needs Redfish", "IPMI does not list what a BMC allows"
	console := func(ctx context.Context) (Finding, error) {
		enabled, err := client.ConsoleEnabled(ctx, s.node)
		if !enabled {
			return Finding{Result: Absent, Detail: "Serial over LAN is switched off on the BMC"}, err
		}
		return Finding{Result: NotTried, Detail: "Serial over LAN is switched on"}, err
	}
	firmware := func(context.Context) (Finding, error) {
		if s.plate.BMCVersion == "" {
			return Finding{Result: NotTried, Detail: "the version comes with the identity"}, nil
		}
		return Finding{Result: Works, Detail: "bmc " + s.plate.BMCVersion + "; IPMI shows no other version"}, nil
	}
	return []feature{
		{"power state", s.powerState},
		fixed("power control", NotTried, unlisted),
		{"identity", s.identity},
		{"boot device", s.bootDevice},
		fixed("boot control", NotTried, unlisted),
		fixed("virtual media", Absent, needsRedfish),
		{"console", console},
		{"sensors", s.sensors},
		{"health", s.health},
		{"event log", s.eventLog},
		fixed("inventory", Absent, "it needs Redfish, or a boot of the agent"),
		{"firmware", firmware},
		fixed("firmware update", Absent, needsRedfish),
	}
}
