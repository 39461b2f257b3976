// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package advice

import (
	"net/http"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
)

// Failure is a request that has failed. Its zero value stands for whatever the node's record shows.
type Failure struct {
	Verb   string // as in a job
	Target string
	Status int // of the refusal; 0 = the request was accepted
}

// failsInto has the state in which a request leaves its node if it fails.
var failsInto = map[string]node.State{
	"deploy": node.DeployFailed, "rebuild": node.DeployFailed, "clean": node.CleanFailed, "adopt": node.AdoptFailed,
	"rescue": node.RescueFailed, "unrescue": node.UnrescueFailed, "service": node.ServiceFailed,
}

// Next returns the step for a node.
func (f Failure) Next(n *node.Node) Step {
	switch {
	case f == Failure{} && n.Fault == node.FaultPower:
		return nextBMC
	case f == Failure{}:
		return ofState(n)
	case f.Status == http.StatusForbidden: // neither a role nor a protection depends on the state
		return Step{}
	case n.KeptOff != nil && f.Status != http.StatusBadRequest: // its obstacle says more than its state
		return Step{}
	case f.Verb != inventory.JobProvision:
		return f.afterCommand(n)
	case f.Status == http.StatusConflict && n.Reservation() != "":
		return nextWatch
	case f.Status == 0 && n.ProvisionState == failsInto[node.VerbEvent(f.Target)]:
		return ofState(n)
	default:
		return afterProvision(f.Target, n)
	}
}

// ofState returns the way out of the state in which a failure has left a node.
func ofState(n *node.Node) Step {
	wasOffered := n.TargetProvisionState != node.Manageable && !n.Retired
	switch state := n.ProvisionState; {
	case state == node.Enroll && n.LastError != "":
		return afterVerification(n)
	case state == node.DeployFailed && n.InUse():
		return nextRebuildAgain
	case state == node.DeployFailed, state == node.InspectFailed:
		return nextLogs
	case state == node.CleanFailed && wasOffered:
		return nextClean
	case state == node.CleanFailed:
		return nextManageAgain
	case state == node.AdoptFailed:
		return nextAdopt
	case state == node.RescueFailed, state == node.UnrescueFailed:
		return nextUnrescue
	case state == node.ServiceFailed:
		return nextService
	case state == node.ErrorState:
		return nextTearDown
	default:
		return Step{}
	}
}

// afterVerification returns the step for a node whose BMC has not passed it.
func afterVerification(n *node.Node) Step {
	if n.DriverInternalInfo[node.PasswordDemandKey] != nil {
		return nextPassword
	}
	return nextLogin
}

// afterCommand returns the step after a request that changes no provision state.
func (f Failure) afterCommand(n *node.Node) Step {
	conflicts := f.Status == http.StatusConflict
	waitsForWork := conflicts || f.Status == http.StatusBadRequest && f.Verb == inventory.JobPower
	isBusy := n.Reservation() != "" || n.ProvisionState.Unstable()

	switch {
	case f.Verb == inventory.JobPower && n.AbortSwitchesOff(node.PowerState(f.Target)):
		return nextAbort
	case n.Maintenance:
		return Step{}
	case f.Verb == inventory.JobDelete && conflicts && n.ProvisionState == node.Active:
		return nextUndeploy
	case isBusy && waitsForWork:
		return nextWatch
	default:
		return Step{}
	}
}

// afterProvision returns the step that brings a node closer to what a provision verb was meant to do.
func afterProvision(verb string, n *node.Node) Step {
	event, state := node.VerbEvent(verb), n.ProvisionState
	_, allowed := node.Next(state, event)
	_, manageable := node.Next(state, "manage")
	installs := event == "deploy" || event == "rebuild"
	needsAvailable := event == "deploy" || event == "provide"
	needsManageable := needsAvailable || slices.Contains([]string{"clean", "inspect", "adopt"}, event)
	needsCleaning := needsAvailable || event == "delete"
	alreadyDone := state == node.VerbEnd(verb) && (event == "provide" || event == "manage")
	endsWork := event == "abort" || event == "unhold"
	isFree := slices.Contains([]node.State{node.Enroll, node.Manageable, node.Available}, state)
	isIdle := isFree || state == node.Active
	deploymentFailed := state == node.DeployFailed && installs
	inspectionFailed := state == node.InspectFailed && event == "inspect"
	cannotInspect := node.Absent(n.Interfaces["inspect"]) && event == "inspect"

	switch {
	case event == "":
		return Step{Kind: "unknown_verb", Text: "use one of the verbs " + strings.Join(node.Verbs(), ", ")}
	case endsWork && !allowed && isIdle:
		return nextNoWork
	case endsWork:
		return Step{}
	case alreadyDone:
		return nextDone
	case state.Unstable() && n.Maintenance:
		return forHolds(n, nextResume)
	case state.Unstable():
		return nextWatch
	case slices.Contains([]node.State{node.CleanHold, node.DeployHold, node.ServiceHold}, state):
		return nextUnhold
	case n.Retired && needsAvailable:
		return nextRetired
	case state == node.CleanFailed && !n.Retired && needsCleaning:
		return nextClean
	case n.Maintenance && installs:
		return forHolds(n, nextReason)
	case state == node.Enroll && allowed && n.LastError != "":
		return afterVerification(n)
	case allowed && (deploymentFailed || inspectionFailed):
		return ofState(n)
	case state == node.ErrorState && event == "delete":
		return nextTearDown
	case allowed && cannotInspect:
		return nextInspect
	case allowed:
		return Step{}
	case manageable && needsManageable:
		return nextManage
	case state == node.Manageable && event == "deploy":
		return nextProvide
	case state == node.Active && event == "deploy":
		return nextRebuild
	case state == node.Active && (needsManageable || event == "manage"):
		return nextInUse
	case state == node.Available && event == "rebuild":
		return nextDeploy
	case isFree && event == "delete":
		return nextNotInUse
	}
	return Step{}
}

// forHolds completes a step that ends a maintenance, so that it also works for several machines that may be in use.
func forHolds(n *node.Node, next Step) Step {
	if n.RefusesInBatch(node.SetMaintenance{}) != nil {
		next.Text = `the machine may be in use; read why with "ferrite node show NODE", and if it is free`
		next.Command += " --even-if-in-use"
	}
	return next
}
