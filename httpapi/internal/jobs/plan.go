// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"cmp"
	"context"
	"slices"
	"time"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/obstacle"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/ops/baselinejob"
	"ferrite/internal/host/gcburst"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/node/protection"
)

// burstTargets is the size from which a plan and its job are a burst of work.
const burstTargets = 5000

// Plan returns what a new job would destroy. args is the request that would create it.
func (s *Service) Plan(c ops.Caller, args map[string]any) (*loss.Plan, error) {
	var spec inventory.JobSpec
	body, err := parseAction(&spec, args)
	if err != nil {
		return nil, err
	}
	_ = parseOptions(&spec, args)         // the job reports a wrong option
	spec.DryRun = args["dry_run"] == true // it changes the sentences, and has BMCs asked for firmware writes
	if expected, stated := args["expect_in_use"].(float64); stated {
		spec.ExpectInUse = new(int(expected))
	}
	w := s.work(context.Background(), c, spec, body)
	if err := w.authorize(); err != nil {
		return nil, err
	}
	targets, err := w.selectTargets(args)
	if err != nil {
		return nil, err
	}
	targets, err = w.applyBaseline(targets)
	if err != nil {
		return nil, err
	}
	w.batch = isBatch(w.spec, len(targets), false)
	plan, err := w.plan(targets)
	if err != nil {
		return nil, err
	}
	hasPace := args["wave_size"] != nil || args["concurrency"] != nil // a dialog asks for the losses before its user has chosen one
	if hasPace && plan.Refusal == "" {
		if err := checkWaves(w.spec, args, len(targets), func() (*loss.Plan, error) { return plan, nil }); err != nil {
			_, plan.Refusal = c.StatusOf(err, 0)
		}
	}
	plan.Warnings = append(plan.Warnings, baselinejob.Remarks(targets)...)
	plan.Warnings = append(plan.Warnings, reviewSelector(c, node.Text(args["selector"]))...)
	return plan, nil
}

// PlanOf returns what the request of a job would now destroy on its nodes in some states. mixed is MixedModelsOption; nil = it is not given.
func (s *Service) PlanOf(c ops.Caller, job *inventory.Job, states []inventory.ItemState, mixed any) (*loss.Plan, error) {
	if hidesBody(job.Spec) && !created(c, job) { // a refusal may quote the body
		return nil, refuse(node.Forbidden, "Only its creator may see the plan of a %s job: ask for the plan of your own request.", job.Spec.Verb)
	}
	body, ok := s.Jobs.Body(job.UUID)
	if !ok && hidesBody(job.Spec) {
		return nil, refuse(node.Conflict, "Job %s has succeeded, and its request is no longer stored: send the request to /v1/x/plan.", job.UUID)
	}
	body, err := retryBody(job.Spec, body, mixed)
	if err != nil {
		return nil, err
	}
	w := s.work(context.Background(), c, job.Spec, body)
	if err := w.authorize(); err != nil {
		return nil, err
	}
	results, err := s.Jobs.Results(job, 0, job.Total, states...)
	if err != nil {
		return nil, err
	}
	targets := make([]inventory.JobTarget, len(results))
	for i, x := range results {
		targets[i] = x.JobTarget
	}
	w.batch = isBatch(job.Spec, job.Total, job.RetryOf != "" || len(states) > 0)
	plan, err := w.plan(targets)
	isOfRetry := slices.Contains(states, inventory.ItemSkipped) && !slices.Contains(states, inventory.ItemUnconfirmed)
	if err == nil && isOfRetry && job.Unconfirmed > 0 {
		plan.Warnings = append(plan.Warnings, "A retry leaves out "+prose.Count(job.Unconfirmed, "unconfirmed node")+", whose operation may have run.")
	}
	return plan, err
}

