// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"time"

	"ferrite/client"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

const (
	outageLimit = 20 * time.Second // covers an election, a takeover and the old owner's last permit
	outagePause = 250 * time.Millisecond
)

// outcomeOf says what became of a request that has met an outage.
func outcomeOf(err error) node.Outcome {
	answer, ok := errors.AsType[*client.Error](err)
	switch {
	case !ok || answer.Status != http.StatusServiceUnavailable:
		return node.NotStated
	case answer.Unknown:
		return node.NotKnown
	case answer.Unchanged:
		return node.NotDone
	default:
		return node.NotStated
	}
}

// outage repeats the requests of one command while the cluster replaces a lost conductor.
type outage struct {
	lasting atomic.Bool // one request has reached the limit, so the others fail at once

	awaitsRoom bool // a refusal by a limit on concurrent work is repeated elsewhere, and for longer
}

// Retry repeats a request that was not carried out. After an unknown outcome it repeats only an idempotent request.
func (o *outage) Retry(ctx context.Context, idempotent bool, request func() error) error {
	var first time.Time
	var unknown error
	for {
		began := time.Now()
		err := request()
		switch status, outcome := client.Status(err), outcomeOf(err); {
		case err == nil, o.waitsForRoom(err):
			return err
		case outcome == node.NotDone:
		case outcome == node.NotKnown && idempotent:
			unknown = err
		case unknown != nil && status == http.StatusConflict: // the earlier try may hold the node's lock
		case unknown != nil && status == 0:
			return unknown
		default:
			return err
		}
		if unknown != nil { // a later "nothing was done" does not cover the earlier try
			err = unknown
		}
		if first.IsZero() || time.Since(began) > 2*outageLimit { // a long wait can meet a second outage
			first = time.Now()
		}
		if time.Since(first) > outageLimit || o.lasting.Load() {
			o.lasting.Store(true)
			return err
		}
		if !ctxtime.Sleep(ctx, outagePause) {
			return err
		}
	}
}

// createJob starts a job once, however often the request is sent: a second one with the same UUID gets 409.
func (o *outage) createJob(ctx context.Context, api *client.Client, q client.JobRequest) (job *client.Job, err error) {
	uninterrupted, tries := context.WithoutCancel(ctx), 0 // an interrupt must not leave a job that nobody cancels
	err = o.Retry(ctx, true, func() (err error) {
		job, err = api.CreateJob(uninterrupted, q)
		if tries++; tries > 1 && client.Status(err) == http.StatusConflict {
			if started, readErr := api.GetJob(uninterrupted, q.UUID); readErr == nil {
				job, err = started, nil
			}
		}
		return err
	})
	return job, err
}
