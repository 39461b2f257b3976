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
	"sync/atomic"
	"time"

	"ferrite/internal/sched/workers"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/pace"
	"ferrite/persistence"
)

const (
	maxBatch      = 256                   // results, and tickets, in one log entry
	maxBatchText  = 48 << 10              // bytes of error text in one log entry; JSON escapes may multiply them by six
	batchLinger   = 20 * time.Millisecond // how long a result waits for others to share its commit
	wideLinger    = time.Second           // the same in a window that has grown: each commit rewrites its list, and its machines take minutes
	checkInterval = 100 * time.Millisecond
)

// run is one attempt to bring a job to its end. Only the goroutine of resume touches job, page and pageStart.
type run struct {
	*Runner
	job       stored
	page      []inventory.JobTarget // the page read last
	pageStart int

	resumed  *inventory.Job // the job as this attempt found it; immutable, for the workers
	body     string
	observer *observer
	queue    *pace.Queue
	window   *pace.Window // nil = the job's is fixed
	stopped  atomic.Bool  // no more nodes may start, not even those that have a ticket and wait for room
	results  chan result
	workers  sync.WaitGroup
	pool     workers.Pool // a new goroutine would grow its stack several times for each request
}

// result is how one node ended, or that it has given up its place.
type result struct {
	inventory.JobItem
	index   int
	goesOn  bool     // it has only given up its place
	unused  node.Rev // the result only holds if the ticket of this revision is still unused; 0 = it holds anyway
	atLimit bool     // the request met the limit on teardowns, which stops the job
	err     error    // there is no result, and the attempt must end
}

// resume claims a job and continues it from what the log says.
func (r *Runner) resume(ctx context.Context, id string) error {
	if err := r.catchUp(ctx); err != nil {
		return err
	}
	j, err := r.Jobs.load(id)
	if err != nil || !j.State.Active() || !r.responsible(j.Job) {
		return err
	}
	if why := r.outdated(id); why != "" && j.State == inventory.JobRunning {
		if err := r.cancelOutdated(ctx, j, why); err != nil {
			return err
		}
		return r.resume(ctx, id)
	}
	body, ok := r.Jobs.Body(id)
	if !ok {
		return errors.New("its request cannot be read")
	}
	x := &run{Runner: r, job: j, resumed: j.Clone(), body: body, observer: newObserver(r.Jobs.store, j.Clone()), results: make(chan result, j.Spec.Concurrency)}
	x.queue = pace.NewQueue(paceOf(j.Spec))
	if paceOf(j.Spec).Adapts {
		x.window = pace.NewWindow(j.Spec.Concurrency, func() int { return len(r.Alive()) })
	}
	if from := j.Runner; from != r.Jobs.self {
		x.job.Runner = r.Jobs.self
		if err := x.save(ctx, persistence.Tx{}); err != nil {
			return err
		}
		r.Logger.Info("bulk job taken over", "job", id, "from", from.Name, "started", j.Started, "total", j.Total)
	}
	defer x.pool.Close()
	defer x.workers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	x.spawn(ctx, func() { x.observer.watch(ctx) })
	x.spawn(ctx, func() { x.observer.poll(ctx) })
	if err := x.awaitPlaceless(ctx); err != nil {
		return err
	}
	for _, index := range j.Running {
		if err := x.launch(ctx, index, 0); err != nil {
			return err
		}
	}
	if err := x.loop(ctx); err != nil || x.job.State != inventory.JobCanceled {
		return err
	}
	return x.settle(ctx)
}

// paceOf says when the nodes of a job give up their places, and whether their subnets take turns. The job itself has the window.
func paceOf(spec inventory.JobSpec) pace.Pace {
	if spec.DefaultPace {
		return pace.For(spec.Verb, spec.Target)
	}
	return pace.Pace{}
}

func (x *run) save(ctx context.Context, tx persistence.Tx) error {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	return x.Jobs.save(ctx, &x.job, tx)
}

