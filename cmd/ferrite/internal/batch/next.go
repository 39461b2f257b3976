// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/internal/hostrange"
	"ferrite/node"
)

// What to do after a request has failed. NODES stands for all nodes that get the advice, and NODE for the first of them.
const (
	nextWatch    = `the conductor is still at work; to follow it: ferrite node list NODES --watch`
	nextResume   = `maintenance pauses the work; to let it go on: ferrite node maintenance off NODES`
	nextUnhold   = `the work is on hold; check the machine, then "ferrite node provision abort NODES" ends it, and this continues it: ferrite node provision unhold NODES`
	nextRetired  = `a retired node may hold a system that is in use; read the reason with "ferrite node show NODE", and if it is free: ferrite node set NODES retired=false`
	nextReason   = `read the reason for the maintenance with "ferrite node show NODE"; when that is settled: ferrite node maintenance off NODES`
	nextLogin    = `check the BMC's address; to correct its login: ferrite node set NODES --bmc-user USER --bmc-password-file FILE`
	nextLogs     = `correct the cause and repeat the command; if the agent had started, its logs may help: ferrite node logs NODE`
	nextTearDown = `the instance was not removed completely; correct the cause, then: ferrite node undeploy NODES --wait`
	nextManage   = `the node must be manageable first: ferrite node provision manage NODES --wait`
	nextProvide  = `the node must be available first, and cleaning it erases its disks: ferrite node provision provide NODES --wait`
	nextRebuild  = `the node has an instance; only if its root disk may be overwritten, which keeps the other disks: ferrite node rebuild NODES --image IMAGE --wait`
	nextInUse    = `this needs a node without an instance; to work on the machine and keep its system: ferrite node maintenance on NODES`
	nextDeploy   = `the node has no instance to rebuild; to install it: ferrite node deploy NODES --image IMAGE --wait`
	nextSteps    = `this command takes no steps; to name them: ferrite node clean --help`
	nextInspect  = `to let the agent inspect the machine: ferrite node set NODES inspect_interface=agent`
	nextDone     = `nothing needs to be done, because the node is in that state already`
	nextNoWork   = `nothing needs to be done, because no work waits or is on hold`
	nextNotInUse = `nothing needs to be done, because the node has no instance`
	nextShow     = `to see the other node that stands in the way: ferrite node show NODE`
	nextUndeploy = `deleting a node in maintenance only forgets its machine, which keeps its system and data; ` +
		`to end the instance and erase the disks first: ferrite node undeploy NODES --wait`
	nextClean = `the cleaning has failed; correct the cause, end any maintenance, and erase the disks again: ` +
		`ferrite node provision manage NODES --wait && ferrite node provision provide NODES --wait`
)

// nextStep returns the advice for a node on which a provision verb has failed, or "" if its state suggests none. It suggests a command that
// erases a disk only if the verb would have done so too.
func nextStep(verb string, n *client.Node) string {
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
	cannotInspect := n.InspectInterface == "no-inspect" && event == "inspect"
	switch {
	case event == "":
		return "use one of the verbs " + strings.Join(node.Verbs(), ", ")
	case endsWork && !allowed && isIdle:
		return nextNoWork
	case endsWork:
		return ""
	case alreadyDone:
		return nextDone
	case state.Unstable() && n.Maintenance:
		return nextResume
	case state.Unstable():
		return nextWatch
	case slices.Contains([]node.State{node.CleanHold, node.DeployHold, node.ServiceHold}, state):
		return nextUnhold
	case n.Retired && needsAvailable:
		return nextRetired
	case state == node.CleanFailed && !n.Retired && needsCleaning:
		return nextClean
	case n.Maintenance && installs:
		return nextReason
	case state == node.Enroll && allowed && n.LastError != "":
		return nextLogin
	case allowed && (deploymentFailed || inspectionFailed):
		return nextLogs
	case state == node.ErrorState && event == "delete":
		return nextTearDown
	case allowed && cannotInspect:
		return nextInspect
	case allowed:
		return ""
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
	return ""
}

// stepFor returns the advice that follows from a node's error and record, or "".
func (m *Runner) stepFor(f failedNode) string {
	n, status := f.record, client.Status(f.err)
	if n == nil || status == http.StatusForbidden { // neither a role nor a protection depends on the state
		return ""
	}
	isBusy := n.Reservation != "" || n.ProvisionState.Unstable()
	isDeployed := n.ProvisionState == node.Active && !n.Maintenance
	if m.job.request.Verb == "delete" && isDeployed && status == http.StatusConflict {
		return nextUndeploy
	}
	if m.Provision == "" {
		waitsForWork := status == http.StatusConflict || status == http.StatusBadRequest && m.job.request.Verb == "power"
		if isBusy && waitsForWork && !n.Maintenance {
			return nextWatch
		}
		return ""
	}
	isBare := status == http.StatusBadRequest && m.job.request.Args == nil
	lacksImage := n.InstanceInfo != nil && len(n.InstanceInfo) == 0 // a list of many nodes does not have the field
	switch next, event := nextStep(m.Provision, n), node.VerbEvent(m.Provision); {
	case status == http.StatusConflict && n.Reservation != "":
		return nextWatch
	case next != "" || !isBare:
		return next
	case event == "clean":
		return nextSteps
	case event == "deploy" && lacksImage:
		return nextDeploy
	default:
		return ""
	}
}

// printNextSteps writes the next command for the failed nodes, one line for all that share it. It writes nothing for nodes that were
// not read.
func (m *Runner) printNextSteps(ctx context.Context, w io.Writer, failed failedNodes) {
	groups := map[string][]string{}
	var unadvised []string
	for name, f := range failed {
		if m.isExplained(name, f) {
			continue
		}
		if next := m.stepFor(f); next != "" {
			groups[next] = append(groups[next], name)
		} else if f.record != nil && cmdutil.IsRefusal(f.err) {
			unadvised = append(unadvised, name)
		}
	}
	for _, next := range slices.Sorted(maps.Keys(groups)) {
		fmt.Fprintln(w, "next:", forNodes(next, groups[next]))
	}
	m.printObstacleSteps(ctx, w, unadvised)
}

// forNodes puts the names of some nodes into advice.
func forNodes(next string, names []string) string {
	slices.Sort(names)
	all := hostrange.Fold(names)
	if len(names) > 1 {
		all = "'" + all + "'"
	}
	return ui.Plain(strings.NewReplacer("NODES", all, "NODE", names[0]).Replace(next))
}
