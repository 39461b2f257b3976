// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"ferrite/internal/errcode"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/pace"
	"ferrite/persistence"
)

const (
	unavailableFor = 2 * time.Minute // how long a request is repeated while its refusal is transient
	maxErrorText   = 1000            // characters
)

// worker takes one node of a job from its ticket to its result.
type worker struct {
	run    *run
	index  int
	turn   *pace.Turn
	target inventory.JobTarget
	key    persistence.Key // of its item
	ticket node.Rev        // 0 = the item must be read, because the ticket may have been used

	delivery pace.Delivery
}

func ended(state inventory.ItemState, status int, text string) result {
	return result{JobItem: inventory.JobItem{State: state, Status: status, Error: fmt.Sprintf("%.*s", maxErrorText, text)}}
}

// untouched is a result which claims that the request had no effect.
func (w *worker) untouched(state inventory.ItemState, status int, text string) result {
	r := ended(state, status, text)
	r.unused = w.ticket
	return r
}

func (w *worker) refused(status int, refusal *node.Error) result {
	r := w.untouched(inventory.ItemFailed, status, refusal.Text)
	r.Code = refusal.Code
	return r
}

// work sends the node's request, and has its result reported.
func (w *worker) work(ctx context.Context) {
	job, observer := w.run.resumed, w.run.observer
	if w.target.UUID == "" {
		w.report(ctx, ended(inventory.ItemFailed, http.StatusNotFound, "Node "+w.target.Name+" could not be found."))
		return
	}
	if job.State != inventory.JobCanceling && !w.turn.Begin(ctx) {
		return
	}

	waiter, deadline := observer.register(w.key.ID, w.target.UUID), w.deadline()
	r := w.send(ctx, deadline)
	if r.State == inventory.ItemAccepted {
		w.turn.Accepted()
		r = w.afterAcceptance(ctx)
	}
	if r.State == inventory.ItemAccepted {
		w.await(ctx, waiter, deadline)
		return
	}
	observer.forget(waiter)
	w.report(ctx, r)
}

// deadline returns the end of a node's time that begins now; zero = it has none.
func (w *worker) deadline() time.Time {
	if timeout := w.run.resumed.Spec.Timeout; timeout > 0 {
		return time.Now().Add(timeout)
	}
	return time.Time{}
}

// afterAcceptance returns the result of an accepted request, which has the state ItemAccepted if its operation must be awaited.
func (w *worker) afterAcceptance(ctx context.Context) result {
	spec := w.run.resumed.Spec
	hasOperation := spec.Verb == inventory.JobPower || spec.Verb == inventory.JobProvision
	if !spec.Wait || spec.DryRun || !hasOperation {
		return ended(inventory.ItemSucceeded, 0, "")
	}
	if err := w.run.catchUp(ctx); err != nil { // another conductor may have committed the request
		return result{err: err}
	}
	return ended(inventory.ItemAccepted, 0, "")
}

// await leaves the node to the observer.
func (w *worker) await(ctx context.Context, waiter *waiter, deadline time.Time) {
	w.run.observer.await(waiter, awaited{
		deadline: deadline,
		saw: func(n *node.Node) {
			w.delivery.Saw(n)
			w.turn.Saw(n.ProvisionState, n.Maintenance, n.CleanStep)
		},
		ended: func(n *node.Node, done bool) { w.report(ctx, judge(w.run.resumed, w.run.body, w.target, n, done)) },
	})
}

func (w *worker) report(ctx context.Context, r result) {
	w.delivery.End()
	w.turn.End()
	r.index, r.FinishedAt = w.index, time.Now().UTC()
	w.run.tell(ctx, r)
}

// send gets the request accepted, unless the log says that it already is.
func (w *worker) send(ctx context.Context, deadline time.Time) result {
	limited := ctx
	if !deadline.IsZero() {
		var cancel context.CancelFunc
		limited, cancel = context.WithDeadline(ctx, deadline)
		defer cancel()
	}
	job, giveUp := w.run.resumed, time.Now().Add(unavailableFor)
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, 2*time.Second) {
		if w.ticket == 0 {
			if r, used := w.readTicket(ctx); used {
				return r
			}
		}
		stoppedMeanwhile := job.Spec.DefaultPace && w.run.stopped.Load() // the node may have waited for its subnet
		if job.State == inventory.JobCanceling || stoppedMeanwhile {
			return w.untouched(inventory.ItemSkipped, 0, "")
		}
		status, refusal := w.run.Sender.SendJobRequest(limited, job, w.run.body, w.target, node.Ticket{ID: w.key.ID, Rev: w.ticket})
		if refusal != nil && refusal.Code == errcode.ImagePending { // a reading that makes no progress fails by itself
			giveUp = time.Now().Add(unavailableFor)
		}
		switch {
		case status < http.StatusMultipleChoices:
			return ended(inventory.ItemAccepted, 0, "")
		case status == http.StatusNotModified:
			r := w.untouched(inventory.ItemSucceeded, 0, "")
			r.Unchanged = true
			return r
		case refusal.Limit == node.TeardownLimit:
			r := w.refused(status, refusal)
			r.atLimit = !job.Spec.DryRun
			return r
		case refusal.Limit == node.ConcurrencyLimit:
			hasRoom := w.turn.AwaitRoom(limited)
			if w.run.stopped.Load() {
				return w.untouched(inventory.ItemSkipped, 0, "")
			}
			if !hasRoom {
				return w.refused(status, refusal)
			}
			giveUp = time.Now().Add(unavailableFor)
		case !transient(job.Spec, status, refusal) || time.Now().After(giveUp) || !ctxtime.Sleep(limited, pause):
			return w.refused(status, refusal)
		}
		w.ticket = 0
	}
}

// transient reports whether a refused request should be repeated. Only a patch waits for a busy node: a power or provision
// request would undo the operation that it waited for. Other conflicts, such as a taken name, are final.
func transient(spec inventory.JobSpec, status int, refusal *node.Error) bool {
	if status == http.StatusConflict && spec.Verb == inventory.JobPatch && !spec.DryRun {
		return refusal.Busy()
	}
	awaitsParent := spec.RestoresPower() && refusal.Code == errcode.KeptOff && !spec.DryRun
	return status == http.StatusServiceUnavailable || awaitsParent
}

// readTicket loads the ticket, or returns what became of the request if the ticket has been used.
func (w *worker) readTicket(ctx context.Context) (r result, used bool) {
	if err := w.run.catchUp(ctx); err != nil {
		return result{err: err}, true
	}
	record, _ := w.run.Jobs.store.Get(w.key)
	switch item, ok := record.Value.(*inventory.JobItem); {
	case !ok:
		return result{err: fmt.Errorf("item %s cannot be read", w.key.ID)}, true
	case item.State == inventory.ItemRunning:
		w.ticket = record.Rev
		return result{}, false
	case item.State == inventory.ItemSent:
		return ended(inventory.ItemUnconfirmed, 0, "an earlier release sent the request without a ticket, and the job was interrupted: the request may have been carried out"), true
	default:
		return result{JobItem: *item}, true
	}
}
