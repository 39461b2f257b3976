// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"
	"time"

	"ferrite/node"
)

// keeper brings a node's CleanUp up to date for one decision.
//
// The intent of a phase that calls Neutron is committed before its writes, so it is their record. If the phase is left in any way but by
// its own outcome, a write may be under way. So a takeover, a release and any new way to end an operation need no code for that.
type keeper struct {
	node.CleanUp
	env    *node.Env
	old, n *node.Node
	wait   time.Duration // what is left of Wait
}

func newKeeper(env *node.Env, old, n *node.Node) *keeper {
	c := n.CleanUp()
	return &keeper{CleanUp: c, env: env, old: old, n: n, wait: c.Wait - env.Facts.Wiring.Waited}
}

// keepCleanUp runs in every commit that message m makes of an existing node. It makes the effects wait for the switch, and returns what
// the history is to say.
func keepCleanUp(env *node.Env, old, n *node.Node, m node.Msg, effects []node.Effect) (note string) {
	recorded := old.OpenCleanUp != nil || n.OpenCleanUp != nil || len(n.Undo) > 0
	stranded := n.Intent == nil && old.Intent.HasYetToRebind() && env.Facts.Drivers.Of(n, "network").Isolates
	if !recorded && !stranded && serviceOf(old.Intent) == "" {
		return ""
	}
	k := newKeeper(env, old, n)
	if stranded { // the agent may still run, so it is for a person to bring the machine into its tenant's networks
		if env.Facts.Wiring.OwnPorts {
			k.SuspectPorts()
		}
		for _, vif := range env.Facts.Wiring.VIFs {
			k.bindAgain(vif, map[string]any{vifInDoubt: true})
		}
	}
	if was := old.Intent; serviceOf(was) != "" && !samePhase(was, n.Intent) {
		k.phaseEnds(was, m)
	}
	k.prune()
	k.KeepIn(n, env.Now)
	for at, e := range effects {
		if k.State() != node.CleanUpWaits || e.Kind != node.RunStep || serviceOf(n.Intent) != "network" {
			continue
		}
		if n.Intent.Cleanup || n.Intent.RenewsOptions() { // it is repeated anyway, and must not lock the node for minutes
			e.Kind, e.Postponed = node.None, true
		} else {
			e.Hold = max(e.Hold, k.wait)
		}
		effects[at] = e
	}
	return k.ending()
}

// serviceOf returns the kind of interface whose service the operation's current phase calls; "" = it calls none. The operation may be nil.
func serviceOf(i *node.Intent) string {
	switch {
	case i == nil || i.Released != nil || len(i.Steps) == 0:
		return ""
	case i.ChangesVIF():
		return "network"
	}
	p, open := i.CurrentPart()
	st := i.Steps[0]
	if p.Step != nil {
		st = *p.Step
	}
	byDriver := p.Runs() || p.Declared
	if open && byDriver && st.CallsService() {
		return st.Interface
	}
	return ""
}

func samePhase(i *node.Intent, next *node.Intent) bool {
	return next != nil && next.ID == i.ID && next.Count == i.Count
}

// phaseEnds records what a phase that calls a service has left.
func (k *keeper) phaseEnds(was *node.Intent, m node.Msg) {
	kind := serviceOf(was)
	done, seen := m.(node.Done)
	if !seen || done.Op != was.ID || done.Count != was.Count {
		done = node.Done{Err: "the operation was cut short", Unknown: true}
	}
	if done.Postponed {
		done.Err = k.Reason()
	} else if done.NotBegun {
		done.Err = doubtCause
	}
	switch {
	case was.ChangesVIF():
		k.vifEnds(was, done)
	case !was.Cleanup:
	case done.Err != "":
		k.Fail(kind, node.MaskURLs(done.Err))
	default:
		k.Finish(kind)
	}
	if kind == "network" && !done.Postponed && !k.onlyReads(was) {
		k.switchEnds(was, done)
	}
}

// onlyReads reports whether the current part runs while the instance does, to see whether Neutron can serve the flow.
func (k *keeper) onlyReads(i *node.Intent) bool {
	p, _ := i.CurrentPart()
	return p.Declared && slices.Contains(k.env.Facts.Drivers.Of(k.old, "network").Parts, node.HookPart{At: node.PrepareBoot, Interface: "network", Step: p.Step.Step})
}

