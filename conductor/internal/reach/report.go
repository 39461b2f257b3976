// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"fmt"
	"slices"
	"time"

	"ferrite/internal/prose"
	"ferrite/inventory/health"
)

// Report says what a conductor has lost, and what it does about that.
type Report struct {
	Subnets []string // none = all is well; they stay until the conductor takes nodes again

	name    string
	verdict verdict
	cause   health.Contact
	misses  int  // nodes
	back    bool // the BMCs answer again
	holdOff time.Duration
}

const mostNamed = 3

var consequences = map[verdict]string{
	sound:      "that comes and goes, as over a link that loses packets",
	aside:      "it has drained itself until they answer",
	drained:    "it is drained",
	overruled:  "it keeps its nodes, because it was uncordoned",
	needed:     "it keeps its nodes, because no other conductor would take them all",
	noBetter:   "it keeps its nodes, because their next conductors may miss BMCs too",
	minor:      "it keeps its nodes while the loss is small or new",
	otherAside: "it keeps its nodes, because another conductor has drained itself already",
	resting:    "it keeps its nodes for now, because they have just moved",
}

// String is the warning for operators.
func (r Report) String() string {
	places := slices.Clone(r.Subnets)
	if len(places) > mostNamed {
		places = append(places[:mostNamed], prose.Count(len(places)-mostNamed, "other subnet"))
	}
	if r.back {
		return fmt.Sprintf(`%[1]s reaches the BMCs in %[2]s again, and takes nodes once that has lasted %[3]s, `+
			`or after "ferrite cluster uncordon %[1]s"`, r.name, prose.And(places), r.holdOff)
	}

	text := fmt.Sprintf("%[1]s gets no answer from BMCs in %[2]s that other conductors reach; %[3]s: "+
		"check the link, routes, firewall and DNS of %[1]s", r.name, prose.And(places), consequences[r.verdict])
	if r.cause.BadCertificate() {
		text = fmt.Sprintf("%[1]s rejects certificates of BMCs in %[2]s that other conductors accept; %[3]s: "+
			"check the trusted authorities and the clock of %[1]s, and reload it",
			r.name, prose.And(places), consequences[r.verdict])
	}
	if slices.Contains([]verdict{sound, overruled, minor, otherAside, resting}, r.verdict) {
		text += fmt.Sprintf(`, or run "ferrite cluster drain %s"`, r.name)
	}
	return text
}
