// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"time"

	"ferrite/node/gate"
)

// operation describes a kind of operation. To add one, add a row to the table below and a message whose apply begins it.
type operation struct {
	// effect returns the effect of the current phase, both when the phase begins and when a new owner resumes it.
	effect func(s *step, i *Intent) Effect
	phase  string // the first phase; "" = set by the caller or by the steps
	// done handles the outcome of a phase.
	done func(s *step, m Done) (Decision, error)

	// acts is what it does to a machine; none = everything. Power actions, steps and vendor methods say that of each request and effect.
	acts gate.Acts

	through  []string // the interface kinds that it uses
	login    bool     // success implies that the BMC accepted the login
	readOnly bool     // it sends no mutating command, so a takeover need not wait for its permits (S11)
	power    bool     // it is a power action: when it is cut short, the power fields and notifications are settled too

	flow *flow // what it does to the provision state; nil = nothing: it is about the machine's power or its BMC
}

// flow describes an operation that changes the provision state.
type flow struct {
	title           string                        // prefix of messages: "Cleaning"
	history         string                        // event type of its entries: "cleaning"
	fault           string                        // of a node whose step failed while it ran, "" = none
	console         bool                          // an enabled console is restored on success
	driver          string                        // the interface kind whose driver says whether an agent does the work; "" = deploy
	inventory       bool                          // its agent announces itself with an inventory, and heartbeats do not move it on
	rescue          bool                          // it boots the rescue ramdisk
	timeout         func(p *Policy) time.Duration // of a wait for the agent; nil = none
	offAfterFailure func(p *Policy) bool          // a machine left in the ramdisk is powered off; nil = never
	// For flows with steps: their prefix in phase names, and the API field that shows the running step.
	steps string
	shown func(n *Node) *map[string]any
}

var (
	cleaning = &flow{
		title: "Cleaning", history: "cleaning", fault: FaultClean,
		timeout:         func(p *Policy) time.Duration { return p.CleanWait },
		offAfterFailure: func(p *Policy) bool { return p.OffInCleanFail },
		steps:           "clean", shown: func(n *Node) *map[string]any { return &n.CleanStep },
	}
	deploying = &flow{
		title: "Deployment", history: "deploying", console: true,
		timeout: func(p *Policy) time.Duration { return p.DeployWait },
		steps:   "deploy", shown: func(n *Node) *map[string]any { return &n.DeployStep },
	}
	servicing = &flow{
		title: "Service", history: "servicing", fault: FaultService,
		timeout:         func(p *Policy) time.Duration { return p.ServiceWait },
		offAfterFailure: func(p *Policy) bool { return p.OffInServiceFail },
		steps:           "service", shown: func(n *Node) *map[string]any { return &n.ServiceStep },
	}
	unprovision = &flow{
		history: "unprovision",
		steps:   "clean", shown: func(n *Node) *map[string]any { return &n.CleanStep },
	}
	inspection = &flow{
		title: "Inspection", history: "introspection", steps: "inspect", driver: "inspect", inventory: true,
		timeout:         func(p *Policy) time.Duration { return p.InspectWait },
		offAfterFailure: func(p *Policy) bool { return p.InspectPowerOff },
	}
	rescue = &flow{
		title: "Rescue", history: "rescue", steps: "rescue", driver: "rescue", rescue: true,
		timeout:         func(p *Policy) time.Duration { return p.RescueWait },
		offAfterFailure: func(*Policy) bool { return true },
	}
	adoption  = &flow{history: "adoption", console: true}
	verifying = &flow{history: "verify", steps: "verify"}
)

// operations by the verbs of their intents.
var operations map[string]operation

