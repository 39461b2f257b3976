// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/node/rules"
)

// death says when the owners of a walk's node die.
type death string

const (
	nobodyDies death = "one owner"
	diesBefore death = "takeover before each call"
	diesAfter  death = "takeover after each call"
)

// updateWalk runs the node's rules and the driver against a simulated machine, with the default times on a fake clock. After each commit
// an operator tries to cut the power and to reset the BMC.
type updateWalk struct {
	*rig
	env     node.Env
	effects []node.Effect
	dies    death
	died    bool                // in the current phase
	reasons []string            // that the record has shown for its waits
	meddle  func(w *updateWalk) // runs before each call; may be nil
}

func newUpdateWalk(t *testing.T, vendor string, dies death) *updateWalk {
	fleet, s := simulate(t, vendor, 1)
	d := newDriver(t, func(c *Config) { c.Pause, c.Firmware = defaultPause, madeImages(t.TempDir()) })
	n := &node.Node{
		UUID: "U", Driver: "redfish", DriverInfo: s.DriverInfo(0), ProvisionState: node.Active, PowerState: node.PowerOn,
		Owner: node.Owner{Name: "c", Incarnation: 1, Epoch: 1}, Interfaces: map[string]string{},
	}
	for _, kind := range d.skills.Kinds {
		n.Interfaces[kind] = "redfish"
	}
	fleet.BMC(0).SetPower(true)
	return &updateWalk{rig: &rig{d, t, n, s, s.BMC(0), fleet.BMC(0)}, dies: dies, env: node.Env{
		Self: n.Owner, ID: "op", Policy: config.Defaults(node.NewPolicy()),
		Facts: node.Facts{Drivers: Skills, PowerTargets: []node.PowerState{node.PowerOn, node.PowerOff, node.Rebooting}},
	}}
}

// tell commits a message, and reads the record back as the next owner would.
func (w *updateWalk) tell(m node.Msg) error {
	w.env.Now = time.Now()
	d, err := rules.Step(w.env, w.n, m)
	if err == nil && d.Node != nil {
		w.n = &node.Node{}
		ok(w.t, json.Unmarshal(must(json.Marshal(d.Node)), w.n))
	}
	w.effects = append(w.effects, d.Effects...)
	return err
}

// update runs a service with one step, until no effect is left.
func (w *updateWalk) update(step, args string) {
	st := spec(step, parse(args))
	st.Kept = false
	ok(w.t, w.tell(node.SetProvision{Verb: "service", ServiceSteps: []node.StepSpec{st}}))
	w.run()
}

func (w *updateWalk) run() {
	for len(w.effects) > 0 {
		if w.n.Paused != nil && !slices.Contains(w.reasons, w.n.Paused.Reason) {
			w.reasons = append(w.reasons, w.n.Paused.Reason)
		}
		if w.meddle != nil {
			if w.meddle(w); len(w.effects) == 0 {
				return
			}
		}
		w.checkGuard()
		e := w.effects[0]
		w.effects = w.effects[1:]
		time.Sleep(e.Hold)
		switch dies := !w.died && (e.Class != node.Once || e.Kind == node.DrivePower); { // a lost image ends in a hold
		case dies && w.dies == diesBefore && e.Step.Step != "restart_bmc": // a lost restart has a test of its own
			w.takeOver()
		case dies && w.dies == diesAfter:
			w.perform(e)
			w.takeOver()
		default:
			w.died = false
			ok(w.t, w.tell(w.perform(e)))
		}
	}
}

func (w *updateWalk) takeOver() {
	w.effects, w.died = nil, true
	w.env.Self.Incarnation++
	ok(w.t, w.tell(node.Activated{}))
}

// checkGuard fails if the rules would accept a reset while flash is written, or if one has happened.
func (w *updateWalk) checkGuard() {
	w.t.Helper()
	if w.bmc.Stats().Destroyed {
		w.t.Fatalf("the board is destroyed; its BMC got %s", w.commands())
	}
	w.env.Now = time.Now()
	for _, m := range []node.Msg{node.SetPower{Target: node.PowerOff}, node.CallVendor{Method: node.VerbResetBMC}} {
		if _, err := rules.Step(w.env, w.n, m); err == nil && w.bmc.Writing() {
			w.t.Fatalf("%s is accepted while flash is written: %v", m.MsgName(), w.n.DriverInternalInfo)
		}
	}
}

