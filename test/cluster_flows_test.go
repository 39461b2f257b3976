// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"testing"

	"ferrite/internal/testkit/testwait"
)

const ramdiskJourney = "ramdisk deployment"

// rescueJourneys follow the first two of journeys, which bring a machine to where each begins.
var rescueJourneys = []journey{
	{name: "inspection", from: "manageable", ask: map[string]any{"target": "inspect"}, to: "manageable"},
	{name: "rescue", from: "active", ask: map[string]any{"target": "rescue", "rescue_password": "s3cret"}, to: "rescue"},
	{name: "unrescue", from: "rescue", ask: map[string]any{"target": "unrescue"}, to: "active"},
	{name: ramdiskJourney, from: "available", ask: map[string]any{"target": "active"}, to: "active"},
}

// failpoint is a boundary of one of rescueJourneys, and which time the flow passes it.
type failpoint struct {
	journey int
	place   string
	pass    int
}

// flowKillpoints are the boundaries at which these flows differ from the others; in the long form, all.
func flowKillpoints(media bool) []failpoint {
	if !long() {
		return []failpoint{
			{0, "after-reply", 3},   // the machine is on, and the log does not know
			{0, "before-intent", 2}, // the inventory is processed, not stored
			{0, "after-intent", 2},  // it is stored, the agent has no answer
			{0, "after-reply", 4},
			{1, "after-reply", 3},
			{1, "before-intent", 2},
			{1, "in-step", 1},
			{1, "after-reply", 4}, // the agent has the password and has closed its API
			{2, "after-intent", 1},
			{2, "after-reply", 2},
			{3, "after-reply", 2},
		}
	}
	var all []failpoint
	for j := range rescueJourneys {
		for place, passes := range map[string]int{"before-intent": 2, "after-intent": 2, "before-send": 4, "in-step": 1, "after-reply": 4, "after-result": 2} {
			if media {
				passes += mediaPasses[place]
			}
			for pass := range passes {
				all = append(all, failpoint{j, place, pass + 1})
			}
		}
	}
	return all
}

// TestClusterInspectionAndRescueOutliveTheirOwner kills the conductor of machines that are inspected, rescued, unrescued
// and booted into a ramdisk instance.
func TestClusterInspectionAndRescueOutliveTheirOwner(t *testing.T) {
	t.Parallel()
	interruptFlows(t, false, (*expedition).killOwner)
}

// TestClusterInspectionAndRescueOutliveAPause stops that conductor instead, at every boundary.
func TestClusterInspectionAndRescueOutliveAPause(t *testing.T) {
	if !long() {
		t.Skip("make chaos runs it")
	}
	t.Parallel()
	interruptFlows(t, false, (*expedition).pauseOwner)
}

func interruptFlows(t *testing.T, media bool, interrupt func(*expedition)) {
	points := flowKillpoints(media)
	x := enrollExpedition(t, len(points), media, "--agent-speed", "2") // an agent gives up on its inventory after five tries
	x.each(func(v *traveller) {
		at := points[v.next]
		v.own, v.place, v.pass = &rescueJourneys[at.journey], at.place, at.pass
		x.must(http.StatusOK, "PATCH", "/v1/nodes/"+v.uuid, []map[string]any{
			{"op": "add", "path": "/inspect_interface", "value": "agent"},
			{"op": "add", "path": "/rescue_interface", "value": "agent"},
			{"op": "add", "path": "/automated_clean", "value": false},
		})
		x.reach(v, journeys[0], journeys[1], rescueJourneys[1])
		if v.own.name == ramdiskJourney {
			x.must(http.StatusOK, "PATCH", "/v1/nodes/"+v.uuid, []map[string]any{
				{"op": "add", "path": "/deploy_interface", "value": "ramdisk"},
				{"op": "add", "path": "/instance_info", "value": map[string]any{"kernel": x.image, "ramdisk": x.image}},
			})
		}
	})
	x.depart()
	interrupt(x)
	x.each(func(v *traveller) {
		if !v.stood && !long() {
			t.Errorf("%s: the flow never came there", v)
		}
		x.arrives(v, v.journey())
		x.judge(v)
		runs := map[string]string{"manageable": "off", "rescue": "rescue", "active": "system"}[v.own.to]
		testwait.Until(t, fmt.Sprintf("%s to leave the machine in state %q", v, runs), func() bool { return x.ledger(v.machine).State == runs })
		if v.own.to == "manageable" {
			x.must(http.StatusOK, "GET", "/v1/nodes/"+v.uuid+"/inventory", nil)
		}
	})
}