// plan works out from the local replica what the request would cost each node.
func (w work) plan(targets []inventory.JobTarget) (*loss.Plan, error) {
	if err := cmp.Or(w.checkCalls(targets), w.read()); err != nil {
		return nil, err
	}
	if len(targets) >= burstTargets {
		gcburst.Begin()
	}
	w.maintenance = w.maintenanceOf(targets)
	w.refusedRestore = w.checkRestore(targets)
	w.imageURLs = imageURLs(w.c.Images)
	writes := w.findWrites(targets)

	var family loss.Family
	var all loss.Folder
	var lost, erased int
	var asOf time.Time
	for i, t := range targets {
		n := w.find(t.UUID)
		if n == nil {
			all.Add(t.Name, t.UUID, false, loss.Refused(nil, "There is no such node."))
			continue
		}
		if shown := ops.ShownAt(n); shown.After(asOf) {
			asOf = shown
		}
		l, err := w.of(n)
		if err != nil {
			_, why := w.c.StatusOf(err, 0)
			l = w.refused(n, why)
		}
		l.Notices = append(l.Notices, w.reservation(n)...)
		w.noteFacts(n, &l)
		l.NoteWrite(n, writes[i])
		counted := w.spec.Loses(n) && !l.Unchanged
		all.Add(n.Name, n.UUID, counted, l)
		family.Selected(n, counted, l)
		family.Stopped(w.children(n, l))
		if l.Lost {
			lost++
		}
		if l.Lost && l.ChangesDisks() && !w.spec.CountConfirmed() {
			erased++
		}
	}
	family.AddTo(&all)
	plan := all.Plan()
	plan.AsOf = asOf.UTC().Format(time.RFC3339Nano)
	plan.Word(w.spec.Target, w.spec.DryRun)
	leavesOff := w.spec.RestoresPower() && len(plan.Notices) > 0
	if w.spec.Verb == inventory.JobDelete || leavesOff { // "nothing is lost" is wrong for a record that goes, and a machine that stays off
		plan.Text.Spared = nil
	}
	plan.Warnings = append(plan.Warnings, w.s.TeardownWarnings(lost, erased, w.c.Who)...)
	plan.Warnings = append(plan.Warnings, w.startingJobs(targets)...)
	if err := cmp.Or(w.checkReason(targets), w.refusedRestore); err != nil {
		_, plan.Refusal = w.c.StatusOf(err, 0)
	}
	if w.spec.UpdatesFirmware() {
		w.compareModels(targets, plan)
	}
	return plan, nil
}

// of returns the loss of one node, or the refusal of its request.
func (w work) of(n *node.Node) (loss.Loss, error) {
	if err := w.c.Require(w.verb.rule, ops.TargetOf(n)); err != nil {
		return loss.Loss{}, err
	}
	return w.verb.loss(w, n)
}

// ofCommand returns the loss of a request that has no plan.
func (w work) ofCommand(n *node.Node, m node.Msg) loss.Loss {
	acts := protection.RequestActs(n, m, nil)
	return w.gated(n, acts, func() loss.Loss { return w.machine(n).Warn(loss.Of(n, acts), acts, nil) })
}

// gated returns the refusal of a request if the gate stops it, and otherwise what lossOf returns. Both list all obstacles.
func (w work) gated(n *node.Node, acts gate.Acts, lossOf func() loss.Loss) loss.Loss {
	stopping := protection.Unaccepted(w.power, w.viewer.Stopping(n, acts))
	if len(stopping) == 0 {
		return lossOf()
	}
	var l loss.Loss
	lasting := slices.DeleteFunc(slices.Clone(stopping), func(p protection.Protection) bool { return showsLoss(n, p) })
	if len(lasting) == 0 {
		l = lossOf()
	} else {
		l = loss.Refused(n, w.viewer.Explain(lasting)[0].Reason)
	}
	l.Obstacles = w.viewer.Explain(stopping)
	return l
}

// showsLoss reports whether a plan shows the loss in spite of a protection. The node's operation may end it while the request waits
// for the lock, and an admin lifts the limit on teardowns for the very losses that the plan shows.
func showsLoss(n *node.Node, p protection.Protection) bool {
	return p.Kind == gate.TeardownLimit || n.Intent != nil && protection.Passing(p)
}

// refused is the loss of a node that refuses before the gate is asked. It lists the obstacles that would come next.
func (w work) refused(n *node.Node, why string) loss.Loss {
	l := loss.Refused(n, why)
	if w.verb.rule.Allows(w.c.Who, ops.TargetOf(n)) {
		l.Obstacles = w.viewer.Explain(w.viewer.Stopping(n, w.declaredActs()))
	}
	return l
}

// declaredActs returns what a provision request does to any node. No other request is refused before the gate is asked.
func (w work) declaredActs() gate.Acts {
	switch {
	case w.spec.Verb != inventory.JobProvision:
		return gate.Reads
	case w.spec.UpdatesFirmware():
		return obstacle.FirmwareActs
	default:
		return node.DeclaredActs(node.SetProvision{Verb: w.spec.Target})
	}
}
