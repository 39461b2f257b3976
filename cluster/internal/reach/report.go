// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"ferrite/internal/text/prose"
	"ferrite/node/inventory/health"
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
	shaky   map[string][]string // that of loss
}

func (r Report) draining() bool { return r.verdict == aside || r.verdict == drained }

const mostNamed = 3

// listed gives the first of the names, and counts the rest.
func listed(names []string, kind string) string {
	if len(names) > mostNamed {
		names = append(names[:mostNamed:mostNamed], prose.Count(len(names)-mostNamed, "other "+kind))
	}
	return prose.And(names)
}

// Warnings returns what operators should know. name returns the name of a node.
func (r Report) Warnings(name func(uuid string) string) (all []string) {
	if len(r.Subnets) > 0 {
		all = append(all, r.String())
	}
	if len(r.shaky) > 0 {
		all = append(all, r.aboutShaky(name))
	}
	return all
}

// aboutShaky names the BMCs that are at fault themselves, and no conductor.
func (r Report) aboutShaky(name func(uuid string) string) string {
	var nodes []string
	for _, inSubnet := range r.shaky {
		for _, uuid := range inSubnet {
			nodes = append(nodes, name(uuid))
		}
	}
	slices.Sort(nodes)

	return fmt.Sprintf("BMCs in %s have failed now and then for several conductors within the last %.0f minutes: "+
		"check the network and the load of the BMCs of %s",
		listed(slices.Sorted(maps.Keys(r.shaky)), "subnet"), lapseLasts.Minutes(), listed(nodes, "node"))
}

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

// String is the warning about the conductor.
func (r Report) String() string {
	places := listed(r.Subnets, "subnet")
	if r.back {
		return fmt.Sprintf(`%[1]s reaches the BMCs in %[2]s again, and takes nodes once that has lasted %[3]s, `+
			`or after "ferrite cluster uncordon %[1]s"`, r.name, places, r.holdOff)
	}

	text := fmt.Sprintf("%[1]s gets no answer from BMCs in %[2]s that other conductors reach; %[3]s: "+
		"check the link, routes, firewall and DNS of %[1]s", r.name, places, consequences[r.verdict])
	if r.cause.BadCertificate() {
		text = fmt.Sprintf("%[1]s rejects certificates of BMCs in %[2]s that other conductors accept; %[3]s: "+
			"check the trusted authorities and the clock of %[1]s, and reload it",
			r.name, places, consequences[r.verdict])
	}
	if slices.Contains([]verdict{sound, overruled, minor, otherAside, resting}, r.verdict) {
		text += fmt.Sprintf(`, or run "ferrite cluster drain %s"`, r.name)
	}
	return text
}
