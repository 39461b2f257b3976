// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// flashWalk takes a node through flows that update firmware, and keeps track of what its machine really does.
type flashWalk struct {
	flowWalk
	staged           bool // the next boot writes firmware
	writing          bool
	held             bool // an earlier image of the step waits for that boot
	flashes          int
	shared, restarts int // images that were deferred, and restarts of the BMC
	kept             int // moments in which a task had outlived its flow
}

var flashSkills = Skills{Kinds: []string{"firmware", "vendor"}, OutOfBand: true, VendorMethods: []string{VerbResetBMC}, Steps: []StepRow{
	{Interface: "firmware", Step: "update", Class: Once},
	{Interface: "firmware", Step: "await_task", Awaits: true, FirmwareTask: true, Arguments: "task staged"},
	{Interface: "firmware", Step: "await_version", Awaits: true},
	{Interface: "firmware", Step: "flash_image", Class: Once},
	{Interface: "firmware", Step: "restart_bmc", Awaits: true},
}}

func awaitTask(staged bool) StepSpec {
	return StepSpec{Interface: "firmware", Step: "await_task", Kept: true, Args: map[string]any{"task": "/t", "staged": staged}}
}

func firmwareStep(name string) StepSpec {
	return StepSpec{Interface: "firmware", Step: name, Kept: true}
}

func (i *Intent) awaitsVersion() bool {
	return slices.ContainsFunc(i.Steps, func(st StepSpec) bool { return st.Step == "await_version" })
}

// tell sends a message, and checks what the rules then want of the machine.
func (w *flashWalk) tell(m Msg) {
	known := len(w.effects)
	w.send(m)
	for _, e := range w.effects[known:] {
		cuts := e.Kind == DrivePower && e.Act != PowerOn && e.Act != "" || e.Kind == ResetBMC || e.Step.Step == "restart_bmc"
		w.must(!w.writing || !cuts, fmt.Sprintf("%s %s while firmware is written, in phase %q", e.Kind, e.Act, e.Phase))
	}
	w.must(!fsm[w.n.ProvisionState].Hold || w.n.Maintenance || w.n.BMCBusy() == "", "nobody can end the hold")
	_, recorded := w.n.BMCTask()
	w.must(recorded || !w.staged && !w.writing && !w.held, "the node has forgotten the BMC's task")
	_, kept := w.n.KeptBMCTask()
	w.must(!kept || w.n.Maintenance && w.n.DriverInternalInfo[unfinishedTask] != nil, "the guard does not show in the node")
	if kept {
		w.kept++
	}
}

// perform does to the machine what an effect asks for, and returns the outcome.
func (w *flashWalk) perform(e Effect) Done {
	m, luck := e.Done(), w.random.IntN(12)
	m.State = e.Want
	sends := e.Step.Step == "update" || e.Step.Step == "flash_image"
	switch {
	case e.Kind == DrivePower && luck == 0:
		m.Err = "refused"
	case e.Kind == DrivePower:
		if e.Act != PowerOff && (w.staged || w.held) {
			w.staged, w.held, w.writing = false, false, true
			w.flashes++
		}
		if luck == 1 {
			m.Err, m.Unknown, m.State = "no answer", true, PowerUnknown
		}
	case e.Step.Step == StepPlan:
		m.Learned = &Learned{Steps: walkSteps[:3]}
	case e.Step.Agent && luck < 6:
		m.Task = "task"
	case sends && luck == 0:
		m.Err = "refused"
	case sends:
		w.writing = true
		m.Learned = &Learned{Then: []StepSpec{awaitTask(true), RebootStep, awaitTask(false), firmwareStep("await_version")}}
		switch {
		case luck == 1:
			m.Err, m.Unknown, m.Learned = "no answer", true, nil
		case w.held:
		case luck < 5:
			m.Learned.Then = []StepSpec{awaitTask(false)}
		case luck < 8:
			m.Learned.Then = []StepSpec{awaitTask(true), firmwareStep("flash_image")}
			m.Learned.Then[0].Args["more"] = true
		}
	case e.Step.Step == "restart_bmc":
		w.restarts++
	case e.Step.Interface != "firmware":
	case e.Kind == RunStep:
		m.Task = "task"
	case luck == 0:
		m.Err = "no end in time"
	case luck == 1:
		m.Err, m.Cause, w.writing, w.staged = "the task has failed", Internal, false, false
	case luck < 6:
		m.Task, m.Poll = "task", time.Second
	case luck == 6 && e.Step.Args["staged"] == false && w.n.Paused.awaitsVersion(): // the task has vanished in the reboot
	case e.Step.Args["more"] == true:
		t, _ := w.n.BMCTask()
		t.Deferred, w.writing, w.held = true, false, true
		m.Learned = &Learned{Internal: map[string]any{BMCTaskKey: t.Stored()}}
		w.shared++
	case luck > 9 && e.Step.Args["staged"] == false:
		w.writing, m.Learned = false, &Learned{Then: []StepSpec{firmwareStep("restart_bmc"), awaitTask(false)}}
	default:
		w.writing, w.staged = false, e.Step.Args["staged"] == true
	}
	return m
}