// loop commits results and new tickets in batches until the job has finished or somebody else has changed it.
func (x *run) loop(ctx context.Context) error {
	j := x.job.Job
	var batch []result
	nextWave := time.Now().Add(j.Spec.Interval) // a pause starts over after a takeover: clocks are never compared
	for {
		if slices.ContainsFunc(batch, func(r result) bool { return !r.Unchanged }) { // no pause follows a wave that has done nothing
			nextWave = time.Now().Add(j.Spec.Interval)
		}
		tx, first := record(j, batch), j.Started
		if x.window != nil && j.Started < j.Total { // it is stored with the next results, and so outlives this runner
			j.Spec.Concurrency = x.window.Places()
		}
		x.stopped.Store(j.TooManyFailures() || j.FirstFailed() || j.AtTeardownLimit)
		if len(batch) > 0 && j.WaitingWave() > 0 {
			j.WaveEndedAt = time.Now().UTC()
		}
		pauses := j.BetweenWaves() && !j.Spec.DryRun && time.Now().Before(nextWave)
		if !pauses && !j.NeedsContinue() && !x.Jobs.givesWay(j) {
			issueTickets(j, &tx)
		}
		if j.UnderWay() == 0 && j.Startable() == 0 {
			return x.finish(ctx, tx)
		}
		if len(tx.Put) > 0 {
			if err := x.save(ctx, tx); err != nil {
				return err
			}
		}
		for index := first; index < j.Started; index++ {
			if err := x.launch(ctx, index, x.job.rev); err != nil {
				return err
			}
		}
		var err error
		expected := cmp.Or(len(j.Running), j.UnderWay(), 1)
		batch, err = collect(ctx, x.results, expected, x.linger())
		if err != nil {
			return err
		}
		if !x.keepUp() { // canceled or adopted
			return nil
		}
		if j.State == inventory.JobRunning && x.outdated(j.UUID) != "" { // the next attempt cancels it
			return nil
		}
		if isAbandoned(j, time.Now()) {
			return x.abandon(ctx)
		}
	}
}

// record counts results into the job and returns the transaction that stores them.
func record(j *inventory.Job, batch []result) (tx persistence.Tx) {
	for _, r := range batch {
		if at, holdsPlace := slices.BinarySearch(j.Running, r.index); holdsPlace {
			j.Running = slices.Delete(j.Running, at, at+1)
		}
		if r.goesOn {
			j.Placeless.Add(r.index)
			continue
		}
		j.Placeless.Remove(r.index)

		key := itemKey(j.UUID, r.index)
		if r.unused != 0 { // J1: this withdraws the ticket, in case a copy of the request is still on its way
			tx.If = append(tx.If, persistence.Cond{Key: key, Rev: r.unused})
		}
		tx.Put = append(tx.Put, persistence.Put{Key: key, Value: &r.JobItem})
		j.AtTeardownLimit = j.AtTeardownLimit || r.atLimit
		switch r.State {
		case inventory.ItemSucceeded:
			j.Succeeded++
		case inventory.ItemFailed:
			j.Failed++
		case inventory.ItemUnconfirmed:
			j.Unconfirmed++
		default: // skipped nodes are the remainder
		}
	}
	return tx
}

// issueTickets starts as many nodes as the job's pace allows.
func issueTickets(j *inventory.Job, tx *persistence.Tx) {
	for range min(startable(*j), maxBatch) {
		tx.Put = append(tx.Put, persistence.Put{Key: itemKey(j.UUID, j.Started), Value: &inventory.JobItem{State: inventory.ItemRunning}})
		j.Running = append(j.Running, j.Started)
		j.Started++
	}
}

// startable is Job.Startable, but a dry run with the usual window checks one batch while another is committed. The job does not store
// that window, because a retry for real would inherit it. The checks of a provision request may ask other servers, and keep their pace.
func startable(j inventory.Job) int {
	if j.Spec.DryRun && j.Spec.Concurrency == pace.Usual && j.Spec.Verb != inventory.JobProvision {
		j.Spec.Concurrency = 2 * maxBatch
	}
	return j.Startable()
}

