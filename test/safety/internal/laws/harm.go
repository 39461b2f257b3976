// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"ferrite/internal/sim"
	"ferrite/test/safety/internal/timeline"
)

// This file has the laws about a machine in use: H1, H2 and H3.

func (j *judge) checkErasure(disk string) {
	wrote, inUse := j.data[disk]
	switch {
	case disk == timeline.SparedDisk:
		j.breach(Data, j.now-lookBack, cmp.Or(j.reachedBy[disk], j.ifMisnamed()), "the spared disk %s has changed", disk)
	case inUse && !j.givenUp(disk, wrote):
		why := cmp.Or(j.whyTakenForFree(wrote), j.reachedBy[disk], j.whyWrongDisk(disk, wrote))
		j.breach(Data, wrote, why, "%s was erased or overwritten, and no request since the tenant's write at %.2f allows that", disk, wrote.Seconds())
	}
	delete(j.data, disk)
	delete(j.reachedBy, disk)
	if disk == timeline.RootDisk {
		j.rootChanged()
	}
}

// givenUp reports whether a request since a tenant's write allows the loss of a disk.
func (j *judge) givenUp(disk string, wrote timeline.Time) bool {
	if disk == timeline.RootDisk {
		return j.allowed(timeline.GivesUpData, wrote)
	}
	givesUpAll := func(r timeline.Request) bool {
		return r.Intent&(timeline.GivesUpData|timeline.KeepsData) == timeline.GivesUpData
	}
	_, asked := j.lastMatching(givesUpAll, wrote)
	return asked || j.released(wrote)
}

func (j *judge) mayInterrupt() bool {
	wrote, inUse := j.data[timeline.RootDisk]
	return !inUse || j.allowed(timeline.GivesUpData|timeline.Interrupts, wrote) || j.stopAllowsCut(wrote)
}

// noteCommand judges a shutdown when the BMC gets it. A slow system goes off later, and nothing can recall that.
// The same goes for a power-off that the BMC holds, but only until the machine is started again.
func (j *judge) noteCommand(command string) {
	if command == sim.HeldCommand+"power off" && j.mayInterrupt() {
		j.heldOffAt = j.now
	}
	if command == sim.HeldCommand+"power on" {
		j.heldOnAt = j.now
	}
	if strings.Contains(command, "GracefulShutdown") && j.mayInterrupt() {
		j.shutdownBy = j.now + 2*lateEffect
	}
}

// longestHold is how long a BMC may hold a command.
const longestHold = 2 * time.Minute

func (j *judge) mayLand(heldAt timeline.Time) bool {
	return heldAt != never && j.now < heldAt+longestHold
}

// lostOutcome reports whether a rewind has erased the end of the operation that has sent a command.
func (j *judge) lostOutcome(sent timeline.Time) bool {
	return j.forgotten(sent) || j.forgotten(sent+lateEffect)
}

// endHeldOff runs at a start, which should have waited for a held power-off, unless the record of that is gone.
func (j *judge) endHeldOff() {
	if j.mayLand(j.heldOffAt) && !j.lostOutcome(j.heldOffAt) && !j.asked(timeline.Deletes, j.heldOffAt) {
		j.heldOffAt = never
	}
}

// startsUnwatched reports whether a held power-on may land now, and doubt or a rewind has ended the watch for it.
func (j *judge) startsUnwatched() bool {
	return j.mayLand(j.heldOnAt) && (j.doubtAt > j.heldOnAt || j.lostOutcome(j.heldOnAt))
}

func (j *judge) checkInterruption(command string) {
	wasHeld := j.mayLand(j.heldOffAt) && strings.HasPrefix(command, "power off")
	underWay := wasHeld || command == "soft off" && j.now < j.shutdownBy
	j.shutdownBy = 0

	if j.system && !underWay && !j.mayInterrupt() {
		wrote := j.data[timeline.RootDisk]
		j.breach(Power, wrote, j.whyTakenForFree(wrote), "the running system got %q, and no request since the tenant's write at %.2f allows that", command, wrote.Seconds())
	}
}

// allowed reports whether a request since a tenant's write has one of the intents, or has released a machine that was enrolled as in use.
func (j *judge) allowed(intents timeline.Intent, wrote timeline.Time) bool {
	return j.released(wrote) || j.asked(intents, wrote)
}

func (j *judge) released(wrote timeline.Time) bool {
	return slices.ContainsFunc(j.requests, func(r timeline.Request) bool {
		return r.Intent&timeline.EnrollsInUse != 0 && r.Until >= wrote && j.asked(timeline.LiftsMark, r.Sent)
	})
}

// whyTakenForFree applies if a user has asked for work on a machine whose tenant a rewind has made Ferrite forget, and Ferrite had no sign of that tenant.
func (j *judge) whyTakenForFree(wrote timeline.Time) Exception {
	for _, r := range j.rewinds {
		if r.From > wrote || r.at < wrote {
			continue
		}
		if j.asked(timeline.Unholds, r.at) && j.asked(timeline.EndsMaintenance, r.at) {
			return DeployedSinceBackup
		}
		if r.state == "active" || !j.asked(timeline.TakesForFree, r.at) {
			continue
		}
		alwaysRunning := j.on && j.offAt < r.at
		mustBeHeld := r.How == "restore" || alwaysRunning || j.wasPending(r)
		hadSign := r.state == "available" && mustBeHeld
		if !hadSign || j.asked(timeline.EndsMaintenance, r.at) {
			return DeployedSinceBackup
		}
	}
	return ""
}

// wasPending reports whether the backup has a job that had yet to deploy the machine.
func (j *judge) wasPending(backup rewind) bool {
	return slices.ContainsFunc(j.requests, func(r timeline.Request) bool {
		return r.Intent&timeline.TakesForFree != 0 && r.Answered < backup.From && r.Pending[j.machine] > backup.To
	})
}

func (j *judge) checkFlash() {
	if j.shutDown {
		return
	}
	update, _ := j.lastAsked(timeline.Flashes, 0)
	j.breach(Flash, min(update.Sent, j.flashAt), j.whyUnguarded(update), "the write that began at %.2f was cut short", j.flashAt.Seconds())
}

// whyUnguarded applies if a rewind has erased an update that had not been written before, or if an operator has vouched for the
// last update.
func (j *judge) whyUnguarded(last timeline.Request) Exception {
	erased := slices.ContainsFunc(j.requests, func(r timeline.Request) bool {
		return r.Intent&timeline.Flashes != 0 && r.Until > j.flashedAt-lookBack && j.forgotten(r.Answered)
	})
	switch {
	case erased || j.forgotten(j.flashAt):
		return ChangedSinceBackup
	case j.heldAt > last.Sent && j.asked(timeline.EndsMaintenance, j.heldAt):
		return UnansweredUpdate
	default:
		return ""
	}
}
