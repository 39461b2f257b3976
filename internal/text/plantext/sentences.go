// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plantext

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/text/prose"
)

// namedDisks is how many disks with one fate a sentence names.
const namedDisks = 4

// change is something that is done to a machine or a part of it. One that is atRisk gets a sentence of its own.
type change struct{ subject, done string }

const erasedOrWritten = "erased or overwritten"

// sentences says what happens to some nodes that are like g, such as "n1 is in use. It will be switched off, and /dev/sda erased."
func (q Request) sentences(nodes string, several bool, g Group, disks []change) string {
	var all []string
	machine, place := nodes, "On "+nodes+", "
	switch {
	case g.InUse && several:
		all, machine, place = append(all, nodes+" are in use."), "Each", "On each, "
	case g.InUse:
		all, machine, place = append(all, nodes+" is in use."), "It", "On it, "
	}

	var changes []change
	if g.StopsSystem {
		changes, place = append(changes, change{machine, q.stopped(g)}), ""
	}
	var risked []string
	for _, c := range disks {
		if c.done == atRisk {
			risked = append(risked, c.subject)
		} else {
			changes = append(changes, c)
		}
	}
	if len(g.Firmware) > 0 {
		changes = append(changes, change{fmt.Sprintf("the firmware (%s)", strings.Join(g.Firmware, ", ")), "replaced"})
	}

	if len(changes) > 0 {
		all = append(all, place+q.clauses(changes))
		place = "In addition, "
	}
	if len(risked) > 0 {
		all = append(all, place+g.risk(risked))
	}
	switch {
	case g.endsInstance() && q.Rebuilds:
		all = append(all, "Its system "+q.will()+" be replaced.")
	case g.endsInstance():
		all = append(all, "Its instance "+q.will()+" be removed.")
	case g.isForgotten():
		all = append(all, "Its node "+q.will()+" be deleted.")
	}
	if len(changes)+len(risked) == 0 && !g.InUse { // nothing has named the nodes yet
		all[0] = nodes + ": " + all[0]
	}
	return strings.Join(all, " ")
}

func (q Request) will() string {
	if q.DryRun {
		return "would"
	}
	return "will"
}

func (g Group) risk(disks []string) string {
	if g.Installer {
		return "the installer may erase " + prose.And(disks) + "."
	}
	return prose.And(disks) + " may be " + erasedOrWritten + "."
}

func (q Request) stopped(g Group) string {
	if q.Restarts || g.Resets || len(g.Firmware) > 0 {
		return "restarted"
	}
	return "switched off"
}

// clauses joins changes into one sentence, in which only the first has the verb.
func (q Request) clauses(changes []change) string {
	text := fmt.Sprintf("%s %s be %s", changes[0].subject, q.will(), changes[0].done)
	for i, c := range changes[1:] {
		text += ", "
		if i == len(changes)-2 {
			text += "and "
		}
		text += c.subject + " " + c.done
	}
	return text + "."
}

// diskFates names the disks that change.
func diskFates(g Group) (all []change) {
	for _, fate := range []struct{ is, done string }{{written, "overwritten"}, {erased, "erased"}, {atRisk, atRisk}} {
		var names []string
		for _, disk := range g.Disks {
			if disk.Fate == fate.is {
				names = append(names, disk.Name)
			}
		}
		if len(names) > namedDisks || slices.Contains(names, "") {
			names = []string{prose.Count(len(names), "disk")}
		}
		switch {
		case fate.done == atRisk: // their sentence joins them
			for _, name := range names {
				all = append(all, change{name, atRisk})
			}
		case len(names) > 0:
			all = append(all, change{prose.And(names), fate.done})
		}
	}
	switch {
	case all == nil:
		return diskShare(g)
	case g.ErasesUnknownDisks:
		return append(all, change{"further disks", atRisk})
	default:
		return all
	}
}

// diskShare says how many of the disks change, in words that machines with different disks share.
func diskShare(g Group) []change {
	switch {
	case !g.losesData():
		return nil
	case g.ErasesUnknownDisks || len(g.Disks) == 0:
		return []change{{"disks", erasedOrWritten}}
	case g.changedDisks() == len(g.Disks):
		return []change{{"all disks", erasedOrWritten}}
	default:
		return []change{{"some disks", erasedOrWritten}}
	}
}
