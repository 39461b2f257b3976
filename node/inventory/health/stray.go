// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"slices"
	"time"

	"ferrite/node"
)

// strayed is the fault of a machine in use that runs the inspection ramdisk. Its texts are fixed, because anybody can send an inventory.
var strayed = Fault{
	ID: "inspection", Kind: Machine, Condition: "in use, but started the inspection ramdisk", Severity: node.HealthCritical,
	Text: "An inventory has come from this machine, so its own system may be down. Reboot it from its disk, give its node a port, and close this problem.",
}

// Strayed returns the record after a machine in use has sent an inventory, and whether it differs. Ferrite does not see the machine's own
// system start again, so only an operator ends the problem.
func (r Record) Strayed(now time.Time) (Record, bool) {
	if r.Has(FromRamdisk) {
		return r, false
	}
	t := &tracker{all: slices.Clone(r.Problems), seen: Sightings{}, now: now.UTC()}
	t.see(FromRamdisk, strayed)
	r.Problems = t.result()
	return r, r.Has(FromRamdisk) // a full record has no room for it
}
