// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"slices"
	"time"
)

// This file has the faults in which an update depends on the machine's power, or on the update before it.

const (
	offWriteTime     = 200 * time.Second
	offWriteLag      = 45 * time.Second
	showingWriteTime = 12 * time.Minute
	readyTime        = 8 * time.Minute
)

// FactoryPassword is the password of a BMC with the fault LosesPassword after its update.
const FactoryPassword = "factory"

// installWhileOff starts an update of the machine as the BMC's fault has it, and reports whether that is one of these.
func (c *call) installWhileOff(install func()) (a answer, started bool) {
	b := c.BMC
	t := &task{writes: true, apply: func() { b.atBoot(install) }, takes: offWriteTime}
	switch c.fault {
	case NeedsOff:
		if c.machine.Power() {
			return c.startTask(false, nil), true
		}
		return c.start(t, false), true
	case WritesShowingOn:
		t.takes = showingWriteTime
		t.apply = func() {
			b.atBoot(install)
			b.machine.SetPower(false)
		}
	case WritesWhileOff, WritesLate:
	default:
		return a, false
	}
	t.id, t.state, t.target, t.fault = c.newID(), "Pending", c.path, c.fault
	c.tasks = append(last(c.tasks, 15), t)
	c.header.Set("Location", tasks+"/"+t.id)
	return answer{status: http.StatusAccepted}, true
}

// beginOffWrites starts the tasks that have waited for the machine to go off.
func (b *BMC) beginOffWrites() {
	for _, t := range b.tasks {
		waitsForOff := t.state == "Pending" && (t.fault == WritesWhileOff || t.fault == WritesLate)
		if !waitsForOff || b.machine.Power() {
			continue
		}
		due := b.machine.Condition().Cut
		if t.fault == WritesLate {
			due = due.Add(b.s.hurried(offWriteLag))
		}
		if !time.Now().Before(due) {
			t.state, t.started = "Running", due
		}
	}
}

// switchAroundWrite handles the power commands that such a task holds up, and reports whether it has.
func (c *call) switchAroundWrite(command string) (a answer, handled bool) {
	i := slices.IndexFunc(c.tasks, func(t *task) bool { return t.writes && (t.state == "Pending" || t.state == "Running") })
	if i < 0 {
		return a, false
	}
	t := c.tasks[i]
	starts := command == "power on" && !c.machine.Power()
	switch {
	case t.fault == WritesShowingOn && command == "soft off":
		if t.state == "Pending" {
			t.begin()
		}
		return done, true
	case t.fault == WritesLate && starts:
		return done, true
	case t.fault == WritesWhileOff && starts:
		return failure(http.StatusConflict, "Base.1.8.ResourceInUse", "The firmware is being written."), true
	case t.fault == NeedsOff && starts:
		t.apply = nil
	}
	return a, false
}

// afterOwnUpdate gives a BMC the faults that its new firmware has.
func (b *BMC) afterOwnUpdate() {
	switch b.fault {
	case SlowToReady:
		b.readyAt = time.Now().Add(b.s.hurried(readyTime))
	case LosesPassword:
		b.machine.SetPassword(FactoryPassword)
	default:
	}
}
