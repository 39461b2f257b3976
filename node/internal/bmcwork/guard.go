// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmcwork

import (
	"cmp"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/internal/belief"
)

// Facts are what the decisions read.
type Facts struct {
	Env       *node.Env
	Old, Node *node.Node                        // before the message, and as the rules have made it so far
	Row       func(node.StepSpec) *node.StepRow // of a step in its driver; nil = it has none
}

// Track returns the guard that fits a flow's present step, and the flow's new steps; nil = they stay.
func (f Facts) Track(i *node.Intent) (g node.Guard, steps []node.StepSpec) {
	g = f.Node.Guard
	t, known := f.Node.BMCTask()
	if f.begins(i) {
		if !known {
			g.Record(node.BMCTask{Step: i.Steps[0].Name()})
		}
		return g, nil
	}
	wait, open := f.nextWait(i)
	path := node.Text(wait.Args["task"])
	alwaysHasWork := wait.Interface == "firmware" || wait.Interface == "bios"
	otherTask := path != "" && t.Path != "" && path != t.Path
	switch {
	case !open:
		g.Forget()
	case !known && path == "" && !alwaysHasWork: // it may wait before anything has begun
	case !known, otherTask:
		g.Record(node.BMCTask{Step: wait.Name(), Path: path})
	case t.Job != "": // the steps follow the job, on any conductor
		steps = slices.Clone(i.Steps)
		for k, st := range steps {
			if t.Path != "" && st.Args["task"] == t.Path {
				steps[k].Args = node.With(st.Args, "task", t.Job)
			}
		}
		t.Path, t.Job = t.Job, ""
		g.Record(t)
	case t.Path == "" && path != "":
		t.Path = path
		g.Record(t)
	}
	return g, steps
}

// BeforeEffect returns the guard with what an effect is about to do to the BMC's work. It is committed before the effect runs.
func (f Facts) BeforeEffect(i *node.Intent, e node.Effect) node.Guard {
	g := f.Node.Guard
	sendsStep := e.Kind == node.RunStep && !e.Again
	switch {
	case sendsStep && f.Node.RunningFlow() == i && f.begins(i):
		t, _ := f.Node.BMCTask()
		g.Record(followedBy(t, i.Steps[0].Name()))
	case e.Kind == node.DrivePower && e.Act.Final() == node.PowerOn:
		if e.Act != node.PowerOn || !e.Read || f.Node.PowerState != node.PowerOn { // else it should find the machine on: see AfterCommand
			g.NoteBoot(f.Env.Now)
		}
	}
	return g
}

// followedBy returns the record for the request of a step. Updates that wait for the flow's reboot stay in it.
func followedBy(t node.BMCTask, step string) node.BMCTask {
	next := node.BMCTask{Step: step, Earlier: t.Earlier}
	if t.Deferred {
		t.Earlier = nil
		next.Earlier = append(slices.Clone(next.Earlier), t)
	}
	return next
}

// AfterCommand returns g after the answer to a command. A power on may end long after its commit, or find the machine off against the record.
// A reboot that has failed proves no boot.
func AfterCommand(g node.Guard, i *node.Intent, done node.Done, now time.Time) node.Guard {
	if done.Already || done.ReadErr != "" { // nothing was sent
		return g
	}
	cameUp := done.Err == "" && done.State == node.PowerOn
	rebooted := i.IsPowerAction() && i.Target.Final() == node.PowerOn && cameUp
	switchedOn := i.IsPowerAction() && i.Target == node.PowerOn || i.Switches() == node.PowerOn
	if rebooted || switchedOn {
		g.NoteBoot(now)
	}
	reboots := i.IsPowerAction() && i.Target.IsReboot() || i.RebootsForBMC()
	if reboots && done.Err != "" {
		g.DoubtBoot()
	}
	return g
}

