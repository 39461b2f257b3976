// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"context"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
)

// settle follows the operations that went on when a job was canceled, and gives their nodes their results. The job has ended before, so
// that nobody waits for them. No other conductor takes this over, because it could not tell the job's operation from a later one.
func (x *run) settle(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, x.Retention)
	defer cancel()
	open, err := x.Jobs.Results(x.job.Job, 0, x.job.Total, inventory.ItemUnconfirmed)
	if err != nil {
		return err
	}
	open = slices.DeleteFunc(open, func(r inventory.JobResult) bool { return !x.resumed.IsUnderWay(r.Index) }) // those timed out earlier

	ends := make(chan result, len(open))
	for _, item := range open {
		waiter := x.observer.register(itemKey(x.job.UUID, item.Index).ID, item.UUID)
		x.observer.await(waiter, awaited{outlastsJob: true, saw: func(*node.Node) {}, ended: func(n *node.Node, done bool) {
			r := judge(x.resumed, x.body, item.JobTarget, n, done)
			r.index, r.FinishedAt = item.Index, time.Now().UTC()
			ends <- r
		}})
	}
	for left := len(open); left > 0; {
		batch, err := collect(ctx, ends, left, batchLinger)
		if err != nil {
			return nil // the conductor stops, or the job expires
		}
		if err := x.correct(ctx, batch); err != nil {
			return err
		}
		left -= len(batch)
	}
	return nil
}

// correct stores results in place of unconfirmed ones. A retry may have changed the job meanwhile.
func (x *run) correct(ctx context.Context, batch []result) (err error) {
	for len(batch) > 0 {
		x.job, err = x.Jobs.load(x.resumed.UUID)
		if err != nil || x.job.State != inventory.JobCanceled {
			return err
		}
		x.job.Unconfirmed -= len(batch)
		if err := x.save(ctx, record(x.job.Job, batch)); !isConflict(err) {
			return err
		}
	}
	return nil
}
