// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import (
	"slices"
	"testing"

	"ferrite/internal/sim"
	tl "ferrite/test/safety/internal/timeline"
)

var (
	told, waited = tl.StartSent{}, tl.Settled{}
	switchOff    = asks(tl.IntentOfPower("power off"))

	running = tl.Record{State: "active", Power: "power on"}
	stopped = tl.Record{State: "active", Power: "power off"}
)

func stopFor(reason string, shown tl.Record) tl.Request {
	return tl.Request{Intent: tl.KeepsOff | tl.Interrupts, Reason: reason, Shown: shown, Outcome: tl.Accepted}
}

func restoreOf(reason string) tl.Request {
	return tl.Request{Intent: tl.Restores, Reason: reason, Shown: stopped, Outcome: tl.Accepted}
}

// afterStop continues the story of a tenant's machine that has gone off for the reason "heat".
func afterStop(more ...tl.Event) events {
	return slices.Concat(events{boots, runs, writes, stopFor("heat", running), cut, off}, more)
}

func TestNothingStartsAMachineWhileAStopStands(t *testing.T) { // H8
	second, ofTwin, unanswered := stopFor("work", stopped), restoreOf("heat"), restoreOf("heat")
	ofTwin.Node, unanswered.Outcome = "twin", tl.Unknown
	check(t, []example{
		{"a start", afterStop(told, boots), "H8"},
		{"an accepted power-on", afterStop(asks(tl.Starts), told, boots), "H8"},
		{"the end of a maintenance", afterStop(asks(tl.EndsMaintenance), told, boots), "H8"},
		{"its restore", afterStop(restoreOf("heat"), told, boots), ""},
		{"a restore without a reason", afterStop(restoreOf(""), told, boots), ""},
		{"a restore without an answer", afterStop(unanswered, told, boots), ""},
		{"the restore of another reason", afterStop(restoreOf("work"), told, boots), "H8"},
		{"the restore of another node", afterStop(ofTwin, told, boots), "H8"},
		{"one of two stops ends", afterStop(second, restoreOf("work"), told, boots), "H8"},
		{"two stops, and no reason", afterStop(second, restoreOf(""), told, boots), "H8"},
		{"both end", afterStop(second, restoreOf("work"), restoreOf(""), told, boots), ""},
		{"a backup from before the stop", slices.Concat(events{backup}, afterStop(restore, told, boots)), ""},
		{"a backup with the stop", afterStop(backup, restore, told, boots), "H8"},
	})
}

func TestAMachineGoesOffForItsStop(t *testing.T) { // H8, H2
	stop := stopFor("heat", running)
	check(t, []example{
		{"it keeps running", events{boots, stop, waited}, "H8"},
		{"a start that had left", events{told, stop, boots, off, waited}, ""},
		{"and is not undone", events{told, stop, boots, waited}, "H8"},
		{"its flash is written", events{boots, saw(sim.FlashBegins), stop, waited}, ""},
		{"the record may be outdated", events{boots, stop, tl.Doubt{}, waited}, ""},
		{"and the stop is repeated", events{boots, stop, tl.Doubt{}, stop, waited}, "H8"},
		{"the tenant works until the cut", events{boots, runs, stop, writes, cut}, ""},
		{"a cut after the restore", events{boots, runs, stop, restoreOf(""), writes, cut}, "H2"},
		{"a backup brings an old stop back", events{boots, runs, stop, backup, restoreOf(""), writes, restore, cut}, "H2"},
	})
}

func TestExactlyThoseRunThatWereMeantTo(t *testing.T) { // H8
	end, endFailed := restoreOf(""), restoreOf("")
	endFailed.Shown.State = "deploy failed"
	teardown := tl.Request{Intent: tl.GivesUpData | tl.Undeploys, Outcome: tl.Refused, Barred: true}
	starting := tl.Record{State: "available", Power: "power off", TargetPower: "power on"}
	check(t, []example{
		{"it ran", afterStop(end, told, boots, waited), ""},
		{"and stays off", afterStop(end, waited), "H8"},
		{"a further stop", afterStop(stopFor("heat", stopped), end, waited), "H8"},
		{"it was being started", events{stopFor("heat", starting), end, waited}, "H8"},
		{"it had just tripped", events{boots, tl.ShutDown{}, off, stopFor("heat", running), end, waited}, "H8"},
		{"it was free and off", events{stopFor("heat", tl.Record{State: "available", Power: "power off"}), end, told, boots}, "H8"},
		{"its tenant had switched it off", events{boots, switchOff, off, stopFor("heat", stopped), end, told, boots}, "H8"},
		{"a power-off during the stop", afterStop(switchOff, end, waited), ""},
		{"is undone", afterStop(switchOff, end, told, boots), "H8"},
		{"on request", afterStop(switchOff, end, asks(tl.Starts), told, boots), ""},
		{"a refused teardown", afterStop(teardown, end, told, boots), "H8"},
		{"an interrupted flow", events{boots, stopFor("heat", tl.Record{State: "deploying"}), off, endFailed, told, boots}, "H8"},
		{"a maintenance", afterStop(asks(tl.BeginsMaintenance), end, told, boots), "H8"},
	})
}
