// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/errcode"
)

// upToDate is the outcome of a node that needed no request.
const upToDate = "already up to date"

// heldUp is the reason of the nodes that were left because all places were taken by nodes that need a person.
const heldUp = "not asked: the nodes before it need a person"

// waitJob waits for the end of a job. It cancels the job if ctx ends, if a hook fails, or if all its running nodes need a person,
// and returns those.
func (m *Runner) waitJob(ctx context.Context, id string, meter *Meter) (job *client.Job, held map[string]error, err error) {
	api := m.job.api
	m.followed.Store(&id)
	defer func() {
		if err == nil && m.RunsHooks() && job.Counts.Failed+job.Counts.Skipped > 0 {
			m.job.wayOn = fmt.Sprintf(`run "ferrite job retry %s" with the same --before and --after`, id)
		}
	}()
	waiting, stop := context.WithCancel(ctx)
	defer stop()
	var steps round
	seenAt := time.Now()
	progress := func(job *client.Job) {
		meter.ShowJob(job)
		if m.RunsHooks() && !job.DryRun && waiting.Err() == nil {
			if m.job.failure = m.tendJob(waiting, job, meter); m.job.failure != nil {
				stop()
			}
		}
		seenAt = time.Now()
		hasSteps := m.Wait && m.Steps != nil && !m.job.dryRun
		if hasSteps && m.readSome(waiting, job, &steps) && m.endsAtHold() {
			held = steps.held
			stop()
		}
	}
	job, err = api.WaitJob(waiting, id, progress)
	for mayOutlast(waiting, err, seenAt) {
		job, err = api.WaitJob(waiting, id, progress)
	}
	if waiting.Err() == nil {
		return job, nil, err
	}

	ctx = context.WithoutCancel(ctx)
	if _, err := api.CancelJob(ctx, id); err != nil {
		return nil, nil, err
	}
	job, err = api.WaitJob(ctx, id, nil)
	return job, held, err
}

// followJob waits for a job and records its results under the names that the user gave.
func (m *Runner) followJob(ctx context.Context, id string, names []string, results *outcomes, meter *Meter) error {
	job, held, err := m.waitJob(ctx, id, meter)
	interrupted := ctx.Err() != nil
	if err != nil {
		return err
	}
	byName := make(map[string]*client.JobNode, 2*len(names))
	for n, err := range m.job.api.JobNodes(context.WithoutCancel(ctx), id) {
		if err != nil {
			return err
		}
		byName[n.Name], byName[n.UUID] = n, n
	}
	for _, name := range names {
		switch n := byName[name]; {
		case n == nil:
			results.skip("renamed or no longer selected when the job was created", name)
		case n.Code == errcode.LeftOff && m.job.operation.Ended != nil:
			end, err := m.job.operation.Ended(name, false, jobNodeError(n))
			results.add(name, end, err)
		case n.State == "skipped" && interrupted:
			results.skip(neverAsked, name)
		case n.State == "skipped" && m.job.failure != nil:
			results.skip(byHook, name)
		case n.State == "skipped" && held != nil:
			results.skip(heldUp, name)
		case n.State == "skipped":
			results.skip("not asked: the job was "+ui.Plain(job.Reason), name)
		case n.State == "unconfirmed" && interrupted:
			results.add(name, "", errcode.Mark(errcode.Unconfirmed, context.Canceled))
		case n.State == "unconfirmed" && held[cmp.Or(n.Name, n.UUID)] != nil:
			results.add(name, "", errcode.Mark(errcode.Unconfirmed, held[cmp.Or(n.Name, n.UUID)]))
		case m.job.operation.Ended != nil:
			end, err := m.job.operation.Ended(name, n.Unchanged, jobNodeError(n))
			results.add(name, end, err)
		case n.Unchanged:
			results.add(name, upToDate, nil)
		case m.Wait && m.Ends[name] != "":
			results.add(name, string(m.Ends[name]), jobNodeError(n))
		default:
			results.add(name, m.job.end, jobNodeError(n))
		}
	}
	return nil
}

// These bound the reading of nodes after one poll of a job, which may have all its nodes under way.
const (
	readsPerPoll = 256
	readingTime  = time.Second
)

// round goes through the running nodes of a job again and again, for the display of their steps.
type round struct {
	running map[string]bool // at its beginning
	unread  []string
	held    map[string]error // those that need a person, with the reason
	wasHeld int              // how many the round before had, if all of its nodes were held
}

// readSome continues the round, and reports whether the job cannot go on without a person. An error only leaves the display behind.
func (m *Runner) readSome(ctx context.Context, job *client.Job, r *round) (stuck bool) {
	if len(r.unread) == 0 {
		m.beginRound(ctx, job.UUID, r)
	}
	began := time.Now()
	for range min(len(r.unread), readsPerPoll) {
		if time.Since(began) > readingTime {
			break
		}
		name := r.unread[0]
		r.unread = r.unread[1:]
		n, err := m.job.api.GetNode(ctx, name)
		if err != nil {
			continue
		}
		m.Steps.Observe(name, n)
		m.holdups.sawHoldup(name, n)
		if why := needsPerson(n); why != nil {
			r.held[name] = why
		}
	}
	return len(r.held) > 0 && len(r.held) == r.wasHeld && len(r.held) == job.Counts.Running
}

func (m *Runner) beginRound(ctx context.Context, id string, r *round) {
	next := round{running: map[string]bool{}, held: map[string]error{}}
	if len(r.held) == len(r.running) {
		next.wasHeld = len(r.held)
	}
	for item, err := range m.job.api.JobNodes(ctx, id, "running") {
		if err != nil {
			break
		}
		name := cmp.Or(item.Name, item.UUID)
		next.running[name] = true
		mayBeOver := m.job.request.Target == "manage" && !r.running[name] // many verifications end before their node could be read
		if !mayBeOver {
			next.unread = append(next.unread, name)
		}
	}
	for name := range r.running {
		if !next.running[name] {
			m.Steps.over(name)
		}
	}
	*r = next
}

// jobNodeError is the error that the single request would have returned; nil = none.
func jobNodeError(n *client.JobNode) error {
	switch {
	case n.Status != 0:
		return &client.Error{Status: n.Status, Text: n.Error, ErrorCode: n.Code, Retry: n.Retry}
	case n.Error != "":
		return errcode.Mark(n.Code, errors.New(n.Error))
	default:
		return nil
	}
}
