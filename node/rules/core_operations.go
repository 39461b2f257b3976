// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"ferrite/node"
	"ferrite/node/gate"
)

// operation describes a kind of operation. To add one, add a row to the table below and a message whose rule begins it.
type operation struct {
	// effect returns the effect of the current phase, both when the phase begins and when a new owner resumes it.
	effect func(s *step, i *node.Intent) node.Effect
	phase  string // the first phase; "" = set by the caller or by the steps
	// done handles the outcome of a phase.
	done func(s *step, m node.Done) (node.Decision, error)

	// acts is what it does to a machine; none = everything. Power actions, steps and vendor methods say that of each request and effect.
	acts gate.Acts

	through  []string // the interface kinds that it uses
	login    bool     // success implies that the BMC accepted the login
	readOnly bool     // it sends no mutating command, so a takeover need not wait for its permits (S11)
}

// operations by the verbs of their intents.
var operations map[string]operation

func init() { // the rules refer to the table, and the table to the rules
	operations = map[string]operation{
		node.VerbPower:    {acts: gate.Starts | gate.SwitchesOff | gate.Reboots, effect: (*step).powerPhase, done: (*step).powerDone, through: []string{"power"}, login: true},
		node.VerbBoot:     {acts: gate.SetsBoot, effect: bootEffect, phase: "set", done: (*step).managementDone, through: []string{"management"}, login: true},
		node.VerbIdentify: {acts: gate.Reads, effect: lightEffect, phase: "set", done: (*step).managementDone, through: []string{"management"}, login: true},
		node.VerbNMI:      {acts: gate.MayCrash, effect: once(node.SendNMI), phase: "send", done: (*step).managementDone, through: []string{"management", "power"}, login: true},
		node.VerbClearLog: {acts: gate.Reads, effect: once(node.ClearLog), phase: "send", done: (*step).managementDone, through: []string{"management"}, login: true},
		node.VerbResetBMC: {acts: gate.ResetsBMC, effect: once(node.ResetBMC), phase: "send", done: (*step).vendorDone, through: []string{"vendor"}, login: true},
		node.VerbRaw:      {acts: gate.MayCrash | gate.ResetsBMC, effect: once(node.SendRaw), phase: "send", done: (*step).vendorDone, through: []string{"vendor"}, login: true},
		node.VerbPassthru: {acts: gate.Reads, effect: (*step).passthruEffect, phase: "call", done: (*step).passthruDone, through: []string{"vendor"}, login: true},
		node.VerbConsole:  {acts: gate.Reads, effect: consoleEffect, done: (*step).consoleDone, through: []string{"console"}},
		node.VerbRelease:  {acts: gate.Reads, effect: holdOff, phase: "hold", done: (*step).released},
		node.VerbSteps:    {acts: gate.Resumes, effect: (*step).nextStep, done: (*step).stepsDone, through: []string{"power"}},

		node.VerbPassword: {acts: gate.Configures, effect: (*step).resumePassword, done: (*step).passwordDone, through: []string{"power"}},

		node.VerbAttachMedia: managementOperation(gate.SetsBoot, attachEffect, (*step).attachDone),
		node.VerbDetachMedia: managementOperation(gate.SetsBoot, detachEffect, (*step).detachDone),
		node.VerbIndicator:   managementOperation(gate.Reads, indicatorEffect, (*step).indicatorDone),
		node.VerbBootMode:    managementOperation(gate.Configures, bootModeEffect, (*step).bootModeDone),
		node.VerbSecureBoot:  managementOperation(gate.Configures, secureBootEffect, (*step).secureBootDone),

		node.VerbAttachVIF: vifOperation(gate.Binds, node.StepAttachVIF, node.StepDetachVIF),
		node.VerbDetachVIF: vifOperation(gate.Reads, node.StepDetachVIF, ""),
		node.VerbUpdateVIF: vifOperation(gate.Binds, node.StepUpdateVIF, node.StepUpdateVIF),

		node.VerbRenewOptions: {acts: gate.Binds, effect: (*step).nextStep, done: (*step).renewalDone, through: []string{"network"}},

		node.VerbVerify:      {acts: gate.Reads, effect: verifyEffect, phase: "verify", done: (*step).verifyDone, through: []string{"power"}, login: true, readOnly: true},
		node.VerbVerifySteps: {acts: gate.Reads, effect: (*step).nextStep, done: (*step).stepDone, through: []string{"management"}},

		node.VerbDeploy:   {acts: gate.Resumes, effect: (*step).nextStep, done: (*step).stepDone, through: []string{"deploy", "power"}},
		node.VerbRebuild:  {acts: gate.Resumes, effect: (*step).nextStep, done: (*step).stepDone, through: []string{"deploy", "power"}},
		node.VerbTearDown: {acts: gate.Resumes, effect: (*step).tearDown, phase: "tear down", done: (*step).tearDownDone, through: []string{"deploy", "power"}},
		node.VerbClean:    {acts: gate.Resumes, effect: (*step).nextStep, done: (*step).stepDone, through: []string{"deploy"}},
		node.VerbService:  {acts: gate.Resumes, effect: (*step).nextStep, done: (*step).stepDone, through: []string{"deploy"}},

		node.VerbAdopt:    {acts: gate.Examines, effect: only("deploy", "take_over"), phase: "adopt", done: (*step).flowDone, through: []string{"deploy"}},
		node.VerbInspect:  {acts: gate.Examines, effect: stepsOr(only("inspect", "inspect_hardware")), phase: "inspect", done: (*step).flowDone, through: []string{"inspect"}},
		node.VerbRescue:   {acts: gate.Resumes, effect: stepsOr(only("rescue", "rescue")), phase: "rescue", done: (*step).flowDone, through: []string{"rescue"}},
		node.VerbUnrescue: {acts: gate.Resumes, effect: stepsOr(only("rescue", "unrescue")), phase: "unrescue", done: (*step).flowDone, through: []string{"rescue"}},
	}
}

// once is the effect of a command that must never be sent twice (S12).
func once(kind node.EffectKind) func(*step, *node.Intent) node.Effect {
	return func(_ *step, i *node.Intent) node.Effect {
		return node.Effect{Kind: kind, Phase: i.Phase, Class: node.Once}
	}
}

// only is the effect of a flow that has one step.
func only(kind, name string) func(*step, *node.Intent) node.Effect {
	return func(s *step, i *node.Intent) node.Effect {
		st := node.StepSpec{Interface: kind, Step: name}
		return node.Effect{Kind: node.RunStep, Phase: i.Phase, Class: stepClass(s.env.Facts.Drivers, s.n, st), Step: st}
	}
}

// stepsOr runs the operation's list of steps if it has one, else the single step of its driver.
func stepsOr(single func(*step, *node.Intent) node.Effect) func(*step, *node.Intent) node.Effect {
	return func(s *step, i *node.Intent) node.Effect {
		if len(i.Steps) > 0 {
			return s.nextStep(i)
		}
		return single(s, i)
	}
}
