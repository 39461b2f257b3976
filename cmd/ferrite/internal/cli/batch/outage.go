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
	"ferrite/client/retry"
	"ferrite/internal/errcode"
)

const (
	outageLimit = 20 * time.Second // covers an election, a takeover and the old owner's last permit
	outagePause = 250 * time.Millisecond
)

// outage repeats the requests of one command while the cluster replaces a lost conductor.
type outage struct {
	lasting atomic.Bool // one request has reached the limit, so the others fail at once

	awaitsRoom bool // a refusal by a limit on concurrent work is repeated elsewhere, and for longer
}

// Retry repeats a request that was not carried out. After an unknown outcome it repeats only an idempotent request.
func (o *outage) Retry(ctx context.Context, idempotent bool, request func() error) error {
	return retry.Loop{Pause: outagePause, Limit: outageLimit, Advice: o.advice, GaveUp: &o.lasting}.Do(ctx, idempotent, request)
}

// advice is narrower than client.RetryOf: a busy node or an unreachable API fails at once. A power-off that waited for the end of
// another operation would surprise its user.
func (o *outage) advice(err error, afterUnknown bool) string {
	answer, ok := errors.AsType[*client.Error](err)
	switch {
	case !ok, o.waitsForRoom(err):
		return errcode.No
	case answer.Status == http.StatusConflict && afterUnknown: // the earlier try may hold the node's lock
		return errcode.Later
	case answer.Status != http.StatusServiceUnavailable:
		return errcode.No
	case answer.Unknown:
		return errcode.IfIdempotent
	case answer.Unchanged:
		return errcode.Later
	default:
		return errcode.No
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
