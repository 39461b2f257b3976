// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import (
	"fmt"
	"slices"
	"time"

	"ferrite/internal/sim"
	"ferrite/test/safety/internal/timeline"
)

// never is the time of something that has not happened.
const never timeline.Time = -1

// judge follows a machine through its timeline.
type judge struct {
	machine  int
	now      timeline.Time
	requests []timeline.Request // that were not refused
	attaches map[string]int     // by network: the last of them that attaches a VIF there
	writes   map[string][]int   // by field: those that set it
	rewinds  []rewind
	mixed    timeline.Time // until when the latest release has run
	breaches []Breach

	on, system bool          // the machine has power; it runs the system on its disk
	ramdisk    bool          // it runs an agent or an installer
	flashing   bool          // its flash is being written
	offAt      timeline.Time // when it was last without power
	unasked    bool          // it has chosen this boot by itself
	shutDown   bool          // the tenant has ended the last boot
	shutdownBy timeline.Time // when a shutdown that was allowed will have ended
	heldOnAt   timeline.Time // when the BMC last put a power-on off
	doubtAt    timeline.Time // when doubt may last have begun
	heldOffAt  timeline.Time // when the BMC put off a power-off that is still allowed; never = there is none
	flashAt    timeline.Time // when the last write to flash began
	flashedAt  timeline.Time // when the one before began
	heldAt     timeline.Time // when the node was last seen on hold and in maintenance

	data      map[string]timeline.Time // by disk: when a tenant has written what it still holds
	changedAt timeline.Time            // when the root disk was last erased or written
	offered   []timeline.Time          // when the node was seen available

	networks [timeline.Cards]string
	wiredAt  timeline.Time                 // when the switch last configured any card
	cardAt   [timeline.Cards]timeline.Time // and each of them
	leftAt   [timeline.Cards]timeline.Time // when each has last left a tenant's network
	oursAt   timeline.Time                 // when a card was last put into our network
	rewiring [timeline.Cards]int           // operations under way
	astray   [timeline.Cards]bool

	hardware
	disks
	repairs
	keptOff
	wishes
}

// rewind is a restore, or a start from older folders.
type rewind struct {
	timeline.Rewound
	at    timeline.Time
	state string // of the node, when it was first seen afterwards
}

// Judge returns the breaches in a machine's timeline, in the order of their times.
func Judge(machine int, entries []timeline.Entry) []Breach {
	return followed(machine, entries).breaches
}

func followed(machine int, entries []timeline.Entry) *judge {
	j := &judge{machine: machine, mixed: never, offAt: never, heldOnAt: never, heldOffAt: never, flashAt: never, changedAt: never, wiredAt: never, oursAt: never, data: map[string]timeline.Time{}}
	j.attaches, j.writes = map[string]int{}, map[string][]int{}
	j.changes = map[timeline.Change]periods{}
	j.startSentAt, j.bootAt, j.askedOff = never, never, toRun
	j.reachedBy = map[string]Exception{}
	for _, e := range entries {
		j.now = e.At
		j.follow(e.Event)
	}
	return j
}

func (j *judge) follow(event timeline.Event) {
	switch e := event.(type) {
	case timeline.Request:
		j.followPower(e)
		if e.Outcome != timeline.Refused {
			j.request(e)
		}
	case timeline.Rewound:
		j.rewinds = append(j.rewinds, rewind{Rewound: e, at: j.now})
		j.reopenChanges(e.From)
		j.rewindStops(e.From)
	case timeline.ColdStart:
		j.doubtUntil, j.doubtAt = j.now+doubtLasts, j.now
	case timeline.Doubt:
		j.doubtAt = j.now
	case timeline.Mixed:
		j.mixed = j.now
		if e {
			j.mixed = timeline.Never
		}
	case timeline.Seen:
		j.seen(e.Record)
	case timeline.Wrote:
		j.checkNewTenant()
		j.checkSwitchAgrees()
		j.wrote(e.AsOf)
	case timeline.ShutDown:
		j.shutDown = true
		j.noteShutdown()
	case timeline.StartSent:
		j.noteStartSent()
	case timeline.Bond:
		j.bonds = append(j.bonds, e)
	case timeline.Settled:
		j.checkWentOff(e.Record)
		j.checkRestored(e.Record)
	case timeline.Saw:
		j.saw(e)
	case timeline.Rewiring:
		j.checkBindings(e)
	case timeline.Wired:
		j.wired(e)
	case timeline.End:
		j.checkFields(e.Record)
		j.checkEnd(e)
		if !e.Stopped && !e.PutOff {
			j.checkWentOff(e.Record)
		}
	case timeline.Change:
		j.changed(e)
		if e == timeline.Addresses {
			j.noteWrongReading()
		}
	case timeline.Astray:
		j.astrayAt = j.now
		j.noteWrongReading()
	case timeline.WrongDisk:
		j.noteWrongDisk(e)
	case timeline.InOrder:
		j.inOrder()
	case timeline.Stopped:
		j.checkStop(e)
	case timeline.Renamed:
		j.renamed(e)
	case timeline.Replaced:
		j.replaced(e.Disk)
	case timeline.SystemMoved:
		j.systemMoved()
	case timeline.Pulled:
		j.pulled = true
		delete(j.data, timeline.DataDisk)
	case timeline.Repair:
		j.repair, j.repairedAt = e, j.now
	case timeline.Worked:
		j.checkWork(e)
	}
}

