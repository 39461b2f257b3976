// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"cmp"
	"errors"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// Pauses between the tries of an open clean-up.
const (
	cleanUpFirst = 10 * time.Second
	cleanUpMost  = 5 * time.Minute
)

// volumeCleanUpTime is the deadline of one try of a storage driver's clean-up, during which the node is locked.
const volumeCleanUpTime = 2 * time.Minute

const (
	// deletionWait is how long a deletion waits for its clean-up. It outlasts a try that fails.
	deletionWait = bmc.BriefStep * 3 / 2
	// deletionPause is for how long after that try a deletion makes no other, so that a client that repeats it does not keep the node locked.
	deletionPause = 2 * bmc.BriefStep
)

// cleanUpDue ends such a pause.
type cleanUpDue struct{}

// cleanUpClock is what an owner times of a node's open clean-up. The next owner starts again, so no two clocks are compared.
type cleanUpClock struct {
	write    string    // see node.CleanUp
	seen     time.Time // when that was first seen here
	asked    time.Time // when a request has last begun a try
	deletion time.Time // when a deletion has last begun a try
	pause    time.Duration
	timer    *time.Timer // nil = no try is scheduled
	bmcAway  bool        // the node's own BMC has been away since the last try
	watched  time.Time   // since when a good reading would bring the next try; zero = none would
	hurried  bool        // that chance is used up
}

// awaitBMC schedules nothing until the record shows that the BMC is back.
func (k *cleanUpClock) awaitBMC() {
	if k.timer != nil {
		k.timer.Stop()
	}
	k.timer, k.bmcAway = nil, true
}

// nextPause returns the pause before the next try. One at a silent BMC locks the node for minutes, in which neither a repair nor the
// power sync gets through. So it comes soon only after the BMC's return. The record does not show a short outage, so a good reading
// counts too, but only once: a BMC may answer readings and refuse commands.
func (k *cleanUpClock) nextPause(atBMC bool) time.Duration {
	switch {
	case k.bmcAway:
		k.pause, k.bmcAway, k.watched = cleanUpFirst, false, time.Time{}
	case atBMC && !k.hurried:
		k.pause, k.watched = cleanUpFirst, cmp.Or(k.watched, time.Now())
	case atBMC:
		k.pause = cleanUpMost
	default:
		k.pause = min(max(2*k.pause, cleanUpFirst), cleanUpMost)
	}
	return k.pause
}

// awaitsReading reports whether the try is put off at the end of a pause, given the time of the last good reading.
func (k *cleanUpClock) awaitsReading(confirmed time.Time) bool {
	if k.watched.IsZero() {
		return false
	}
	if !confirmed.After(k.watched) && time.Since(k.watched) < cleanUpMost {
		return true
	}
	k.watched, k.hurried = time.Time{}, true
	return false
}

// waited returns for how long this owner has known of the write that a node's record names.
func (a *nodeActor) waited(c node.CleanUp) time.Duration {
	if !c.Open() {
		return 0
	}
	if a.cleanUp == nil {
		a.cleanUp = &cleanUpClock{}
	}
	if k := a.cleanUp; k.write != c.Write || k.seen.IsZero() {
		k.write, k.seen = c.Write, time.Now()
	}
	return time.Since(a.cleanUp.seen)
}

// wiring returns the facts about a node's ports, if its network driver calls Neutron.
func wiring(store persistence.Reader, drivers node.Drivers, n *node.Node) node.Wiring {
	driver := drivers.Of(n, "network")
	if !driver.BindsVIFs() {
		return node.Wiring{}
	}
	w := inventory.Records{Ports: persistence.Of[inventory.Port](store, n.UUID), Groups: persistence.Of[inventory.Portgroup](store, n.UUID)}.Wiring()
	w.Cabled = w.Cabled || driver.Isolates // the binding of a port that was deleted in maintenance still names its switch port
	return w
}

