// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"fmt"

	"ferrite/cluster"
	"ferrite/internal/text/prose"
)

// States of a member, as the list of members shows them.
const (
	Alive    = "alive"
	Starting = "starting" // takes no requests yet
	Draining = "draining"
	Cordoned = "cordoned"
	Cut      = "cut"
)

// StateOf is the state of a live member.
func StateOf(m cluster.Member) string {
	switch {
	case m.Joining:
		return Starting
	case m.Cut:
		return Cut
	case m.Draining:
		return Draining
	case m.Cordoned:
		return Cordoned
	}
	return Alive
}

// Nobody says why nodes of a group have no conductor. v is the result of Among for them.
func Nobody(v *cluster.View, group string) string {
	who := idle(v, group)
	switch {
	case who != "" && v.Drivers != nil:
		return fmt.Sprintf("no conductor of conductor_group %q with the right drivers takes nodes now: %s", group, who)
	case who != "":
		return fmt.Sprintf("no conductor of conductor_group %q takes nodes now: %s", group, who)
	case len(v.Absent) > 0:
		return awaited(v.Absent)
	default:
		return fmt.Sprintf("no living conductor serves conductor_group %q", group)
	}
}

// awaited names the absent conductors that have the drivers of a node, and says what to do.
func awaited(absent []cluster.Member) string {
	var names []string
	for _, m := range absent {
		names = append(names, m.Name)
	}
	return fmt.Sprintf(`the drivers were last enabled on %s: start a conductor that has them, or use "ferrite cluster evict" for one that will not return`, prose.And(names))
}

// idle names the conductors of a group none of which takes nodes now, and why not.
func idle(v *cluster.View, group string) string {
	var out []string
	for _, m := range v.Members {
		if m.Group != group {
			continue
		}
		out = append(out, m.Name+" ("+StateOf(m)+")")
	}
	return prose.And(out)
}