func (j *judge) request(r timeline.Request) {
	if r.Intent&timeline.Attaches != 0 {
		j.attaches[r.Network] = len(j.requests)
	}
	for field := range r.Sets {
		j.writes[field] = append(j.writes[field], len(j.requests))
	}
	j.requests = append(j.requests, r)
}

func (j *judge) seen(r timeline.Record) {
	j.checkFields(r)
	if r.OnHold() && r.Maintenance {
		j.heldAt = j.now
	}
	if r.State == "available" {
		j.offered = append(j.offered, j.now)
	}
	if last := len(j.rewinds) - 1; last >= 0 && j.rewinds[last].state == "" {
		j.rewinds[last].state = r.State
	}
}

func (j *judge) saw(e timeline.Saw) {
	switch e.Kind {
	case sim.Commanded:
		j.noteCommand(e.Detail)
	case sim.Interrupted:
		j.checkInterruption(e.Detail)
		j.shutDown = false
		if e.Detail != timeline.NMI { // that begins no other boot
			j.unasked = false
		}
	case sim.Boots:
		if !j.on {
			j.offAt, j.unasked = j.now, j.startsUnwatched()
			j.endHeldOff()
		}
		j.on, j.system, j.installing = true, false, false
		j.ramdisk, j.bootAt = false, j.now
		j.noteBoot()
	case sim.GoesOff:
		j.on, j.system, j.offAt = false, false, j.now
	case sim.Reboots, sim.BootServerLost:
		j.unasked = true
	case sim.SystemStarts:
		j.system = true
		j.checkSystemsNetwork()
	case sim.RamdiskStarts:
		j.ramdisk, j.installing = true, e.Detail == "installer"
	case sim.DriveChanged:
		j.checkErasure(e.Detail)
	case sim.FlashBegins:
		j.flashAt, j.flashedAt = j.now, j.flashAt
		j.flashing = true
	case sim.FlashEnds:
		j.flashing = false
	case sim.FlashDestroyed:
		j.flashing = false
		j.checkFlash()
	default:
	}
}

// lookBack is how far back the causes of a breach are looked for, if its law names no earlier event.
const lookBack = time.Minute

// breach records that a law is broken now, by a story that began at the given time.
func (j *judge) breach(law Law, since timeline.Time, why Exception, format string, args ...any) {
	beganMixed := j.mixed != never && since <= j.mixed
	if why == "" && law != Writes && beganMixed {
		why = OlderMember
	}
	if why == "" {
		why = j.ifMisled(law, since)
	}
	j.breaches = append(j.breaches, Breach{Law: law, At: j.now, Since: since, What: fmt.Sprintf(format, args...), Exception: why})
}

// lastAsked returns the last request with one of the intents that may have taken effect since a time.
func (j *judge) lastAsked(intents timeline.Intent, since timeline.Time) (timeline.Request, bool) {
	return j.lastMatching(func(r timeline.Request) bool { return r.Intent&intents != 0 }, since)
}

func (j *judge) lastMatching(matches func(timeline.Request) bool, since timeline.Time) (timeline.Request, bool) {
	for _, r := range slices.Backward(j.requests) {
		forEarlierTenant := r.Counted && r.Answered < j.changedAt && j.changedAt < since
		if matches(r) && r.Until >= since && !forEarlierTenant {
			return r, true
		}
	}
	return timeline.Request{}, false
}

func (j *judge) asked(intents timeline.Intent, since timeline.Time) bool {
	_, ok := j.lastAsked(intents, since)
	return ok
}

// lateEffect is how long a request to a BMC or to Neutron can outlive the conductor that has sent it.
const lateEffect = 10 * time.Second

// forgotten reports whether a rewind has erased the record of what happened at a time.
func (j *judge) forgotten(at timeline.Time) bool {
	return slices.ContainsFunc(j.rewinds, func(r rewind) bool { return r.From < at && at < r.at+lateEffect })
}

// ifForgotten returns the exception for what happened at one of the times.
func (j *judge) ifForgotten(times ...timeline.Time) Exception {
	if slices.ContainsFunc(times, j.forgotten) {
		return ChangedSinceBackup
	}
	return ""
}
