// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"maps"
	"strings"
	"testing"

	"ferrite/node"
)

// replay drives one node through a flow, with the same answer to the same effect every time.
type replay struct {
	*story
	t       *testing.T
	fails   string   // the step that fails; "" = none
	actions []string // the effects so far
	history []string // the texts of the entries that send has seen
}

func newReplay(t *testing.T, n *node.Node, fails string) *replay {
	r := &replay{story: newStory(), t: t, fails: fails}
	f := &r.env.Facts
	f.Drivers, f.Findings, f.CachesImage = maps.Clone(RealDrivers), &node.Findings{}, true
	f.BootDevices = []string{"pxe", "disk", "cdrom", "uefihttp"}
	f.VerifySteps = []node.StepSpec{{Interface: "bios", Step: "cache_bios_settings"}}
	maps.Copy(f.Drivers, MoreDrivers)
	http := *f.Drivers["redfish-virtual-media"]
	http.MediaDevice = "uefihttp"
	f.Drivers["redfish-https"] = &http
	r.n, r.env.Policy.Enabled = n, nil
	return r
}

func (r *replay) send(m node.Msg) {
	r.t.Helper()
	env := r.env
	env.ID = "op"
	d, err := Step(env, r.n, m)
	if err != nil {
		r.t.Fatalf("%s in %q after %q: %v", m.MsgName(), r.n.ProvisionState, r.actions, err)
	}
	if d.Node != nil {
		r.n = d.Node
	}
	r.effects = append(r.effects, d.Effects...)
	for _, e := range d.History {
		r.history = append(r.history, e.Event)
	}
}

func (r *replay) operation() *node.Intent { return cmp.Or(r.n.Paused, r.n.Intent) }

// takeOver gives the node to another conductor. The effects under way are lost.
func (r *replay) takeOver() {
	r.effects = nil
	r.env.Self = node.Owner{Name: "c2", Incarnation: r.env.Self.Incarnation + 1}
	r.send(node.Activated{})
}

// move delivers what the flow waits for, and reports whether it waited for anything.
func (r *replay) move() bool {
	switch {
	case len(r.effects) > 0:
		r.answer()
	case r.n.Paused == nil:
		return false
	case r.n.ProvisionState.Row().Hold:
		r.send(node.SetProvision{Verb: "unhold"})
	case r.n.Inspects():
		r.send(node.ContinueInspection{})
	default:
		if r.n.DriverInternalInfo[node.AgentTokenKey] == nil {
			r.send(node.Lookup{Token: "t"})
		}
		r.send(node.Heartbeat{Callback: "https://192.0.2.10:9999", Token: "t"})
	}
	return true
}

func (r *replay) answer() {
	e := r.effects[0]
	r.effects = r.effects[1:]
	action := fmt.Sprintln(e.Phase+":", e.Kind, e.Class, e.Act, e.Grace, e.Device, e.Persist, e.Step.Interface+"."+e.Step.Step, e.Task)
	r.actions = append(r.actions, strings.Join(strings.Fields(action), " "))
	m := e.Done()
	m.State = e.Want
	switch {
	case e.Kind == node.Verify:
		m.State = r.n.PowerState
	case r.fails != "" && e.Step.Step == r.fails:
		m.Err, m.Lasting = "it has failed", true
	case e.Step.Step == node.StepPlan:
		m.Learned = &node.Learned{Steps: []node.StepSpec{
			{Interface: "raid", Step: "create_configuration", Priority: 90, Reboot: true},
			{Interface: "deploy", Step: "write_image"},
			{Interface: "deploy", Step: "execute_bootc_install"},
			{Interface: "deploy", Step: "erase_devices", Priority: 50},
		}}
	case e.Kind == node.RunStep && (e.Step.Agent || e.Step.PreparesFile() && r.n.ProvisionState != node.Unrescuing):
		m.Task = "task"
	}
	r.send(m)
}

// finish runs the flow to its end, and returns all actions and the state in which it ends. It calls before ahead of each move.
func (r *replay) finish(before func()) []string {
	for turn := 0; r.n.Intent != nil || r.n.Paused != nil; turn++ {
		if before(); !r.move() && r.n.Intent != nil || turn > 300 {
			r.t.Fatalf("the flow does not end after %q", r.actions)
		}
	}
	return append(r.actions, fmt.Sprintf("ends %s, %s", r.n.ProvisionState, r.n.PowerState))
}