// tendCleanUp schedules the next try of an idle node's clean-up. It follows the records and not an event, so it also finds what a
// takeover, a restore or an earlier version has left.
func (a *nodeActor) tendCleanUp() {
	n, f := a.n, a.f
	if !a.mayCleanUp() {
		return
	}
	open := n.CleanUp()
	if !open.Ports && wiring(f.cfg.Store, f.skills, n).OwnPorts {
		open.SuspectPorts()
	}
	if !open.Open() {
		if a.cleanUp != nil && a.cleanUp.timer != nil {
			a.cleanUp.timer.Stop()
		}
		a.cleanUp = nil
		return
	}
	left := open.Wait - a.waited(open)
	k, atBMC := a.cleanUp, open.State() == node.CleanUpAtBMC
	if atBMC && n.BMCIsAway() {
		k.awaitBMC()
		return
	}
	if k.timer != nil || !f.cfg.Wanted(n) {
		return
	}
	if left <= 0 {
		left = k.nextPause(atBMC)
	}
	self, uuid := a.seat, a.uuid
	k.timer = time.AfterFunc(left, func() { f.post(uuid, self, &cleanUpDue{}) })
}

// mayCleanUp reports whether the actor is in charge of a node on which no operation is under way.
func (a *nodeActor) mayCleanUp() bool {
	n := a.n
	inCharge := n != nil && !a.gone && !a.guest
	idle := inCharge && a.commit == nil && !n.Busy()
	return idle && !a.f.running.draining.Load()
}

// cleanUpNow begins a try, unless the node is busy: the end of that operation schedules the next one.
func (a *nodeActor) cleanUpNow(c actor.Context) {
	if k := a.cleanUp; k != nil && k.timer != nil {
		k.timer.Stop()
		k.timer = nil
		if a.n != nil && a.n.CleanUp().State() == node.CleanUpAtBMC && k.awaitsReading(a.f.sweep.ConfirmedAt(a.uuid)) {
			return
		}
	}
	if a.mayCleanUp() && a.requests.reading == nil && a.f.cfg.Wanted(a.n) {
		a.outcome(c, &outcome{msg: node.RepeatCleanUp{}})
	}
}

// cleansUpFor begins a try for a request that an open clean-up has refused, and reports whether the request should wait for it.
// Neutron may have recovered since the last try. A client that repeats its request must not keep the node locked.
func (a *nodeActor) cleansUpFor(c actor.Context, q *call, refusal error) bool {
	k := a.cleanUp
	hasWaited := q.late || q.cleanedUp
	if k == nil || hasWaited || !errors.Is(refusal, node.ErrNotCleanedUp) {
		return false
	}
	if time.Since(k.asked) < 2*bmc.BriefStep {
		return false
	}
	q.unclean, k.asked = refusal, time.Now()
	a.cleanUpNow(c)
	return a.commit != nil
}

// cleansUpBefore begins the clean-up for a deletion that would leave ports in Neutron, and reports whether the request now waits for it.
func (a *nodeActor) cleansUpBefore(c actor.Context, q *call, refusal error) bool {
	_, deletes := q.msg.(node.DeleteNode)
	if !deletes || !errors.Is(refusal, node.ErrNotCleanedUp) {
		return false
	}
	tried := q.cleanedUp || a.cleanUp != nil && time.Since(a.cleanUp.deletion) < deletionPause
	if !a.n.Maintenance || tried || a.n.Quarantined != "" {
		return false
	}
	if a.outcome(c, &outcome{msg: node.CleanUpForDeletion{}}); a.commit == nil {
		return false
	}
	a.cleanUp = cmp.Or(a.cleanUp, &cleanUpClock{})
	a.cleanUp.deletion, q.cleanedUp = time.Now(), true
	if q.timer != nil { // it has waited for another operation, and now waits anew
		q.timer.Stop()
	}
	q.timer, q.late = nil, false
	a.wait(c, q, node.Decision{}, a.busyReading())
	return true
}

// stepTime returns the deadline of a step that locks a node outside a flow; 0 = only its driver has one.
func stepTime(i *node.Intent, st node.StepSpec, p *node.Policy) time.Duration {
	outsideFlow := i.ChangesVIF() || i.Cleanup || i.RenewsOptions()
	switch {
	case !st.CallsService() || !outsideFlow:
		return 0
	case st.Interface == "storage":
		return volumeCleanUpTime
	default:
		return bmc.BriefStep + p.SwitchTimeout
	}
}
