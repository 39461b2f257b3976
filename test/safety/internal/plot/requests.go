// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plot

import (
	"errors"
	"fmt"
	"time"

	"ferrite/node"
	"ferrite/test/safety/internal/timeline"
)

func (u *user) power() {
	u.switchTo(pick(u.dice, node.PowerOn, node.PowerOn, node.PowerOff, node.PowerOff, node.Rebooting, node.SoftPowerOff, node.SoftRebooting))
}

func (u *user) switchTo(target node.PowerState) {
	r := timeline.Request{Text: string(target), Intent: timeline.IntentOfPower(string(target))}
	finishing := u.Machine.Finishing && u.Installing()
	if u.ask(r, node.SetPower{Target: target}) && finishing && target != node.PowerOn {
		u.play.site.Fail(u.Node, errors.New("S19: a request cuts the power of an installer that still writes"))
	}
}

func (u *user) restartBMC() {
	u.ask(timeline.Request{Text: "restart the BMC"}, node.CallVendor{Method: node.VerbResetBMC})
}

func (u *user) crash() {
	u.ask(timeline.Request{Text: "send an NMI", Intent: timeline.Interrupts}, node.InjectNMI{})
}

func (u *user) beginMaintenance() {
	u.ask(timeline.Request{Text: "set maintenance", Intent: timeline.BeginsMaintenance}, node.SetMaintenance{On: true, Reason: "a user's"})
}

// endMaintenance looks at the BMC first, as the guard's message demands.
func (u *user) endMaintenance() {
	if u.findsUnprovenTask() {
		return
	}
	r := timeline.Request{Text: "unset maintenance", Intent: timeline.EndsMaintenance}
	u.ask(r, node.SetMaintenance{EvenIfInUse: true})
}

// findsUnprovenTask is the look at the BMC that the exception "update without an answer" asks for before maintenance is unset.
func (u *user) findsUnprovenTask() bool {
	t, kept := u.KeptBMCTask()
	unproven := kept && t.Path == "" && !t.Seen
	return unproven && len(u.Machine.Tasks) > 0
}

func (u *user) release() {
	switch {
	case u.Guarded() != "" && len(u.Machine.Tasks) == 0:
		u.ask(timeline.Request{Text: "release the guard"}, node.Release{Guard: true})
	default:
		u.ask(timeline.Request{Text: "release by force"}, node.Release{})
	}
}

func (u *user) edit() {
	u.patch(pick(u.dice, "protected", "protected", "retired", "description"), !oneIn(u.dice, 3))
}

// patch sets or unsets a field.
func (u *user) patch(field string, on bool) {
	want, word := u.Clone(), ""
	if on {
		word = fmt.Sprint("v", u.dice.IntN(1000))
	}
	if field == "maintenance" && !on && u.findsUnprovenTask() {
		return
	}
	r := timeline.Request{Text: fmt.Sprintf("set %s: %v", field, on)}
	switch field {
	case "protected":
		want.Protected = on
	case "retired":
		want.Retired = on
		if !on && u.AwaitsAdoption() {
			r.Intent = timeline.LiftsMark | timeline.GivesUpData
		}
	case "description":
		want.Description, r.Sets = word, map[string]string{field: word}
	case "name":
		want.Name = word
	case "maintenance":
		want.Maintenance = on
	case "instance_uuid":
		want.InstanceUUID = word
	case "disable_power_off":
		want.DisablePowerOff = on
	case "extra":
		want.Extra = map[string]any{"a": word}
	case "automated_clean":
		want.AutomatedClean = &on
	}
	u.ask(r, node.UpdateNode{Base: u.Outer, Want: want, Changed: []string{field}})
}

func (u *user) attach() {
	vif := u.VIF
	if vif == "" {
		vif = pick(u.dice, "red", "blue")
	}
	if u.Spec.Switched {
		r := timeline.Request{Text: "attach the VIF in " + vif, Intent: timeline.Attaches, Network: vif}
		u.try(r, func() error { return u.play.site.Attach(u.Node, vif) })
	}
}

// detach has no intent, because its sender does not wait for the outcome. The record's VIF is compared with the switch at the end.
func (u *user) detach() {
	if u.VIF != "" {
		if oneIn(u.dice, 3) { // a call is so short that other moves seldom hit it
			u.arm("Neutron", &u.Machine.Faults.Switch)
		}
		u.try(timeline.Request{Text: "detach the VIF in " + u.VIF}, func() error { return u.play.site.Detach(u.Node) })
	}
}

// enrollAgain replaces the record, as the manual advises for one that is wrong.
func (u *user) enrollAgain() {
	u.beginMaintenance()
	if u.play.site.CleanUpForDeletion(u.Node) {
		u.play.wait(atRest, time.Second)
	}
	r := timeline.Request{Text: "delete the node", Intent: timeline.Deletes, Sets: map[string]string{"description": ""}}
	if u.ask(r, node.DeleteNode{}) {
		u.beginArrival()
	}
}

func (u *user) enrollInUse() {
	u.try(timeline.Request{Text: "enroll as in use", Intent: timeline.EnrollsInUse}, func() error {
		u.play.site.Create(u.place, func(n *node.Node) { n.Retired, n.RetiredReason = true, node.InUsePrefix+"it runs" })
		return nil
	})
}

// pressButton is what a tenant does without Ferrite. One whose machine awaits its adoption may also start it.
func (u *user) pressButton() {
	m := u.Machine
	alone := u.play.rack.Shape != Family && len(m.Tasks) == 0
	switch {
	case !alone || !u.servesTenant():
	case m.RunsSystem:
		m.ShutDown()
		u.play.wait(0, pick(u.dice, 0, time.Minute))
	case !m.On && u.AwaitsAdoption() && !m.Port.Ours && u.twin() == nil:
		u.fault("tenant", "starts the machine")
		m.SwitchOn()
		u.play.wait(0, time.Minute)
	}
}
