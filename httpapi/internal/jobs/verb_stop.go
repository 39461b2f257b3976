// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/internal/text/prose"
	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/node/protection"
	"ferrite/persistence/clusterversion"
)

// This file has what is special about the power jobs that keep machines off and restore them (P15).

// Kinds of notices about those.
const (
	keepsRunning    loss.NoticeKind = "keeps_running"
	interruptedWork loss.NoticeKind = "interrupted_work"
	leftOff         loss.NoticeKind = "left_off"
	stillKeptOff    loss.NoticeKind = "kept_off"
)

var getJob = policy.Must("bulk:get")

// allowStop refuses such a job as a whole if each node would refuse its request.
func (w work) allowStop() error {
	if w.spec.Verb != inventory.JobPower {
		return nil
	}
	args, _ := wire.DecodeObject([]byte(w.body)) // powerBody has made and checked it
	stop, _ := ops.ParseStop(node.PowerState(w.spec.Target), args)
	return w.c.AllowStop(stop)
}

// stopReason returns what a job shows of its stop. Its body cannot serve, because that is deleted when the job succeeds.
func (w work) stopReason() string {
	if !w.spec.KeepsOff || w.c.Versions != nil && !w.c.Versions.Has(clusterversion.StopReasons) {
		return ""
	}
	args, _ := wire.DecodeObject([]byte(w.body)) // powerBody has made and checked it
	stop, _ := ops.ParseStop(node.PowerState(w.spec.Target), args)
	return redact.URLSecrets(stop.Reason)
}

// sendRestore ends only a stop that is older than the job, whose waves may take hours.
func sendRestore(r nodeRequest, n *node.Node) error {
	reason := stopIn(r.body)
	if !restores(n, reason) {
		return errUnchanged
	}
	if err := r.c.AllowStop(ops.Stop{Restores: true}); err != nil {
		return err
	}
	return r.c.Restore(r.ctx, n, node.RestorePower{Reason: reason, Asked: r.created})
}

// stopIn returns the reason in the body of a restore, without the blanks that a stop drops too.
func stopIn(body string) string { return strings.TrimSpace(reasonIn(body)) }

// restores reports whether a node has a stop with a reason, or a start that an earlier restore has left open.
func restores(n *node.Node, reason string) bool {
	return n.HasStop(reason) || n.KeptOff == nil && n.WantedPower == node.PowerOn
}

// checkRestore refuses a restore as a whole unless it is clear which of its nodes' reasons it ends.
func (w work) checkRestore(targets []inventory.JobTarget) error {
	if !w.spec.RestoresPower() {
		return nil
	}
	reason, nodes := stopIn(w.body), w.findAll(targets)
	if slices.ContainsFunc(nodes, func(n *node.Node) bool { return restores(n, reason) }) {
		return node.RefusesRestore(reason, nodes...)
	}
	return ops.CheckStopReason(reason, nodes...)
}

// withReason returns the body of a job. That of a restore names the one reason that it has found, so that its retry ends no later stop.
func (w work) withReason(targets []inventory.JobTarget) string {
	knowsReasons := w.c.Versions == nil || w.c.Versions.Has(clusterversion.StopReasons)
	if !w.spec.RestoresPower() || stopIn(w.body) != "" || !knowsReasons {
		return w.body
	}
	reasons := node.StopReasons(w.findAll(targets)...)
	if len(reasons) != 1 {
		return w.body
	}
	args, _ := wire.DecodeObject([]byte(w.body)) // powerBody has made it
	return string(wire.AppendValue(nil, node.With(args, ops.ReasonArg, reasons[0])))
}

// orderFamilies stops children before their parents, so that they are still seen running, and restores them afterwards.
func (w work) orderFamilies(targets []inventory.JobTarget) []inventory.JobTarget {
	if !w.spec.KeepsOff && !w.spec.RestoresPower() {
		return targets
	}
	var children, others []inventory.JobTarget
	for _, t := range targets {
		if n, found := w.c.Store.Node(t.UUID); found && n.Fed() {
			children = append(children, t)
		} else {
			others = append(others, t)
		}
	}
	if w.spec.KeepsOff {
		return append(children, others...)
	}
	return append(others, children...)
}

// ofKeepOff refuses no node. What would stop a power-off only delays this one.
func (w work) ofKeepOff(n *node.Node) loss.Loss {
	l := loss.Of(n, gate.SwitchesOff)
	stopping := protection.Unaccepted(node.KeepOff{BreaksUpdate: w.power.BreaksUpdate}, w.viewer.Stopping(n, gate.SwitchesOff))
	switch {
	case len(stopping) > 0 && n.PowerState != node.PowerOff:
		text := fmt.Sprintf("The machine keeps running for now (%s), and goes off when that ends.", w.viewer.Explain(stopping)[0].Title)
		l.Notices = append(l.Notices, loss.Notice{Kind: keepsRunning, Text: text})
	case n.WorksOnMachine():
		l.Notices = append(l.Notices, loss.Notice{Kind: interruptedWork, Text: "The work on the machine is interrupted, and must be repeated later."})
	}
	return l
}

// ofRestore names the machines that stay off although they ran.
func (w work) ofRestore(n *node.Node) loss.Loss {
	l, reason := loss.Loss{InUse: n.InUse()}, stopIn(w.body)
	if w.refusedRestore != nil {
		return l
	}
	if len(n.StopsAfter(reason, w.c.Meta.By)) > 0 {
		after := n.Clone()
		after.EndStops(reason, w.c.Meta.By)
		text := after.StillKeptOff()
		l.Notices = []loss.Notice{{Kind: stillKeptOff, Text: text}}
		return l
	}
	if !restores(n, reason) {
		return l
	}
	outcome := protection.AfterRestore(new(w.viewer.Hardware.GateFacts(n)), n)
	if l.Starts = outcome.Starts; outcome.LeftOff != "" {
		l.Notices = []loss.Notice{{Kind: leftOff, Text: strings.ReplaceAll(outcome.LeftOff, n.UUID, "NODE")}}
	}
	return l
}

// startingJobs warns a plain power-off of the running jobs that have yet to start some of its machines.
func (w work) startingJobs(targets []inventory.JobTarget) (warnings []string) {
	switchesOff := w.spec.Verb == inventory.JobPower && w.power.Target.Final() == node.PowerOff
	if !switchesOff || w.spec.KeepsOff || w.s.Jobs == nil {
		return nil
	}
	chosen := make(map[string]bool, len(targets))
	for _, t := range targets {
		chosen[t.UUID] = t.UUID != ""
	}
	for _, job := range w.s.Jobs.List() {
		if job.State != inventory.JobRunning || !job.Spec.MayStart() || !getJob.Allows(w.c.Who, policy.Target{Owner: job.Project}) {
			continue
		}
		open, _ := w.s.Jobs.Results(job, 0, job.Total, inventory.ItemPending, inventory.ItemRunning) // a plan does not fail for a warning
		open = slices.DeleteFunc(open, func(r inventory.JobResult) bool { return !chosen[r.UUID] })
		if len(open) > 0 {
			warnings = append(warnings, fmt.Sprintf(`A running job (%s) may still start %s of these. Add --keep-off REASON, or run "ferrite job cancel %s".`,
				job.Spec.Target, prose.Count(len(open), "machine"), job.UUID))
		}
	}
	return warnings
}
