// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"github.com/google/uuid"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hardware"
	"ferrite/node/inventory/wire"
)

// Draft is a new job that has passed all checks.
type Draft struct {
	Job     *inventory.Job
	Body    string // of the request to each node
	Targets []inventory.JobTarget
}

// New checks the request for a job.
func (s *Service) New(c ops.Caller, args map[string]any) (*Draft, error) {
	spec := inventory.JobSpec{DefaultPace: true, MaxFailures: -1, Wait: true}
	body, err := parseAction(&spec, args)
	if err != nil {
		return nil, err
	}
	w := s.work(context.Background(), c, spec, body)
	job, err := w.newJob(args)
	if err != nil {
		return nil, err
	}
	targets, err := w.selectTargets(args)
	if err != nil {
		return nil, err
	}
	return w.admit(job, targets, args)
}

// Retry is New for the failed and skipped nodes of a job. It leaves unconfirmed nodes out because their operation may have run.
func (s *Service) Retry(c ops.Caller, old *inventory.Job, args map[string]any) (*Draft, error) {
	switch {
	case !old.State.Finished():
		return nil, errcode.Mark(errcode.Busy,
			refuse(node.Conflict, "Job %s is %s: wait until it has finished, or cancel it.", old.UUID, old.State))
	case hidesBody(old.Spec) && !created(c, old):
		// The body is never shown, so another user would lend their rights to a request that they cannot read.
		return nil, refuse(node.Forbidden, "Only its creator may retry a %s job: create a new job.", old.Spec.Verb)
	}
	results, err := s.Jobs.Results(old, 0, old.Total, inventory.ItemFailed, inventory.ItemSkipped)
	if err != nil {
		return nil, err
	}
	var targets []inventory.JobTarget
	for _, x := range results {
		if x.UUID != "" {
			targets = append(targets, x.JobTarget)
		}
	}
	body, ok := s.Jobs.Body(old.UUID)
	if !ok || len(targets) == 0 {
		return nil, refuse(node.Conflict, "Job %s has no failed or skipped node to retry. A name that was not found needs a new job.", old.UUID)
	}
	body, err = retryBody(old.Spec, body, args[MixedModelsOption])
	if err != nil {
		return nil, err
	}
	w := s.work(context.Background(), c, old.Spec, body)
	job, err := w.newJob(args)
	if err != nil {
		return nil, err
	}
	if !w.spec.DryRun { // a dry run must not use up the one retry
		job.RetryOf = old.UUID
	}
	return w.admit(job, targets, args)
}

// hidesBody reports whether a job's request has more in it than the job shows.
func hidesBody(spec inventory.JobSpec) bool {
	return spec.Verb == inventory.JobPatch || spec.Verb == inventory.JobProvision
}

// newJob applies the options, and returns a job whose creator is the caller. admit gives it its spec.
func (w *work) newJob(args map[string]any) (*inventory.Job, error) {
	if err := parseOptions(&w.spec, args); err != nil {
		return nil, err
	}
	setPace(&w.spec, args)
	w.spec.StopReason = w.stopReason()
	job := &inventory.Job{UUID: uuid.NewString()}
	if v := args["uuid"]; v != nil { // lets a client repeat a POST whose answer was lost
		id, _ := v.(string)
		if !wire.IsUUID(id) {
			return nil, invalid("Invalid uuid: wanted a UUID, found %s", wire.Shown(v))
		}
		job.UUID = strings.ToLower(id)
		if _, exists := w.s.Jobs.Get(job.UUID); exists { // it may have changed what its selector finds
			return nil, errcode.Mark(errcode.JobExists, refuse(node.Exists, "A job with UUID %s already exists.", job.UUID))
		}
	}
	caller, err := json.Marshal(storedCaller(w.c))
	if err != nil {
		return nil, err
	}
	job.User, job.Project, job.Caller, job.RequestID = w.c.From.User, w.c.Who.Project, string(caller), w.c.From.GlobalID
	return job, w.authorize()
}

// admit makes the checks that need a job's nodes, and settles their order.
func (w *work) admit(job *inventory.Job, targets []inventory.JobTarget, args map[string]any) (*Draft, error) {
	targets, err := w.applyBaseline(targets)
	if err != nil {
		return nil, err
	}
	w.body, err = w.c.Images.Pin(w.body)
	if err != nil {
		return nil, err
	}

	job.Spec = w.spec    // what is counted below does not change what w plans
	if w.spec.KeepsOff { // P15: it is meant for whatever runs, so no count and no plan binds it
		args, w.c.AsOf = node.Without(args, "expect_in_use"), nil
	}
	wanted := hardware.UpdateOf(w.spec, w.body)
	if wanted.Version() != "" {
		job.Spec.WantVersion()
	}
	machines := inventory.Machines{Find: w.find, ChildrenInUse: w.childrenInUse, Skips: wanted.Installed}
	err = cmp.Or(w.checkCalls(targets), w.admitUpdate(targets, args), countInUse(&job.Spec, args, targets, machines), w.authorizeDeployment(),
		w.checkReason(targets), w.checkRestore(targets))
	if err != nil {
		return nil, err
	}
	if err := checkWaves(job.Spec, args, len(targets), func() (*loss.Plan, error) { return w.plan(targets) }); err != nil {
		return nil, err
	}
	if err := w.s.bindToSeen(&job.Spec, args, targets, machines); err != nil {
		return nil, err
	}
	if err := w.checkShown(job.Spec, targets); err != nil {
		return nil, err
	}
	return &Draft{job, w.withReason(targets), w.orderFamilies(arrange(w.c, &job.Spec, targets))}, nil
}

// checkShown refuses a job that would harm an instance that is newer than its creator's plan. It follows the count of machines in use,
// which spares those that change later (J7).
func (w *work) checkShown(spec inventory.JobSpec, targets []inventory.JobTarget) error {
	if w.c.AsOf == nil {
		return nil
	}
	if spec.ExpectInUse == nil {
		return invalid("A job that is bound to a plan needs expect_in_use: give it the plan's in_use.")
	}
	for _, n := range w.findAll(targets) {
		if err := w.c.CheckShown(n, spec.Request()); err != nil {
			return err
		}
	}
	return nil
}