// switchEnds records what a phase may have done to the switch. Its effect has waited for any earlier write.
func (k *keeper) switchEnds(was *node.Intent, done node.Done) {
	cabled, policy := k.env.Facts.Wiring.Cabled, &k.env.Policy
	if done.Unknown && cabled {
		done.Unsettled = policy.SwitchTimeout + policy.Valid // a former owner may write as long as its permit lasts
	}
	if done.Unsettled > 0 {
		k.AwaitSwitch(fmt.Sprint(was.ID, "/", was.Count), done.Unsettled)
		k.wait = k.Wait
	} else if !done.Unknown && !done.NotBegun {
		k.wait = 0
	}
	p, _ := was.CurrentPart()
	switch movesMachine := p.Declared && !was.IsPowerAction() && !was.RenewsOptions(); {
	case !movesMachine:
	case done.Err == "":
		k.FinishNetwork() // the records of the ports name all that are left
	case !was.Cleanup && cabled:
		k.SuspectPorts()
	}
}

// vifEnds remembers a change of a VIF that could not be undone. Any later request for that VIF that succeeds takes its place.
func (k *keeper) vifEnds(was *node.Intent, done node.Done) {
	change := node.ChangeVIF{Verb: was.Verb, Args: was.Steps[0].Args}
	undoing := change.Args[node.VIFFailure] != nil
	if done.Err == "" || undoing {
		k.n.Undo = slices.DeleteFunc(slices.Clone(k.n.Undo), func(u node.ChangeVIF) bool { return vifOf(u) == vifOf(change) })
	}
	if done.Err != "" && undoing {
		k.n.Undo = append(k.n.Undo, change)
	}
	// The VIF of a failed detach stays listed, so it is bound again if Neutron may have unbound it.
	detachFailed := was.Verb == node.VerbDetachVIF && done.Err != ""
	mayBeUnbound := done.Unknown || done.Unsettled > 0
	if detachFailed && mayBeUnbound {
		k.bindAgain(vifOf(change), nil)
	}
}

// bindAgain adds an attach with further arguments to what is to be undone, unless the VIF has an undo already.
func (k *keeper) bindAgain(vif string, args map[string]any) {
	if slices.ContainsFunc(k.n.Undo, func(u node.ChangeVIF) bool { return vifOf(u) == vif }) {
		return
	}
	attach := node.ChangeVIF{Verb: node.VerbAttachVIF, Args: node.With(node.With(args, node.VIFID, vif), node.VIFRepeated, true)}
	k.n.Undo = append(slices.Clone(k.n.Undo), attach)
}

// vifInDoubt is the argument of an undo that is only reported, and left to the next request for its VIF.
const vifInDoubt = "in_doubt"

func vifOf(m node.ChangeVIF) string { return node.Text(m.Args[node.VIFID]) }

// prune drops what has ended by time, and what no longer applies.
func (k *keeper) prune() {
	n, f := k.n, &k.env.Facts
	k.pruneAtBMC()
	if k.wait <= 0 {
		k.EndWait()
	}
	for _, kind := range node.HookKinds {
		if k.givenUp(kind) {
			k.Finish(kind)
		}
	}
	if k.givenUp("network") {
		k.FinishNetwork()
	}
	// A flow binds the VIFs that are listed, unless it is a service that leaves the instance where it is.
	moved := n.ProvisionState != k.old.ProvisionState
	serves := node.FlowOfState[n.ProvisionState] == node.ServiceFlow || node.FlowOfState[k.old.ProvisionState] == node.ServiceFlow || k.old.ProvisionState == node.ServiceFailed
	bindsNone := serves && !n.FlowUnderWay().EndsInInstance()
	var undo []node.ChangeVIF
	k.VIFs = nil
	for _, u := range n.Undo {
		if n.Unread { // the record may not know of a later request for the VIF (L6)
			u.Args = node.With(u.Args, vifInDoubt, true)
		}
		listed := n.Unread || slices.Contains(f.Wiring.VIFs, vifOf(u)) // a restore reads no ports
		staysUnbound := bindsNone && u.Args[node.VIFRepeated] == true
		outdated := moved && !staysUnbound
		if listed && !outdated && !k.givenUp("network") {
			undo, k.VIFs = append(undo, u), append(k.VIFs, vifOf(u))
		}
	}
	n.Undo = undo
}

// givenUp reports whether the node now has an interface of that kind that calls no service.
func (k *keeper) givenUp(kind string) bool {
	d := k.env.Facts.Drivers
	return d.Serves(k.n, kind) && len(d.Of(k.n, kind).Parts) == 0
}

// ending describes the end of a clean-up that has outlived its operation; "" = none has ended.
func (k *keeper) ending() string {
	before := k.old.CleanUp()
	switch i := k.old.Intent; {
	case !before.NeedsCalls() || k.NeedsCalls():
		return ""
	case i == nil && before.NeedsParts():
		return "The clean-up is given up, so check the switch ports and volumes by hand. It was open because " + before.Reason()
	case i != nil && i.Cleanup:
		return "The clean-up has succeeded."
	default:
		return ""
	}
}
