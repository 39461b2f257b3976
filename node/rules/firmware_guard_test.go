// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"maps"
	"testing"
	"time"

	"ferrite/node"
	"ferrite/node/protection"
)

var flashSkills = node.Skills{Kinds: []string{"firmware", "vendor"}, OutOfBand: true, VendorMethods: []string{node.VerbResetBMC}, Steps: []node.StepRow{
	{Interface: "firmware", Step: "update", Class: node.Once},
	{Interface: "firmware", Step: "await_task", Awaits: true, FirmwareTask: true, Arguments: "task staged"},
	{Interface: "firmware", Step: "await_version", Awaits: true},
	{Interface: "firmware", Step: "flash_image", Class: node.Once},
	{Interface: "firmware", Step: "restart_bmc", Awaits: true},
}}

func awaitTask(staged bool) node.StepSpec {
	return node.StepSpec{Interface: "firmware", Step: "await_task", Kept: true, Args: map[string]any{"task": "/t", "staged": staged}}
}

// Version 0.2.0 has kept the task only in the steps of its flow.
func TestARestoreKeepsTheGuardOfAnOlderVersionsFlow(t *testing.T) { // S17
	w := newStory()
	n := w.fresh("ipmi")
	n.ProvisionState = node.WaitCallBack
	n.Paused = &node.Intent{ID: "op", Verb: node.VerbDeploy, Waits: node.WaitTask, Task: "t", Steps: []node.StepSpec{awaitTask(true), node.RebootStep, awaitTask(false)}}
	d, err := FromBackup(node.Env{Now: w.env.Now}, n)
	if err != nil {
		t.Fatal(err)
	}
	if task, kept := d.Node.KeptBMCTask(); !kept || task.Path != "/t" || !d.Node.Maintenance {
		t.Errorf("restored with maintenance %v and %v", d.Node.Maintenance, d.Node.DriverInternalInfo)
	}
}

func TestBIOSSettingsThatMayBeStagedOutliveTheirFlow(t *testing.T) { // S17
	reboot := &node.Learned{Then: []node.StepSpec{node.RebootStep, {Interface: "bios", Step: "await_settings", Kept: true}}}
	for name, c := range map[string]struct {
		msgs []node.Msg
		kept bool
	}{
		"the BMC refuses them":      {[]node.Msg{node.Done{Err: "refused"}}, false},
		"the flow is released":      {[]node.Msg{node.Release{}, node.Done{}}, true},
		"the power off is refused":  {[]node.Msg{node.Done{Learned: reboot}, node.Done{Err: "refused"}}, true},
		"the boot has applied them": {[]node.Msg{node.Done{Learned: reboot}, node.Done{}, node.Done{}, node.Done{Task: "t"}, node.Done{}}, false},
	} {
		w := newStory()
		w.env.Facts.Drivers = maps.Clone(RealDrivers)
		w.env.Facts.Drivers["redfish"] = &node.Skills{Kinds: []string{"bios"}, OutOfBand: true, Steps: []node.StepRow{
			{Interface: "bios", Step: "factory_reset"}, {Interface: "bios", Step: "await_settings", Awaits: true},
		}}
		n := w.n
		n.ProvisionState, n.Interfaces["bios"] = node.Manageable, "redfish"
		var last node.Effect
		for _, m := range append([]node.Msg{node.SetProvision{Verb: "clean", CleanSteps: []node.StepSpec{{Interface: "bios", Step: "factory_reset"}}}}, c.msgs...) {
			env := w.env
			if done, ok := m.(node.Done); ok {
				done.Op, done.Count = last.Op, last.Count
				m = done
			}
			if n.Intent != nil && n.Intent.Released != nil { // as in the actor
				env.Facts = node.Facts{}
			}
			d, err := Step(env, n, m)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			if n = d.Node; len(d.Effects) > 0 {
				last = d.Effects[len(d.Effects)-1]
			}
		}
		if _, kept := n.KeptBMCTask(); kept != c.kept || n.RunningFlow() != nil {
			t.Errorf("%s: the node is %s with %v", name, n.ProvisionState, n.DriverInternalInfo)
		}
	}
}

// rebootingForFirmware returns a story whose flow is about to power its machine off for a staged image.
func rebootingForFirmware(t *testing.T) (*story, *node.Node) {
	w := newStory()
	w.env.Facts.Drivers = maps.Clone(RealDrivers)
	w.env.Facts.Drivers["redfish"] = &flashSkills
	n := w.n
	n.ProvisionState, n.PowerState, n.Interfaces["firmware"] = node.Manageable, node.PowerOn, "redfish"
	d, err := Step(w.env, n, node.SetProvision{Verb: "clean", CleanSteps: []node.StepSpec{{Interface: "firmware", Step: "update"}}})
	if err != nil {
		t.Fatal(err)
	}
	done := d.Effects[0].Done()
	done.Learned = &node.Learned{Then: []node.StepSpec{node.RebootStep, awaitTask(false)}}
	if d, err = Step(w.env, d.Node, done); err != nil {
		t.Fatal(err)
	}
	return w, d.Node
}