func init() { // the rules refer to the table, and the table to the rules
	operations = map[string]operation{
		VerbPower:    {acts: gate.Starts | gate.SwitchesOff | gate.Reboots, effect: (*step).powerPhase, done: (*step).powerDone, through: []string{"power"}, login: true, power: true},
		VerbBoot:     {acts: gate.SetsBoot, effect: bootEffect, phase: "set", done: (*step).managementDone, through: []string{"management"}, login: true},
		VerbIdentify: {acts: gate.Reads, effect: lightEffect, phase: "set", done: (*step).managementDone, through: []string{"management"}, login: true},
		VerbNMI:      {acts: gate.MayCrash, effect: once(SendNMI), phase: "send", done: (*step).managementDone, through: []string{"management", "power"}, login: true},
		VerbClearLog: {acts: gate.Reads, effect: once(ClearLog), phase: "send", done: (*step).managementDone, through: []string{"management"}, login: true},
		VerbResetBMC: {acts: gate.ResetsBMC, effect: once(ResetBMC), phase: "send", done: (*step).vendorDone, through: []string{"vendor"}, login: true},
		VerbRaw:      {acts: gate.MayCrash | gate.ResetsBMC, effect: once(SendRaw), phase: "send", done: (*step).vendorDone, through: []string{"vendor"}, login: true},
		VerbPassthru: {acts: gate.Reads, effect: (*step).passthruEffect, phase: "call", done: (*step).passthruDone, through: []string{"vendor"}, login: true},
		VerbConsole:  {acts: gate.Reads, effect: consoleEffect, done: (*step).consoleDone, through: []string{"console"}},
		VerbRelease:  {acts: gate.Reads, effect: holdOff, phase: "hold", done: (*step).released},
		VerbSteps:    {acts: gate.Resumes, effect: (*step).nextStep, done: (*step).stepsDone, through: []string{"power"}},

		VerbAttachMedia: managementOperation(gate.SetsBoot, attachEffect, (*step).attachDone),
		VerbDetachMedia: managementOperation(gate.SetsBoot, detachEffect, (*step).detachDone),
		VerbIndicator:   managementOperation(gate.Reads, indicatorEffect, (*step).indicatorDone),
		VerbBootMode:    managementOperation(gate.Configures, bootModeEffect, (*step).bootModeDone),
		VerbSecureBoot:  managementOperation(gate.Configures, secureBootEffect, (*step).secureBootDone),

		VerbAttachVIF: vifOperation(gate.Binds, StepAttachVIF, StepDetachVIF),
		VerbDetachVIF: vifOperation(gate.Reads, StepDetachVIF, ""),
		VerbUpdateVIF: vifOperation(gate.Binds, StepUpdateVIF, StepUpdateVIF),

		VerbVerify:      {acts: gate.Reads, effect: verifyEffect, phase: "verify", done: (*step).verifyDone, through: []string{"power"}, login: true, readOnly: true, flow: verifying},
		VerbVerifySteps: {acts: gate.Reads, effect: (*step).nextStep, done: (*step).stepDone, through: []string{"management"}, flow: verifying},

		VerbDeploy:   {acts: gate.Resumes, effect: (*step).nextStep, done: (*step).stepDone, through: []string{"deploy", "power"}, flow: deploying},
		VerbRebuild:  {acts: gate.Resumes, effect: (*step).nextStep, done: (*step).stepDone, through: []string{"deploy", "power"}, flow: deploying},
		VerbTearDown: {acts: gate.Resumes, effect: (*step).tearDown, phase: "tear down", done: (*step).tearDownDone, through: []string{"deploy", "power"}, flow: unprovision},
		VerbClean:    {acts: gate.Resumes, effect: (*step).nextStep, done: (*step).stepDone, through: []string{"deploy"}, flow: cleaning},
		VerbService:  {acts: gate.Resumes, effect: (*step).nextStep, done: (*step).stepDone, through: []string{"deploy"}, flow: servicing},

		VerbAdopt:    {acts: gate.Examines, effect: only("deploy", "take_over"), phase: "adopt", done: (*step).flowDone, through: []string{"deploy"}, flow: adoption},
		VerbInspect:  {acts: gate.Examines, effect: stepsOr(only("inspect", "inspect_hardware")), phase: "inspect", done: (*step).flowDone, through: []string{"inspect"}, flow: inspection},
		VerbRescue:   {acts: gate.Resumes, effect: stepsOr(only("rescue", "rescue")), phase: "rescue", done: (*step).flowDone, through: []string{"rescue"}, flow: rescue},
		VerbUnrescue: {acts: gate.Resumes, effect: stepsOr(only("rescue", "unrescue")), phase: "unrescue", done: (*step).flowDone, through: []string{"rescue"}, flow: rescue},
	}
}

// movesState reports whether the operation changes the provision state. An unknown operation, from a newer Ferrite, is assumed to.
func (i *Intent) movesState() bool {
	op, known := operations[i.Verb]
	return !known || op.flow != nil
}

// IsPowerAction reports whether the operation is a power action of its own, as opposed to a flow that switches the machine.
func (i *Intent) IsPowerAction() bool { return operations[i.Verb].power }

// once is the effect of a command that must never be sent twice (S12).
func once(kind EffectKind) func(*step, *Intent) Effect {
	return func(_ *step, i *Intent) Effect { return Effect{Kind: kind, Phase: i.Phase, Class: Once} }
}

// only is the effect of a flow that has one step.
func only(kind, name string) func(*step, *Intent) Effect {
	return func(s *step, i *Intent) Effect {
		st := StepSpec{Interface: kind, Step: name}
		return Effect{Kind: RunStep, Phase: i.Phase, Class: s.env.Facts.Drivers.class(s.n, st), Step: st}
	}
}

// stepsOr runs the operation's list of steps if it has one, else the single step of its driver.
func stepsOr(single func(*step, *Intent) Effect) func(*step, *Intent) Effect {
	return func(s *step, i *Intent) Effect {
		if len(i.Steps) > 0 {
			return s.nextStep(i)
		}
		return single(s, i)
	}
}

// flowOf maps a state to the flow that runs in it.
var flowOf = map[State]*flow{
	Verifying: verifying, Adopting: adoption, Deleting: unprovision,
	Cleaning: cleaning, CleanWait: cleaning, CleanHold: cleaning,
	Deploying: deploying, WaitCallBack: deploying, DeployHold: deploying,
	Inspecting: inspection, InspectWait: inspection,
	Rescuing: rescue, RescueWait: rescue, Unrescuing: rescue,
	Servicing: servicing, ServiceWait: servicing, ServiceHold: servicing,
}

// flow returns the flow that runs in this state, or the zero flow.
func (s State) flow() flow {
	if f := flowOf[s]; f != nil {
		return *f
	}
	return flow{}
}
