// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptrace"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/google/uuid"

	"ferrite/internal/errcode"
	"ferrite/internal/netutil/failover"
	"ferrite/internal/sched/ctxtime"
)

const (
	// headerKey is in lower case, because net/http would otherwise repeat the request by itself, and hide the first try.
	headerKey         = "idempotency-key"
	headerIdempotency = "Ferrite-Idempotency"
	headerRepeat      = "Ferrite-Repeat"

	supportAge  = time.Minute // an upgrade or a restore changes whether keys are honored
	supportWait = 10 * time.Second

	repeatFor  = 20 * time.Second // covers an election and a takeover
	firstPause = 20 * time.Millisecond
	readTries  = 6
)

// keySupport is what the service has said about idempotency keys.
type keySupport struct {
	honored bool
	at      time.Time
}

// IdempotencyKey returns a client that shares c's connections, and sends this key in place of a random one. Use it for
// one power request, provision request, deployment, job or allocation. If HonorsKeys is true, the same call can then
// be repeated for 24 hours without a second effect, also by another process. A different call gets status 422.
func (c *Client) IdempotencyKey(key string) *Client {
	keyed := *c
	keyed.ownKey = key
	return &keyed
}

// HonorsKeys reports whether the whole cluster is known to honor idempotency keys. The answer is kept for a minute.
func (c *Client) HonorsKeys(ctx context.Context) bool {
	known := c.support.Load()
	if known != nil && time.Since(known.at) < supportAge {
		return known.honored
	}

	ctx, cancel := context.WithTimeout(ctx, supportWait)
	defer cancel()
	asking := *c
	asking.extended, asking.tries = true, 1

	var header http.Header
	err := asking.call(ctx, http.MethodGet, "/v1", nil, &header)
	if said := header.Get(headerIdempotency); err == nil && said != "unknown" {
		known = &keySupport{honored: said == "honored", at: time.Now()}
		c.support.Store(known)
	}
	return known != nil && known.honored
}

// keyed returns the client for one call to a route that takes a key.
func (c *Client) keyed(ctx context.Context) *Client {
	call := *c
	call.key, call.repeats = c.ownKey, c.HonorsKeys(ctx)
	if call.repeats && call.key == "" {
		call.key = uuid.NewString()
	}
	return &call
}

// addKey adds the key of a call to one of its requests. It numbers only the repeats of a random key, because a caller's
// own may come again in a later call.
func (c *Client) addKey(header http.Header) {
	header[headerKey] = []string{strconv.QuoteToASCII(c.key)}
	if c.sent > 0 && c.ownKey == "" {
		header.Set(headerRepeat, strconv.Itoa(c.sent))
	}
	c.sent++
}

// send sends a request, and repeats it after a lost answer if that is safe. All tries share the time limit of one.
func (c *Client) send(ctx context.Context, method, path string, body []byte, out any) error {
	deadline := time.Now().Add(cmp.Or(c.httpFor(len(body)).Timeout, requestTimeout))
	try := func(ctx context.Context) error { return c.once(ctx, method, path, body, out) }

	switch {
	case c.repeats:
		return repeatChange(ctx, deadline, try)
	case method == http.MethodGet, path == planPath:
		return repeatRead(ctx, deadline, try)
	default:
		return try(ctx)
	}
}

// repeatRead bridges single losses. Its callers decide how long to wait for a service that is down.
func repeatRead(ctx context.Context, deadline time.Time, try func(context.Context) error) error {
	err := try(ctx)
	if !brokeOff(err) {
		return err
	}

	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	for i := 0; i < readTries-1 && brokeOff(err) && ctxtime.Sleep(ctx, firstPause<<i); i++ {
		err = try(ctx)
	}
	return err
}

// repeatChange repeats a request with an honored key until it learns the outcome. Otherwise it returns the first error,
// because a later "nothing was done" does not cover the first try.
func repeatChange(ctx context.Context, deadline time.Time, try func(context.Context) error) error {
	var connected atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }}
	first := try(httptrace.WithClientTrace(ctx, trace))

	unanswered := first != nil && Status(first) == 0 && connected.Load()
	if !unanswered && !leavesOutcomeOpen(first) {
		return first
	}

	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	end := time.Now().Add(repeatFor)
	for pause := firstPause; time.Now().Before(end) && ctxtime.Sleep(ctx, pause); pause = min(2*pause, time.Second) {
		if err := try(ctx); !leavesOutcomeOpen(err) && !isOutage(err) {
			return err
		}
	}
	return first
}

// brokeOff reports whether the connection or a proxy has lost an answer.
func brokeOff(err error) bool {
	if answer, ok := errors.AsType[*Error](err); ok {
		return answer.Status == http.StatusBadGateway || answer.Status == http.StatusGatewayTimeout
	}
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET) ||
		errors.Is(err, failover.ErrSilent)
}

func leavesOutcomeOpen(err error) bool {
	answer, ok := errors.AsType[*Error](err)
	return brokeOff(err) || ok && (answer.Unknown || answer.ErrorCode == errcode.KeyInProgress)
}

// isOutage reports whether a request may have failed before its key was looked up.
func isOutage(err error) bool {
	status := Status(err)
	return err != nil && (status == 0 || status == http.StatusServiceUnavailable || status == http.StatusTooManyRequests)
}
