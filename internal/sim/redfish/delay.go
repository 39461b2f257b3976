// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"net/netip"
	"slices"
	"time"
)

const (
	changeLag      = 2 * time.Second
	transitionTime = 4 * time.Second
	discoveryTime  = 10 * time.Second
)

// delayed is a change that is due at some time.
type delayed struct {
	at    time.Time
	apply func()
}

func (b *BMC) after(d time.Duration, apply func()) {
	b.delayed = append(last(b.delayed, 63), delayed{time.Now().Add(b.s.hurried(d)), apply})
}

func (b *BMC) applyDue() {
	b.delayed = slices.DeleteFunc(b.delayed, func(d delayed) bool {
		due := time.Now().After(d.at)
		if due {
			d.apply()
		}
		return due
	})
}

// answerTime is how long a request takes that arrives now. A BMC that was idle has to gather its data first.
func (b *BMC) answerTime(latency time.Duration) time.Duration {
	if b.s.profile.Idle == 0 {
		return latency
	}
	now := time.Now()
	before := time.Unix(0, b.asked.Swap(now.UnixNano()))
	if now.Sub(before) > b.s.hurried(b.s.profile.Idle) {
		return 2 * latency
	}
	return latency
}

func notice(id, message string) answer {
	return found(object{"@Message.ExtendedInfo": []object{{"MessageId": id, "Message": message, "Severity": "Warning"}}})
}

// accept answers a valid change, and makes it as the BMC's fault has it.
func (c *call) accept(apply func()) answer {
	switch c.fault {
	case LateChanges:
		c.after(changeLag, apply)
	case AsyncChanges:
		return c.startTask(false, apply)
	case AsyncFails:
		return c.startTask(false, nil)
	case RejectsIn200:
		return notice("Base.1.8.PropertyNotWritable", "The property is read-only.")
	case DropsChanges:
	default:
		apply()
	}
	return done
}

// acceptStaged is accept for a setting that some vendors apply at the next boot, and say so.
func (c *call) acceptStaged(apply func()) answer {
	a := c.accept(apply)
	if c.staged && a.status == http.StatusNoContent {
		return notice("Base.1.12.ResetRequired", "The change takes effect at the next boot.")
	}
	return a
}

// powerState is what the system shows.
func (c *call) powerState() string {
	switch {
	case !c.machine.Condition().ShowsOn:
		c.transition = ""
		return "Off"
	case c.transition != "":
		return c.transition
	default:
		return "On"
	}
}

// switchSlowly handles the power commands that a fault draws out, and reports whether it has.
func (c *call) switchSlowly(command string, from netip.AddrPort) bool {
	state, goesOff := c.powerState(), command == "power off" || command == "soft off"
	switch {
	case c.fault == NoShutdown && command == "soft off" && state != "Off":
	case c.fault == SlowShutdown && command == "soft off" && state != "Off":
		boots := c.boots
		c.after(shutdownTime, func() {
			if c.machine.Condition().Boots == boots {
				c.machine.Control(command, from)
			}
		})
	case c.fault == HungShutdown && command == "soft off" && state != "Off":
		c.transition = "PoweringOff"
	case state == "PoweringOff" && (command == "power on" || c.fault == SlowPower):
	case c.fault == SlowPower && goesOff && state != "Off":
		c.transition = "PoweringOff"
		c.after(transitionTime, func() { c.machine.Control(command, from) })
	case c.fault == SlowPower && command == "power on" && state == "Off":
		c.machine.Control(command, from)
		c.transition = "PoweringOn"
		c.after(transitionTime, func() {
			if c.transition == "PoweringOn" {
				c.transition = ""
			}
		})
	default:
		return false
	}
	return true
}