func TestARebootForFirmwareIsResumed(t *testing.T) { // S17
	w, n := rebootingForFirmware(t)
	released := n.Clone()
	released.Intent.Class = node.Once // as 0.3.0 and 0.4.0 store it
	w.env.Self.Incarnation++
	for _, n := range []*node.Node{n, released} {
		d, err := Step(w.env, n, node.Activated{})
		if err != nil || len(d.Effects) != 1 || d.Effects[0].Act != node.PowerOff || d.Effects[0].Class != node.Repeat {
			t.Errorf("after the takeover of class %q: %+v, %v", n.Intent.Class, d.Effects, err)
		}
	}
}

func TestDoubtLetsAFlowFollowItsFirmwareTask(t *testing.T) { // S17, L6
	w, n := rebootingForFirmware(t)
	for _, state := range []node.PowerState{node.PowerOff, node.PowerOn} {
		w.env.Facts.Trust.Doubt = state == node.PowerOn
		d, err := Step(w.env, n, node.Done{Op: n.Intent.ID, Count: n.Intent.Count, State: state})
		if err != nil {
			t.Fatal(err)
		}
		n = d.Node
	}
	if p := n.Paused; p == nil || p.Waits != node.WaitTask || p.Task == "" {
		t.Errorf("in state %q the flow does not wait for its task: %+v", n.ProvisionState, p)
	}
}

func TestTheBootThatWritesFirmwareCountsFromTheEndOfItsPowerOn(t *testing.T) { // S17
	w, n := rebootingForFirmware(t)
	for _, state := range []node.PowerState{node.PowerOff, node.PowerOn} {
		w.env.Now = w.env.Now.Add(time.Hour)
		d, err := Step(w.env, n, node.Done{Op: n.Intent.ID, Count: n.Intent.Count, State: state})
		if err != nil {
			t.Fatal(err)
		}
		n = d.Node
	}
	if task, _ := n.BMCTask(); !task.Booted.Equal(w.env.Now) {
		t.Errorf("booted at %s, wanted %s", task.Booted, w.env.Now)
	}
}

func TestAFailedRebootProvesNoBoot(t *testing.T) { // S17
	for name, c := range map[string]struct {
		staysOn  bool
		outcomes []node.Done
		unsure   bool
	}{
		"it works":                   {false, []node.Done{{State: node.PowerOff}, {State: node.PowerOn}}, false},
		"the machine does not start": {false, []node.Done{{State: node.PowerOff}, {Err: "still off", Taken: true, State: node.PowerOff}}, true},
		"the BMC refuses the reset":  {true, []node.Done{{Err: "refused"}}, true},
	} {
		w := newStory()
		n := w.fresh("ipmi")
		n.PowerState, n.DisablePowerOff = node.PowerOn, c.staysOn
		n.Guard.Record(node.BMCTask{Step: "firmware.update", Path: "/t", Ended: true, InBoot: true, Staged: true})
		d, err := Step(w.env, n, node.SetPower{Target: node.Rebooting})
		for _, done := range c.outcomes {
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			done.Op, done.Count = d.Node.Intent.ID, d.Node.Intent.Count
			d, err = Step(w.env, d.Node, done)
		}
		if task, _ := d.Node.KeptBMCTask(); err != nil || task.Booted.IsZero() || task.BootUnsure != c.unsure {
			t.Errorf("%s: found %+v, %v", name, task, err)
		}
	}
}

func TestAGuardedChildKeepsItsParent(t *testing.T) { // S17
	w := newStory()
	n := w.n
	n.ParentNode, n.Maintenance = "p", true
	n.Guard.Record(node.BMCTask{Step: "firmware.update", Path: "/t"})
	for field, want := range map[string]*node.Node{"parent_node": {}, "driver_info": {DriverInfo: map[string]any{"has_dedicated_power_supply": true}}} {
		if _, err := Step(w.env, n, node.UpdateNode{Base: n.Outer, Want: want, Changed: []string{field}}); err == nil || kindOf(err) != node.Conflict {
			t.Errorf("a change of %s: %v, wanted a conflict", field, err)
		}
	}
}

func TestAnUpdateWithoutAnAnswerMayBeThatOfTheBMC(t *testing.T) { // its end would restart the BMC under a neighbour's write
	for task, may := range map[*node.BMCTask]bool{
		{Step: "firmware.update"}:                    true,
		{Step: "firmware.update", Component: "bmc"}:  true,
		{Step: "firmware.update", Component: "bios"}: false,
		{Step: "bios.apply_configuration"}:           false,
	} {
		n := &node.Node{Guard: node.Guard{Task: task}}
		if protection.UpdatesBMC(RealDrivers, n) != may {
			t.Errorf("%+v: wanted %v", *task, may)
		}
	}
}