// AfterFailure returns the guard of a flow that fails. Its task stays, unless the failure proves that the BMC has no work.
func (f Facts) AfterFailure(i *node.Intent, cause node.Kind, done node.Done) node.Guard {
	g := f.Node.Guard
	t, _ := f.Node.BMCTask()
	if i.RebootsForBMC() && done.Err != "" {
		g.NoteFailedSwitch(false)
	}
	var proven bool
	switch _, open := i.CurrentPart(); {
	case f.begins(i): // the BMC has refused the request, or it was not sent
		proven = done.Err != "" && !done.Unknown && i.Task == ""
	case !open: // an abort between two steps
		_, waits := f.nextWait(i)
		endedWithoutBoot := t.Ended && !t.InBoot && t.Booted.IsZero()
		proven = !waits || endedWithoutBoot
	case f.awaits(i.Steps[0]): // the driver has seen the work fail
		proven = cause == node.Internal && done.Err != ""
	}
	switch previous, remains := t.Previous(); {
	case !proven, t.Deferred:
	case remains:
		g.Record(previous)
	default:
		g.Forget()
	}
	return g
}

// News returns the task as a look has found it. The look counts for nothing if the machine was switched or the record has changed meanwhile.
func (f Facts) News(m node.TaskSeen) (is node.BMCTask, isNews bool) {
	t, kept := f.Node.KeptBMCTask()
	if !kept || f.Node.Intent != nil || !t.Equal(m.Was) {
		return is, false
	}
	is = m.Is
	is.Path, is.Job = cmp.Or(is.Job, is.Path), ""
	return is, m.Over || !t.Equal(is) || !f.Node.Maintenance
}

// StartIsDue reports whether a look ends the wait of a power-on that has failed under the guard. A task ends only once, so a start that
// fails again is left to a person. Any other hold may mean that the machine is to stay off (P11).
func (f Facts) StartIsDue(m node.TaskSeen) bool {
	ends := !m.Was.Ended && (m.Is.Ended || m.Over)
	return ends && belief.MayRepeatStart(f.Env, f.Node) && f.Node.HeldOnlyBy(node.HoldGuard)
}

// ReleasedBy reports whether a request has released the guard of a kept task by unsetting maintenance.
func (f Facts) ReleasedBy(m node.Msg, t node.BMCTask) bool {
	switch m.(type) {
	case node.SetMaintenance, node.UpdateNode:
		return f.Old.Maintenance && !f.Node.Maintenance && f.endsWithMaintenance(t)
	default:
		return false
	}
}

// NeedsMaintenance reports whether the guard would set maintenance again if a request unset it.
func (f Facts) NeedsMaintenance() bool {
	t, kept := f.Node.KeptBMCTask()
	return kept && !f.endsWithMaintenance(t)
}

// endsWithMaintenance reports whether unsetting maintenance releases the guard of a task that no flow follows. A hold has asked a person to look.
func (f Facts) endsWithMaintenance(t node.BMCTask) bool {
	return t.Untraced() && (f.Old.ProvisionState.Row().Hold || f.Env.Waited(f.Old.ProvisionUpdatedAt) >= node.UntracedTime)
}

// SameMachine reports whether a changed node reaches the same machine through the same drivers, and has its power from the same parent.
func (f Facts) SameMachine(b node.Node) bool {
	t, _ := f.Node.BMCTask()
	a, d, kind := f.Node, f.Env.Facts.Drivers, t.Interface()
	b.Resolved = ""
	unresolved := *a
	unresolved.Resolved = ""
	sameDrivers := a.Driver == b.Driver && a.Interfaces["power"] == b.Interfaces["power"] && a.Interfaces[kind] == b.Interfaces[kind]
	sameFeed := !a.Fed() || b.Fed() && a.ParentNode == b.ParentNode
	sameAddress := d.MachineOf(&unresolved) == d.MachineOf(&b) || a.WrongMachine() // I3: the task can only be watched at another one
	return sameDrivers && sameAddress && sameFeed
}
