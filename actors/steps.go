// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"ferrite/actors/internal/failpoint"
	"ferrite/bmc"
	"ferrite/internal/sched/queuetime"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// stepDriver returns the driver that runs a step. Agent steps belong to the driver that talks to the agent.
func (f *Fleet) stepDriver(n *node.Node, s node.StepSpec) *bmc.Driver {
	if s.Agent || s.Interface == "" {
		return f.driver(n, "deploy")
	}
	return f.driver(n, s.Interface)
}

// mayRun keeps a request from naming a part of a network or storage driver as a step: a part is safe only at its hook point.
func (f *Fleet) mayRun(n *node.Node, s node.StepSpec) bool {
	steps := n.Intent.Steps
	named := len(steps) > 0 && steps[0].Interface == s.Interface && steps[0].Step == s.Step
	return !named || !s.CallsService() || f.skills.Of(n, s.Interface).Runs(s)
}

// records returns the resources of a node that network and storage drivers work on.
func (f *Fleet) records(uuid string) inventory.Records {
	s := f.cfg.Store
	return inventory.Records{
		Ports: persistence.Of[inventory.Port](s, uuid), Groups: persistence.Of[inventory.Portgroup](s, uuid),
		Connectors: persistence.Of[inventory.VolumeConnector](s, uuid), Targets: persistence.Of[inventory.VolumeTarget](s, uuid),
	}
}

// nodeOf returns the UUID of the node that has an instance; "" = none has.
func (f *Fleet) nodeOf(instance string) string {
	key, _ := f.cfg.Store.Holder("instance/" + instance)
	return key.ID
}

// runStep runs one step on the driver that serves its interface.
func (f *Fleet) runStep(n *node.Node, e node.Effect) (node.Done, bool) {
	if e.Step.OnChildren {
		return f.runOnChildren(n, e)
	}
	if e.Step.Interface == "" && e.Step.Step == node.StepWebhook {
		return f.callWebhook(e.Step)
	}
	d := f.stepDriver(n, e.Step)
	served := d != nil && d.Steps != nil
	if e.Step.Optional() && (!served || !f.skills.Of(n, "deploy").Runs(e.Step)) {
		return node.Done{}, true
	}
	if !served || !f.mayRun(n, e.Step) {
		return node.Done{Err: fmt.Sprintf("node does not support this step: %s.%s", e.Step.Interface, e.Step.Step), Cause: node.Unsupported}, true
	}
	ctx := f.serving(n.UUID)
	if n.Intent.AwaitsReading() { // an emergency stop ends it (P15)
		var end func()
		ctx, end = f.untilReplaced(ctx, e.Op, nil)
		defer end()
	}
	if n.Intent.ChangesVIF() {
		if err := f.checkVIFFree(n, e.Step); err != nil {
			return node.Done{Err: err.Error(), Cause: node.Invalid}, true
		}
	}
	if limit := stepTime(n.Intent, e.Step, &f.live.Load().Policy); limit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, limit) // a new permit buys no time (S9)
		defer cancel()
	}
	failpoint.Reach("in-step", n.UUID)
	var r bmc.StepResult
	var failed error
	done, finished := f.operate(n, e).Step(func(op context.Context, p bmc.Permit) (err error) {
		call := bmc.StepCall{Node: n, Step: e.Step, Permit: p, Run: fmt.Sprintf("%s/%d", e.Op, len(n.Intent.Steps)), Again: e.Again}
		call.AllowUnmatchedSkips = f.live.Load().Policy.AllowUnmatchedSkips
		if e.Step.CallsService() {
			call.Records, call.NodeOf = f.records(n.UUID), f.nodeOf
		}
		r, err = d.Steps.RunStep(queuetime.Of(op).Into(ctx), call)
		failed = err
		return err
	})
	if r.Edits != nil {
		learned := *cmp.Or(r.Learned, &node.Learned{})
		learned.Edits, r.Learned = r.Edits, &learned
	}
	return stepped(done, r, failed), finished
}

// followStep polls a step that runs remotely.
func (f *Fleet) followStep(n *node.Node, e node.Effect) (node.Done, bool) {
	d := f.stepDriver(n, e.Step)
	if d == nil {
		return node.Done{}, false
	}
	if d.Follower == nil {
		return node.Done{Err: fmt.Sprintf("no driver can report the progress of step %s.%s", e.Step.Interface, e.Step.Step), Unknown: true}, true
	}
	r, err := d.Follower.FollowStep(f.serving(n.UUID), n, e.Step, e.Task)
	if errors.Is(err, context.Canceled) {
		return node.Done{}, false
	}
	done := node.Done{}
	if err != nil {
		done.Err = cmp.Or(err.Error(), "it has failed without a reason")
	}
	if verdict, ok := errors.AsType[*node.Error](err); ok && verdict.Kind == node.Internal { // unlike after a timeout, the task has ended
		done.Cause = node.Internal
	}
	return stepped(done, r, err), true
}

// stepped fills in a step's outcome from its driver's result.
func stepped(done node.Done, r bmc.StepResult, err error) node.Done {
	done.Task, done.Learned, done.Poll, done.Unsettled = r.Task, r.Learned, r.Poll, r.Unsettled
	done.Reason = r.Reason
	done.LoginRefused = done.LoginRefused || r.LoginRefused || errors.Is(err, bmc.ErrLogin)
	done.Unknown = done.Unknown || errors.Is(err, bmc.ErrLost)
	done.Gone, done.StepsChanged = errors.Is(err, bmc.ErrGone), errors.Is(err, bmc.ErrStepsChanged)
	done.Stray = node.StrayOf(err)
	done.TakenDisk = node.TakenDiskOf(err)
	_, done.NoRootDisk = errors.AsType[node.NoRootDiskError](err)
	done.Deaf = errors.Is(err, bmc.ErrDeaf)
	_, done.Lasting = errors.AsType[bmc.LastingError](err)
	return done
}
