// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"fmt"
	"slices"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/node/protection"
)

// This file has what is special about the power jobs that keep machines off and restore them (P15).

// Kinds of notices about those.
const (
	keepsRunning    loss.NoticeKind = "keeps_running"
	interruptedWork loss.NoticeKind = "interrupted_work"
	leftOff         loss.NoticeKind = "left_off"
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

// sendRestore ends only a stop that is older than the job, whose waves may take hours.
func sendRestore(r nodeRequest, n *node.Node) error {
	if n.KeptOff == nil {
		return errUnchanged
	}
	if err := r.c.AllowStop(ops.Stop{Restores: true}); err != nil {
		return err
	}
	return r.c.Command(r.ctx, n, node.RestorePower{Asked: r.created})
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

// ofRestore names the skipped machines only in a dry run. Otherwise the job's results do.
func (w work) ofRestore(n *node.Node) loss.Loss {
	l := loss.Loss{InUse: n.InUse()}
	if n.KeptOff == nil {
		return l
	}
	var skipped string
	if l.Starts, skipped = n.AfterRestore(); skipped != "" && w.spec.DryRun {
		l.Notices = []loss.Notice{{Kind: leftOff, Text: skipped}}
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
