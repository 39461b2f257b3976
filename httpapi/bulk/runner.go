// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory"
)

// Sender sends the request of a job to one node.
type Sender interface {
	// SendJobRequest handles the request as if the job's creator had sent it. It returns the HTTP status and the refusal, if any.
	SendJobRequest(ctx context.Context, job *inventory.Job, body string, target inventory.JobTarget, ticket node.Ticket) (status int, refusal *node.Error)
}

// Runner works on the jobs of one conductor.
type Runner struct {
	Jobs      *Jobs
	Sender    Sender
	Alive     func() []node.Owner // the conductors that are alive and reach the log
	Retention time.Duration       // of finished jobs
	Logger    *slog.Logger

	// Trust says what is known about the age of the log (L6); nil = it is current.
	Trust func() node.Trust
	// Protect puts a node into maintenance because its machine may be in use; nil = none is.
	Protect func(ctx context.Context, uuid, why string) error
	// Topic returns the topic and the format of notifications. None is sent if it is nil, or if the topic is "".
	Topic func() (topic, format string)
}

const (
	reviewInterval = 500 * time.Millisecond // between searches for orphaned and expired jobs
	idleInterval   = time.Second            // the same while there are no jobs
	logTimeout     = 10 * time.Second       // for one commit or read index
)

// Run works on jobs until ctx ends. It leaves unfinished jobs to the next conductor.
func (r *Runner) Run(ctx context.Context) error {
	var tasks sync.WaitGroup
	defer tasks.Wait()
	var busy sync.Map // by job UUID
	start := func(id string, task func(context.Context, string) error) {
		if _, taken := busy.LoadOrStore(id, true); !taken {
			tasks.Go(func() {
				defer busy.Delete(id)
				r.attempt(ctx, id, task)
			})
		}
	}
	for {
		jobs, pause := r.Jobs.all(), reviewInterval
		if len(jobs) == 0 {
			pause = idleInterval
		}
		for _, j := range jobs {
			if j.State.Active() && r.responsible(j) {
				start(j.UUID, r.resume)
			}
		}
		for _, j := range expired(jobs, r.Retention, time.Now()) {
			if r.responsible(j) {
				start(j.UUID, r.Jobs.delete)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-r.Jobs.wake:
		case <-time.After(ctxtime.ToBeat(pause)):
		}
	}
}

// responsible reports whether a job is this conductor's or an orphan. If two conductors adopt it, the log picks one (J2).
func (r *Runner) responsible(j *inventory.Job) bool {
	return j.Runner.Name == r.Jobs.self.Name || !slices.Contains(r.Alive(), j.Runner)
}

// attempt runs a task once. The next review starts it again if work is left.
func (r *Runner) attempt(ctx context.Context, id string, task func(context.Context, string) error) {
	err := recovering(func() error { return task(ctx, id) })
	if err != nil && ctx.Err() == nil && !isConflict(err) {
		r.Logger.Warn("a bulk job was interrupted and will resume", "job", id, "error", err)
		ctxtime.Sleep(ctx, 2*time.Second)
	}
}

// recovering turns a panic into an error, so that one job cannot end the process.
func recovering(do func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	return do()
}

// catchUp waits until the local replica holds every acknowledged write (R1).
func (r *Runner) catchUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	_, err := r.Jobs.store.ReadIndex(ctx)
	return err
}
