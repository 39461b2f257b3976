// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"ferrite/internal/errcode"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

const bodyKey = "secret" // the store seals the value under this key (node.SecretKey)

// Jobs is the collection of bulk jobs in the log. Refusals are *node.Error.
type Jobs struct {
	PerProject int // jobs that one project may run at once; 0 = as many as the system scope

	store    persistence.Store
	self     node.Owner
	wake     chan struct{} // tells the runner that a job was created
	creating sync.Mutex    // makes the limit of active jobs exact for one conductor
}

// NewJobs returns the jobs of a store, as conductor self sees them.
func NewJobs(store persistence.Store, self node.Owner) *Jobs {
	return &Jobs{store: store, self: self, wake: make(chan struct{}, 1)}
}

// stored is a job with the revision of its record.
type stored struct {
	*inventory.Job
	rev node.Rev
}

func jobKey(id string) persistence.Key { return persistence.Key{Kind: persistence.KindJob, ID: id} }

func requestKey(id string) persistence.Key {
	return persistence.Key{Kind: persistence.KindJobRequest, ID: id}
}

func refuse(kind node.Kind, format string, args ...any) error {
	return &node.Error{Op: "bulk", Kind: kind, Text: fmt.Sprintf(format, args...)}
}

// load returns a copy of a job that the caller may change and save.
func (s *Jobs) load(id string) (stored, error) {
	r, ok := s.store.Get(jobKey(id))
	if !ok {
		return stored{}, refuse(node.NotFound, "Job %s could not be found.", id)
	}
	return stored{r.Value.(*inventory.Job).Clone(), r.Rev}, nil
}

// save commits tx together with the job, if nobody else has changed the job (J2).
func (s *Jobs) save(ctx context.Context, j *stored, tx persistence.Tx) (err error) {
	j.UpdatedAt = time.Now().UTC()
	tx.If = append(tx.If, persistence.Cond{Key: jobKey(j.UUID), Rev: j.rev})
	tx.Put = append(tx.Put, persistence.Put{Key: jobKey(j.UUID), Value: j.Job})
	j.rev, err = s.store.Commit(ctx, tx)
	return err
}

// all returns the jobs in every state, newest first.
func (s *Jobs) all() []*inventory.Job {
	var records []persistence.Record
	s.store.Scan(persistence.KindJob, "", func(r persistence.Record) bool { records = append(records, r); return true })
	slices.SortFunc(records, func(a, b persistence.Record) int { return cmp.Compare(b.Created, a.Created) })
	jobs := make([]*inventory.Job, len(records))
	for i, r := range records {
		jobs[i] = r.Value.(*inventory.Job)
	}
	return jobs
}

func hidden(j *inventory.Job) bool { return !j.State.Active() && !j.State.Finished() }

// List returns the jobs, newest first.
func (s *Jobs) List() []*inventory.Job { return slices.DeleteFunc(s.all(), hidden) }

// Get returns a job by its UUID.
func (s *Jobs) Get(id string) (*inventory.Job, bool) {
	j, err := s.load(id)
	return j.Job, err == nil && !hidden(j.Job)
}

// Body returns the request body that a job sends to each node. It may contain secrets.
func (s *Jobs) Body(id string) (string, bool) {
	r, ok := persistence.One[inventory.JobRequest](s.store, id)
	if !ok {
		return "", false
	}
	body, ok := r.Body[bodyKey].(string)
	return body, ok
}

// Create stores a job and starts it; it fills in the job's state. The targets of a large job need several log entries,
// and only the last one makes the job visible and lets it run. That entry also stores the receipt, which may be nil (R6).
func (s *Jobs) Create(
	ctx context.Context, job *inventory.Job, body string, targets []inventory.JobTarget, receipt *node.Receipt,
) error {
	for pause := 50 * time.Millisecond; ; pause *= 2 {
		if err := s.tryCreate(ctx, job, body, targets, receipt); !isConflict(err) {
			return err
		}
		// Another conductor creates or retries the same job. If it has finished by then, the next try is refused.
		if !ctxtime.Sleep(ctx, pause) {
			return ctx.Err()
		}
	}
}

func (s *Jobs) tryCreate(
	ctx context.Context, job *inventory.Job, body string, targets []inventory.JobTarget, receipt *node.Receipt,
) error {
	s.creating.Lock()
	defer s.creating.Unlock()

	j := stored{Job: job}
	var tx persistence.Tx
	if old, err := s.load(job.UUID); err == nil {
		// A repeat replaces what its first request has left half-created, which could otherwise never start.
		isOwnRemnant := old.State == inventory.JobCreating && old.User == job.User && old.Project == job.Project
		if !isOwnRemnant {
			return errcode.Mark(errcode.JobExists, refuse(node.Exists, "A job with UUID %s already exists.", job.UUID))
		}
		j.rev = old.rev
		tx.DelPrefix = []persistence.Key{{Kind: persistence.KindJobTargets, ID: job.UUID + "/"}}
	}

	if err := persistence.RefuseRepeat(s.store, receipt); err != nil {
		return err
	}
	if err := s.admit(job); err != nil {
		return errcode.Mark(errcode.TooManyJobs, err)
	}
	last, err := s.markRetried(job)
	if err != nil {
		return err
	}

	job.State, job.Runner, job.Total, job.CreatedAt = inventory.JobCreating, s.self, len(targets), time.Now().UTC()
	for first := 0; first < len(targets); first += pageSize {
		page := &inventory.JobTargets{Nodes: targets[first:min(first+pageSize, len(targets))]}
		tx.Put = []persistence.Put{{Key: pageKey(job.UUID, first), Value: page}}
		if err := s.save(ctx, &j, tx); err != nil {
			return err
		}
		tx = persistence.Tx{}
	}

	job.State = inventory.JobRunning
	last.Put = append(last.Put, persistence.Put{Key: requestKey(job.UUID), Value: &inventory.JobRequest{UUID: job.UUID, Body: map[string]any{bodyKey: body}}})
	persistence.AddReceipt(&last, receipt)
	if err := s.save(ctx, &j, last); err != nil {
		return err
	}
	select {
	case s.wake <- struct{}{}:
	default:
	}
	return nil
}

func isConflict(err error) bool { return errors.As(err, new(*persistence.Conflict)) }

// markRetried returns the transaction that links a retry to its job. A second retry of the same job would repeat the first.
func (s *Jobs) markRetried(retry *inventory.Job) (tx persistence.Tx, err error) {
	if retry.RetryOf == "" {
		return tx, nil
	}
	j, err := s.load(retry.RetryOf)
	if err != nil {
		return tx, err
	}
	if j.RetriedBy != "" {
		return tx, refuse(node.Conflict, "Job %s was already retried by job %s: retry that one.", j.UUID, j.RetriedBy)
	}
	j.RetriedBy = retry.UUID
	key := jobKey(j.UUID)
	return persistence.Tx{If: []persistence.Cond{{Key: key, Rev: j.rev}}, Put: []persistence.Put{{Key: key, Value: j.Job}}}, nil
}

// Cancel stops a job from starting more nodes. Operations that have started continue. A finished job is returned unchanged.
func (s *Jobs) Cancel(ctx context.Context, id, reason string) (*inventory.Job, error) {
	for { // it races with the runner; a conflict brings the replica up to date
		j, err := s.load(id)
		if err != nil || j.State != inventory.JobRunning {
			return j.Job, err
		}
		j.State, j.Reason = inventory.JobCanceling, reason
		if err := s.save(ctx, &j, persistence.Tx{}); !isConflict(err) {
			return j.Job, err
		}
	}
}
