// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/internal/hostrange"
	"ferrite/node"
)

// What to do after a provision verb has failed. NODES stands for all nodes that get the advice, and NODE for the first of them.
const (
	nextWatch    = `the conductor is still at work; to follow it: ferrite node list NODES --watch`
	nextResume   = `maintenance pauses the work; to let it go on: ferrite node maintenance off NODES`
	nextUnhold   = `the work is on hold; check the machine, then "ferrite node provision abort NODES" ends it, and this continues it: ferrite node provision unhold NODES`
	nextRetired  = `a retired node may hold a system that is in use; read its retired_reason before you unset retired: ferrite node show NODE`
	nextReason   = `read the reason for the maintenance with "ferrite node show NODE"; when that is settled: ferrite node maintenance off NODES`
	nextLogin    = `check the BMC's address; to correct its login: ferrite node set NODES --bmc-user USER --bmc-password-file FILE`
	nextLogs     = `correct the cause and repeat the command; if the agent had started, its logs may help: ferrite node logs NODE`
	nextTearDown = `the instance was not removed completely; correct the cause, then: ferrite node undeploy NODES --wait`
	nextManage   = `the node must be manageable first: ferrite node provision manage NODES --wait`
	nextProvide  = `the node must be available first, and cleaning it erases its disks: ferrite node provision provide NODES --wait`
	nextRebuild  = `the node has an instance; only if its root disk may be overwritten, which keeps the other disks: ferrite node rebuild NODES --image IMAGE --wait`
	nextDeploy   = `the node has no instance to rebuild; to install it: ferrite node deploy NODES --image IMAGE --wait`
	nextClean    = `the cleaning has failed; correct the cause, end any maintenance, and erase the disks again: ` +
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
	alreadyDone, needsCleaning := state == node.Available && event == "provide", needsAvailable || event == "delete"
	deploymentFailed := state == node.DeployFailed && installs
	inspectionFailed := state == node.InspectFailed && event == "inspect"
	switch {
	case event == "abort" || event == "unhold" || alreadyDone:
		return ""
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
	case allowed:
		return ""
	case manageable && needsManageable:
		return nextManage
	case state == node.Manageable && event == "deploy":
		return nextProvide
	case state == node.Active && event == "deploy":
		return nextRebuild
	case state == node.Available && event == "rebuild":
		return nextDeploy
	}
	return ""
}

// printNextSteps writes the next command for the failed nodes, one line for all that share it. It writes nothing for nodes that it cannot read.
func (m *Runner) printNextSteps(ctx context.Context, w io.Writer, failed []string) {
	if m.Provision == "" || len(failed) == 0 {
		return
	}
	api, err := m.API.Client()
	if err != nil {
		return
	}
	defer api.Close()
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	groups := map[string][]string{}
	for name, n := range currentNodes(ctx, api, failed) {
		if next := nextStep(m.Provision, n); next != "" {
			groups[next] = append(groups[next], name)
		}
	}
	for _, next := range slices.Sorted(maps.Keys(groups)) {
		names := groups[next]
		slices.Sort(names)
		all := hostrange.Fold(names)
		if len(names) > 1 {
			all = "'" + all + "'"
		}
		fmt.Fprintln(w, "next:", ui.Plain(strings.NewReplacer("NODES", all, "NODE", names[0]).Replace(next)))
	}
}

// currentNodes reads the named nodes: a few one by one, and many from one list of the fleet.
func currentNodes(ctx context.Context, api *client.Client, names []string) map[string]*client.Node {
	found := map[string]*client.Node{}
	if len(names) <= ManyNodes {
		for _, name := range names {
			if n, err := api.GetNode(ctx, name); err == nil {
				found[name] = n
			}
		}
		return found
	}
	wanted := make(map[string]string, len(names))
	for _, name := range names {
		wanted[name] = name
	}
	for n, err := range api.Nodes(ctx, client.Query{Fields: []string{"uuid", "name", "provision_state", "maintenance", "retired", "last_error"}}) {
		if err != nil {
			break
		}
		if name := cmp.Or(wanted[n.Name], wanted[n.UUID]); name != "" {
			found[name] = n
		}
	}
	return found
}
