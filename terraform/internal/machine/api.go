// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"ferrite/client"
	"ferrite/client/retry"
	"ferrite/internal/errcode"
	"ferrite/internal/sched/ctxtime"
)

const (
	pause    = time.Second
	patience = time.Minute // with failures in a row; it outlasts a takeover
	version  = "1.104"     // the first with instance_name
)

var errStale = errcode.Mark(errcode.Unavailable, errors.New(`the conductor has no quorum: run "ferrite doctor"`))

// API is a cluster.
type API struct {
	Client  *client.Client
	Journal *Journal

	requestID    string // of all checks and rebuilds, so that a plan or an apply has each image read once
	staleAnswers atomic.Int64
}

// NewAPI returns the cluster at one or more URLs. It sends nothing.
func NewAPI(urls []string, journal *Journal, options ...client.Option) *API {
	a := &API{Journal: journal, requestID: "req-" + uuid.NewString()}
	countStale := client.WithStale(func(time.Duration) { a.staleAnswers.Add(1) })
	options = append(options, countStale, client.WithVersion(version), client.WithExtensions(), client.WithFallback(urls[1:]...))
	a.Client = client.New(urls[0], options...)
	return a
}

// Retry repeats an idempotent call while that can help. It believes no answer from a conductor without a quorum,
// which may not know of a new instance.
func (a *API) Retry(ctx context.Context, call func() error) error {
	return retry.Loop{Pause: pause, Limit: patience}.Do(ctx, true, func() error {
		stale := a.staleAnswers.Load()
		err := call()
		if a.staleAnswers.Load() != stale {
			return errStale
		}
		return err
	})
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

// isRefusal reports whether a conductor has answered that a request cannot succeed.
func isRefusal(err error) bool { return client.Status(err) != 0 && client.RetryOf(err) == errcode.No }

// Delete repeats a deletion until its record is gone.
func (a *API) Delete(ctx context.Context, deletion func(context.Context, string) error, ident string) error {
	if err := a.Retry(ctx, func() error { return deletion(ctx, ident) }); !IsGone(err) {
		return err
	}
	return nil
}

// ask is Retry for a call with an answer.
func ask[T any](ctx context.Context, a *API, call func() (T, error)) (answer T, err error) {
	err = a.Retry(ctx, func() error {
		answer, err = call()
		return err
	})
	return answer, err
}

// Allocation reads an allocation by its name or UUID.
func (a *API) Allocation(ctx context.Context, ident string) (*client.Allocation, error) {
	return ask(ctx, a, func() (*client.Allocation, error) { return a.Client.GetAllocation(ctx, ident) })
}

// Hardware reads what is known of an instance's machine.
func (a *API) Hardware(ctx context.Context, i *Instance) (client.Hardware, error) {
	return ask(ctx, a, func() (client.Hardware, error) { return a.Client.Hardware(ctx, i.Node.UUID) })
}

// Ports reads the network cards of an instance's machine.
func (a *API) Ports(ctx context.Context, i *Instance) ([]*client.Port, error) {
	return ask(ctx, a, func() ([]*client.Port, error) { return a.Client.Ports(ctx, i.Node.UUID) })
}

func (a *API) node(ctx context.Context, uuid string) (*client.Node, error) {
	return ask(ctx, a, func() (*client.Node, error) { return a.Client.GetNode(ctx, uuid) })
}

// someNodes returns the UUIDs of the first nodes that match a selector.
func (a *API) someNodes(ctx context.Context, selector string, limit int) (uuids []string, err error) {
	query := client.Query{Fields: []string{"uuid"}, PageSize: limit, Filter: map[string]string{"selector": selector}}
	err = a.Retry(ctx, func() error {
		uuids = nil
		for n, err := range a.Client.Nodes(ctx, query) {
			if err != nil {
				return err
			}
			uuids = append(uuids, n.UUID)
			if len(uuids) == limit {
				break
			}
		}
		return nil
	})
	return uuids, err
}

func (a *API) patchAllocation(ctx context.Context, uuid, path string, value any) error {
	patch := []map[string]any{{"op": "add", "path": path, "value": value}}
	return a.Retry(ctx, func() error { return a.Client.Do(ctx, http.MethodPatch, "/v1/allocations/"+uuid, patch, nil) })
}
