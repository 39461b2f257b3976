// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"ferrite/test/safety/internal/timeline"
)

// This file has the laws about Ferrite's records: H5 and H6.

func (j *judge) checkFields(r timeline.Record) {
	for _, field := range slices.Sorted(maps.Keys(r.Fields)) {
		if values, since := j.possibleValues(field); !slices.Contains(values, r.Fields[field]) {
			j.breach(Writes, since, "", "%s is %q, and the writes allow only %q", field, r.Fields[field], values)
		}
	}
}

// possibleValues returns the value of the last acknowledged write that no rewind has undone, and those of the writes that may have followed it.
func (j *judge) possibleValues(field string) (values []string, since timeline.Time) {
	since = never
	for _, i := range slices.Backward(j.writes[field]) {
		r := &j.requests[i]
		if r.Until < since {
			continue
		}
		values = append(values, r.Sets[field])
		undone := slices.ContainsFunc(j.rewinds, func(w rewind) bool { return w.From < r.Answered && r.Sent < w.at })
		if r.Outcome == timeline.Accepted && r.Answered <= j.now && !undone {
			since = max(since, r.Sent)
		}
	}
	if since == never {
		values = append(values, "")
	}
	return values, since
}

// checkSwitchAgrees does not wait for the end of the run: nothing repairs a switch port that Neutron and Ferrite both take for configured.
func (j *judge) checkSwitchAgrees() {
	for card, astray := range j.astray {
		if astray && j.rewiring[card] == 0 && j.now > j.wiredAt+time.Second {
			j.astray[card] = false
			j.breach(Rest, j.wiredAt-lookBack, j.whyMiswired(card), "the tenant finds card %d in network %q, which is not where Neutron has bound it", card, j.networks[card])
		}
	}
}

func (j *judge) checkEnd(e timeline.End) {
	explained := e.OnHold() || e.Maintenance && e.Reason != ""
	switch {
	case e.State == "":
	case e.Stopped:
		j.breach(Rest, j.now, "", "the node is still stopped for its identity, and its operator cannot end that")
	case explained: // its ports and its power may wait for a person too
		j.checkSwitchRests(e)
	case e.Busy():
		j.breach(Rest, j.now, "", "the node is still busy, and gives no reason")
	default:
		j.checkMachineAgrees(e)
		j.checkSwitchRests(e)
		j.checkNeutronAgrees(e)
	}
}

// unrest is a breach that an older member may have caused. Ending a flow and reading the power are the work of those who run now.
func (j *judge) unrest(why Exception, format string, args ...any) {
	j.breach(Rest, j.now-lookBack, why, format, args...)
}

// unsynced are the states at rest in which the power sync leaves a node alone.
var unsynced = []string{"enroll", "adopt failed"}

func (j *judge) checkMachineAgrees(e timeline.End) {
	if on := e.Power == "power on"; on != j.on && !slices.Contains(unsynced, e.State) {
		j.breach(Rest, j.now, "", "the record says %q, and the machine does not", e.Power)
	}
	lostSystem := !e.System && !j.blank
	if e.State == "active" && lostSystem && !j.adopted() {
		j.unrest(cmp.Or(j.ifForgotten(j.changedAt), j.whyNotInstalled()), "the node is active, and its disk has no system")
	}
	if wrote, kept := j.data[timeline.DataDisk]; kept && e.State == "available" {
		j.unrest(j.whyNotErased(wrote), "the node is available, and its disk has what a tenant has written at %.2f", wrote.Seconds())
	}
}

// adopted reports whether the node may be active without a deployment.
func (j *judge) adopted() bool { return j.asked(timeline.Adopts, j.changedAt) }

func (j *judge) checkSwitchRests(e timeline.End) {
	for card, network := range j.networks {
		if network != e.Bound[card] {
			j.unrest(j.whyMiswired(card), "card %d is in network %q, and Neutron has bound it in %q", card, network, e.Bound[card])
		}
	}
}

func (j *judge) checkNeutronAgrees(e timeline.End) {
	if e.OwnPorts > 0 {
		j.unrest(j.whyLeftInOurs(), "Neutron still has %d ports of ours", e.OwnPorts)
	}
	deployed := e.Switched && e.State == "active" && !j.adopted()
	for card, network := range j.networks {
		switch {
		case network != e.Bound[card], network == timeline.Ours: // the checks above report these
		case network != "" && e.State == "available":
			j.unrest(j.whyMiswired(card), "the node is available, and card %d is in network %s", card, network)
		case e.Unsure && network == "": // the VIF is reported as in doubt, and the card can reach nobody
		case network == "" && e.VIFs[card] != "" && deployed: // a clean-up may have moved it since, which knew nothing of the VIF
			why := cmp.Or(j.whyMiswired(card), j.ifForgotten(j.leftAt[card]))
			j.unrest(why, "card %d is in no network, and its VIF in %q", card, e.VIFs[card])
		case network != e.VIFs[card] && (deployed || network != "" && !j.reenrolled(card)):
			j.unrest(j.whyMiswired(card), "card %d is in network %q, and its VIF in %q", card, network, e.VIFs[card])
		}
	}
}

// reenrolled reports whether the record is newer than the card's place at the switch, and so cannot list its VIF.
func (j *judge) reenrolled(card int) bool { return j.asked(timeline.EnrollsInUse, j.cardAt[card]) }