func (x *run) finish(ctx context.Context, tx persistence.Tx) error {
	j := x.job.Job
	switch {
	case j.State == inventory.JobCanceling:
		j.State = inventory.JobCanceled
	case j.Succeeded == j.Total:
		j.State = inventory.JobSucceeded
		if planned := j.Spec.DryRun && j.Spec.Verb == inventory.JobProvision; !planned { // its losses are worked out when they are read
			tx.Del = append(tx.Del, requestKey(j.UUID)) // no retry will need its secrets
		}
	case j.Spec.RestoresPower() && j.Failed+j.Unconfirmed == 0: // it has skipped machines on purpose
		j.State, j.Reason = inventory.JobSucceeded, prose.Count(j.Total-j.Succeeded, "machine")+" left off, as each one's result says"
	default:
		j.State = inventory.JobFailed
		hasSkipped := j.Succeeded+j.Failed+j.Unconfirmed < j.Total
		if j.AtTeardownLimit {
			j.Reason = `stopped by max_teardowns_per_hour: retry the job after an admin has run "ferrite teardown-limit lift"`
		} else if j.FirstFailed() && hasSkipped {
			j.Reason = "stopped because a machine that was to try the baseline first did not succeed"
		} else if hasSkipped && (j.TooManyFailures() || !j.Spec.RestoresPower()) {
			j.Reason = fmt.Sprintf("stopped because max_failures is %d and %d did not succeed", j.Spec.MaxFailures, j.Failed+j.Unconfirmed)
		}
	}
	j.FinishedAt = time.Now().UTC()
	j.UpdatedAt = j.FinishedAt
	tx.Events = x.endEvents(j)
	if err := x.save(ctx, tx); err != nil {
		return err
	}
	x.Logger.Info("bulk job finished", "job", j.UUID, "state", j.State, "total", j.Total, "succeeded", j.Succeeded, "failed", j.Failed, "request_id", j.RequestID)
	return nil
}

func (x *run) newWorker(index int) (_ *worker, err error) {
	if start := index - index%pageSize; x.page == nil || start != x.pageStart {
		if x.page, err = x.Jobs.page(x.job.UUID, index); err != nil {
			return nil, err
		}
		x.pageStart = start
	}
	return &worker{run: x, index: index, target: x.page[index-x.pageStart], key: itemKey(x.job.UUID, index)}, nil
}

// launch starts the worker of a node. ticket is the revision of a ticket just issued, or 0 for one that must be read from the log.
func (x *run) launch(ctx context.Context, index int, ticket node.Rev) error {
	w, err := x.newWorker(index)
	if err != nil {
		return err
	}
	w.ticket, w.delivery.Window = ticket, x.window
	w.turn = x.queue.Turn(w.target.Subnet, func() { x.tell(ctx, result{index: index, goesOn: true}) })
	x.spawn(ctx, func() { w.work(ctx) })
	return nil
}

// awaitPlaceless takes over the nodes that hold no place. Their requests were accepted, so they need no goroutines.
func (x *run) awaitPlaceless(ctx context.Context) error {
	var all []*worker
	for index := range x.job.Placeless.All() {
		w, err := x.newWorker(index)
		if err != nil {
			return err
		}
		w.turn = x.queue.Turn(w.target.Subnet, nil)
		w.turn.Accepted()
		all = append(all, w)
	}
	x.spawn(ctx, func() {
		for _, w := range all {
			w.await(ctx, x.observer.register(w.key.ID, w.target.UUID), w.deadline())
		}
	})
	return nil
}

// spawn runs a task beside the loop. Its panic ends the attempt.
func (x *run) spawn(ctx context.Context, task func()) {
	x.workers.Add(1)
	x.pool.Schedule(func() {
		defer x.workers.Done()
		if err := recovering(func() error { task(); return nil }); err != nil {
			x.tell(ctx, result{err: err})
		}
	})
}

// tell hands a result to the loop. One from after the end of the attempt may be due to that end, and is dropped.
func (x *run) tell(ctx context.Context, r result) {
	if ctx.Err() != nil {
		return
	}
	select {
	case x.results <- r:
	case <-ctx.Done():
	}
}

func (x *run) linger() time.Duration {
	if x.window != nil && len(x.job.Running) > pace.Booting {
		return wideLinger
	}
	return batchLinger
}

// collect waits briefly for some of the expected results. It may return none.
func collect(ctx context.Context, results <-chan result, expected int, linger time.Duration) (batch []result, err error) {
	timer := time.NewTimer(checkInterval)
	defer timer.Stop()
	for text := 0; len(batch) < min(maxBatch, expected) && text < maxBatchText; {
		select {
		case r := <-results:
			if r.err != nil {
				return nil, r.err
			}
			if batch, text = append(batch, r), text+len(r.Error); len(batch) == 1 {
				timer.Reset(linger)
			}
		case <-timer.C:
			return batch, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return batch, nil
}
