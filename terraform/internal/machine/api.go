// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"ferrite/client"
	"ferrite/internal/ctxtime"
	"ferrite/internal/errcode"
)

const (
	pause    = time.Second
	patience = time.Minute // with failures in a row; it outlasts a takeover
)

var errStale = errcode.Mark(errcode.Unavailable, errors.New(`the conductor has no quorum: run "ferrite doctor"`))

// API is a cluster.
type API struct {
	Client  *client.Client
	Journal *Journal

	staleAnswers atomic.Int64
}

// NewAPI returns the cluster at one or more URLs. It sends nothing.
func NewAPI(urls []string, journal *Journal, options ...client.Option) *API {
	a := &API{Journal: journal}
	countStale := client.WithStale(func(time.Duration) { a.staleAnswers.Add(1) })
	options = append(options, countStale, client.WithExtensions(), client.WithFallback(urls[1:]...))
	a.Client = client.New(urls[0], options...)
	return a
}

// Retry repeats an idempotent call while that can help. It believes no answer from a conductor without a quorum,
// which may not know of a new instance.
func (a *API) Retry(ctx context.Context, call func() error) error {
	began := time.Now()
	for {
		stale := a.staleAnswers.Load()
		err := call()
		if a.staleAnswers.Load() != stale {
			err = errStale
		}

		retry := client.RetryOf(err)
		canHelp := retry == errcode.Later || retry == errcode.IfIdempotent
		if !canHelp || time.Since(began) > patience || !ctxtime.Sleep(ctx, pause) {
			return err
		}
	}
}

// poll repeats a step until it is done or fails. A step whose If-Match no longer holds is repeated too.
func poll(ctx context.Context, step func() (done bool, err error)) error {
	for {
		done, err := step()
		ended := done || err != nil
		if ended && client.CodeOf(err) != errcode.PreconditionFailed {
			return err
		}
		if !ctxtime.Sleep(ctx, pause) {
			return errcode.Mark(errcode.Unconfirmed,
				errors.New("the wait was interrupted or has timed out, and the work goes on: run apply or destroy"))
		}
	}
}

// IsGone reports whether an error says that a record does not exist.
func IsGone(err error) bool { return client.CodeOf(err) == errcode.NotFound }

// Delete repeats a deletion until its record is gone.
func (a *API) Delete(ctx context.Context, deletion func(context.Context, string) error, ident string) error {
	if err := a.Retry(ctx, func() error { return deletion(ctx, ident) }); !IsGone(err) {
		return err
	}
	return nil
}

// Allocation reads an allocation by its name or UUID.
func (a *API) Allocation(ctx context.Context, ident string) (x *client.Allocation, err error) {
	err = a.Retry(ctx, func() error {
		x, err = a.Client.GetAllocation(ctx, ident)
		return err
	})
	return x, err
}

func (a *API) node(ctx context.Context, uuid string) (n *client.Node, err error) {
	err = a.Retry(ctx, func() error {
		n, err = a.Client.GetNode(ctx, uuid)
		return err
	})
	return n, err
}