// perform does what an actor does for an effect.
func (w *updateWalk) perform(e node.Effect) node.Done {
	ctx, done := w.t.Context(), e.Done()
	var r bmc.StepResult
	var err error
	switch e.Kind {
	case node.RunStep:
		r, err = w.RunStep(ctx, bmc.StepCall{Node: w.n, Step: e.Step, Permit: permit, Again: e.Again})
		done.Unknown = err != nil && (engine.Describe(err).Unknown || errors.Is(err, bmc.ErrLost))
	case node.FollowStep:
		r, err = w.FollowStep(ctx, w.n, e.Step, e.Task)
	case node.ResetBMC:
		err = w.ResetBMC(ctx, w.n, e.Cold, permit)
	case node.DrivePower:
		done.Already, err = w.drivePower(e)
		done.State, _ = w.PowerState(ctx, w.n)
	default:
	}
	if err != nil {
		done.Err = err.Error()
	}
	if verdict, ours := errors.AsType[*node.Error](err); ours {
		done.Cause = verdict.Kind
	}
	done.Task, done.Learned, done.Poll, done.Reason, done.LoginRefused = r.Task, r.Learned, r.Poll, r.Reason, r.LoginRefused
	return done
}

func (w *updateWalk) drivePower(e node.Effect) (already bool, _ error) {
	reached := func() bool { state, _ := w.PowerState(w.t.Context(), w.n); return state == e.Want }
	if reached() {
		return true, nil
	}
	if e.AskFor > 0 && w.SetPower(w.t.Context(), w.n, bmc.SoftOff, permit) == nil {
		for end := time.Now().Add(e.AskFor); time.Now().Before(end); time.Sleep(time.Minute) {
			if reached() {
				return false, nil
			}
		}
	}
	err := w.SetPower(w.t.Context(), w.n, map[node.PowerState]bmc.Action{node.PowerOn: bmc.On, node.PowerOff: bmc.Off}[e.Act], permit)
	if err != nil || reached() {
		return false, err
	}
	time.Sleep(e.Timeout)
	return false, errors.New("the machine has not reached the state")
}

// watchFor looks at a task that has outlived its flow, for a time or until the guard ends.
func (w *updateWalk) watchFor(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(40 * time.Second) {
		t, kept := w.n.KeptBMCTask()
		if w.checkGuard(); !kept {
			return
		}
		seen, _ := w.WatchTask(w.t.Context(), w.n, t)
		ok(w.t, w.tell(seen))
	}
}

// reboot is an operator's.
func (w *updateWalk) reboot() {
	ok(w.t, w.tell(node.SetPower{Target: node.Rebooting}))
	w.run()
}

// commands returns the changes that the BMC was sent, a word for each.
func (w *updateWalk) commands() string {
	var all []string
	for _, line := range w.bmc.Stats().Log {
		_, kind, _ := strings.Cut(line, `"ResetType":"`)
		switch kind, _, _ = strings.Cut(kind, `"`); {
		case strings.Contains(line, "UpdateService"):
			all = append(all, "image")
		case strings.Contains(line, "Manager.Reset"):
			all = append(all, "bmc:"+kind)
		default:
			all = append(all, kind)
		}
	}
	return strings.Join(all, " ")
}

func (w *updateWalk) versions() string {
	time.Sleep(time.Minute) // the BMC may be restarting
	all := must(w.FirmwareComponents(w.t.Context(), w.n))
	return fmt.Sprint(all[0].Version, " ", all[1].Version, " ", all[2].Version)
}

// images returns the arguments of firmware.update for entries like "bios-2.1", or "bios-2.1=2.2" with a wanted version.
func images(entries ...string) string {
	var list []object
	for _, entry := range entries {
		name, wanted, _ := strings.Cut(entry, "=")
		component, _, _ := strings.Cut(strings.Replace(name, "nic", "nic:NIC.1", 1), "-")
		list = append(list, object{"component": component, "url": "nfs://h/" + name + ".bin", "version": wanted})
	}
	return string(must(json.Marshal(object{"settings": list})))
}