// current takes the oldest effect that the record still asks for; the others have no permit.
func (w *flashWalk) current() (Effect, bool) {
	for len(w.effects) > 0 {
		e := w.effects[0]
		w.effects = w.effects[1:]
		for _, i := range []*Intent{w.n.Intent, w.n.Paused} {
			if i != nil && i.ID == e.Op && i.Count == e.Count {
				return e, true
			}
		}
	}
	return Effect{}, false
}

// disturb is what conductors, machines and operators do at any moment.
func (w *flashWalk) disturb() {
	switch w.random.IntN(12) {
	case 0: // the owner dies, before or after its command
		if e, ok := w.current(); ok && Commands(e) && w.random.IntN(2) == 0 {
			w.perform(e)
		}
		w.effects = nil
		w.env.Self.Incarnation++
		w.tell(Activated{})
	case 1:
		if w.n.Intent == nil {
			w.env.Now = w.env.Now.Add(time.Duration(w.random.IntN(50)) * time.Minute)
			w.tell(Activated{})
		}
	case 2:
		w.tell(SetPower{Target: []PowerState{PowerOff, Rebooting, PowerOn}[w.random.IntN(3)]})
		w.tell(CallVendor{Method: VerbResetBMC})
	case 3:
		w.tell(SyncSample{Rev: w.n.Rev, State: PowerOn})
	case 4:
		w.tell(SetMaintenance{On: true})
	case 5, 6:
		if t, kept := w.n.KeptBMCTask(); kept && w.n.Intent == nil && t.untraced() { // the operator checks the BMC, as the error says
			w.staged, w.writing = false, false
		}
		w.tell(SetMaintenance{})
	case 7:
		w.tell(Lookup{Token: "t"})
	case 8:
		if e, ok := w.current(); ok && Commands(e) && e.Phase != "" && w.n.Intent != nil {
			w.perform(e)
			w.tell(Release{})
		} else if ok {
			w.effects = append(w.effects, e)
		}
	case 9:
		w.watch()
	default:
		w.tell(SetProvision{Verb: []string{"abort", "unhold", "deleted"}[w.random.IntN(3)]})
	}
}

// watch is a look at the task of an ended flow, which may have ended by now.
func (w *flashWalk) watch() {
	if t, kept := w.n.KeptBMCTask(); kept && w.n.Intent == nil {
		w.writing = w.writing && w.random.IntN(2) == 0
		seen := TaskSeen{Was: t, Is: t, Over: !w.writing && !w.staged && (!w.held || len(t.Earlier) > 0)}
		seen.Is.Staged = !w.writing && (w.staged || w.held)
		w.tell(seen)
	}
}

func (w *flashWalk) act() {
	slow := w.n.Paused != nil && w.n.Paused.Waits == WaitAgent && w.writing // such a boot takes its time
	if luck := w.random.IntN(10); luck < 2 || slow && luck < 9 {
		w.disturb()
	} else if e, ok := w.current(); ok {
		w.tell(w.perform(e))
	} else if _, kept := w.n.KeptBMCTask(); kept && luck < 5 {
		w.watch()
	} else if w.n.Paused != nil {
		w.tell(Lookup{Token: "t"})
		w.tell(Heartbeat{Callback: "https://192.0.2.10:9999", Token: "t"})
	} else {
		steps := []StepSpec{{Interface: "firmware", Step: "update", Priority: 86}, walkSteps[w.random.IntN(len(walkSteps))]}
		steps[1].Kept, steps[1].Reboot = false, false
		w.tell(SetProvision{
			Verb:       []string{"manage", "provide", "clean", "active", "service", "abort", "rebuild"}[w.random.IntN(7)],
			CleanSteps: steps, DeploySteps: steps, ServiceSteps: steps, DisableRamdisk: w.random.IntN(2) == 0,
		})
	}
}

// No request, failure, timeout or takeover switches a machine off while its firmware is written, in its flow or after it (S17).
func TestNothingCutsThePowerDuringAFlash(t *testing.T) {
	flashes, kept, shared, restarts := 0, 0, 0, 0
	for seed := range uint64(200) {
		w := &flashWalk{flowWalk: flowWalk{story: newStory(), t: t, random: rand.New(rand.NewPCG(seed, 1)), unwiped: true}}
		w.env.Facts.Drivers = maps.Clone(RealDrivers)
		w.env.Facts.Drivers["redfish"] = &flashSkills
		p := &w.env.Policy
		p.ForcePower, p.OffInCleanFail, p.OffInServiceFail, p.BootRetry = true, true, true, 10*time.Minute
		p.NoServiceFault = seed%3 == 0
		w.n = w.fresh("ipmi")
		w.n.ProvisionState, w.n.DisablePowerOff = Manageable, seed%7 == 0
		maps.Copy(w.n.Interfaces, map[string]string{"deploy": "direct", "firmware": "redfish", "vendor": "redfish", "boot": []string{"ipxe", "redfish-virtual-media"}[seed%2]})
		for range 400 {
			w.act()
		}
		flashes, kept, shared, restarts = flashes+w.flashes, kept+w.kept, shared+w.shared, restarts+w.restarts
	}
	if min(flashes, kept, shared, restarts) < 50 {
		t.Errorf("the walks reached only %d boots that write firmware, %d moments with a task after its flow, %d deferred images and %d restarts", flashes, kept, shared, restarts)
	}
}
