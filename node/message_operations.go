// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"time"
)

// Flow describes an operation that changes the provision state.
type Flow struct {
	Title           string                        // prefix of messages: "Cleaning"
	History         string                        // event type of its entries: "cleaning"
	Fault           string                        // of a node whose step failed while it ran, "" = none
	Console         bool                          // an enabled console is restored on success
	Driver          string                        // the interface kind whose driver says whether an agent does the work; "" = deploy
	Inventory       bool                          // its agent announces itself with an inventory, and heartbeats do not move it on
	rescue          bool                          // it boots the rescue ramdisk
	Timeout         func(p *Policy) time.Duration // of a wait for the agent; nil = none
	OffAfterFailure func(p *Policy) bool          // a machine left in the ramdisk is powered off; nil = never
	// For flows with steps: their prefix in phase names, and the API field that shows the running step.
	Steps string
	Shown func(n *Node) *map[string]any
}

// The flows.
var (
	CleaningFlow = &Flow{
		Title: "Cleaning", History: "cleaning", Fault: FaultClean,
		Timeout:         func(p *Policy) time.Duration { return p.CleanWait },
		OffAfterFailure: func(p *Policy) bool { return p.OffInCleanFail },
		Steps:           "clean", Shown: func(n *Node) *map[string]any { return &n.CleanStep },
	}
	DeploymentFlow = &Flow{
		Title: "Deployment", History: "deploying", Console: true,
		Timeout: func(p *Policy) time.Duration { return p.DeployWait },
		Steps:   "deploy", Shown: func(n *Node) *map[string]any { return &n.DeployStep },
	}
	ServiceFlow = &Flow{
		Title: "Service", History: "servicing", Fault: FaultService,
		Timeout:         func(p *Policy) time.Duration { return p.ServiceWait },
		OffAfterFailure: func(p *Policy) bool { return p.OffInServiceFail },
		Steps:           "service", Shown: func(n *Node) *map[string]any { return &n.ServiceStep },
	}
	unprovision = &Flow{
		History: "unprovision",
		Steps:   "clean", Shown: func(n *Node) *map[string]any { return &n.CleanStep },
	}
	InspectionFlow = &Flow{
		Title: "Inspection", History: "introspection", Steps: "inspect", Driver: "inspect", Inventory: true,
		Timeout:         func(p *Policy) time.Duration { return p.InspectWait },
		OffAfterFailure: func(p *Policy) bool { return p.InspectPowerOff },
	}
	RescueFlow = &Flow{
		Title: "Rescue", History: "rescue", Steps: "rescue", Driver: "rescue", rescue: true,
		Timeout:         func(p *Policy) time.Duration { return p.RescueWait },
		OffAfterFailure: func(*Policy) bool { return true },
	}
	adoption  = &Flow{History: "adoption", Console: true}
	verifying = &Flow{History: "verify", Steps: "verify"}
)

// flowOfVerb has the operations that change the provision state. All others are about the machine's power or its BMC.
var flowOfVerb = map[string]*Flow{
	VerbVerify: verifying, VerbVerifySteps: verifying, VerbAdopt: adoption, VerbInspect: InspectionFlow,
	VerbDeploy: DeploymentFlow, VerbRebuild: DeploymentFlow, VerbTearDown: unprovision,
	VerbClean: CleaningFlow, VerbService: ServiceFlow, VerbRescue: RescueFlow, VerbUnrescue: RescueFlow,
}

// Flow returns the flow that the operation runs; nil = it leaves the provision state alone.
func (i *Intent) Flow() *Flow { return flowOfVerb[i.Verb] }

// MovesState reports whether the operation changes the provision state.
func (i *Intent) MovesState() bool { return i.Flow() != nil }

// IsPowerAction reports whether the operation is a power action of its own, as opposed to a flow that switches the machine.
func (i *Intent) IsPowerAction() bool { return i.Verb == VerbPower }

// FlowOfState maps a state to the flow that runs in it.
var FlowOfState = map[State]*Flow{
	Verifying: verifying, Adopting: adoption, Deleting: unprovision,
	Cleaning: CleaningFlow, CleanWait: CleaningFlow, CleanHold: CleaningFlow,
	Deploying: DeploymentFlow, WaitCallBack: DeploymentFlow, DeployHold: DeploymentFlow,
	Inspecting: InspectionFlow, InspectWait: InspectionFlow,
	Rescuing: RescueFlow, RescueWait: RescueFlow, Unrescuing: RescueFlow,
	Servicing: ServiceFlow, ServiceWait: ServiceFlow, ServiceHold: ServiceFlow,
}

// Flow returns the flow that runs in this state, or the zero flow.
func (s State) Flow() Flow {
	if f := FlowOfState[s]; f != nil {
		return *f
	}
	return Flow{}
}
