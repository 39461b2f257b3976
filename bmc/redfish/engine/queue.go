// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"ferrite/bmc/internal/controller"
	"ferrite/bmc/redfish/resource"
)

// ErrOccupied marks a refusal that will probably end when the BMC has finished a request that was given up.
var ErrOccupied = errors.New("the BMC may still be working on an earlier request")

// roundTrip sends a request when the BMC has a place for it. It sends it again if a command has interrupted it, or if the BMC has refused
// it beside another.
func (c *Client) roundTrip(ctx context.Context, prio priority, x *exchange) error {
	for ctx.Err() == nil {
		if again, err := c.takeTurn(ctx, prio, x); !again {
			return err
		}
	}
	return context.Cause(ctx)
}

// takeTurn is one try of roundTrip. The permit is checked after the wait for a place.
func (c *Client) takeTurn(ctx context.Context, prio priority, x *exchange) (again bool, _ error) {
	queue := &c.host.queue
	rejections := c.rejections.Load()
	x.interrupter.reset()
	x.queued.Path = x.Target
	place, err := queue.Enter(ctx, x.queued)
	if err != nil {
		return false, err
	}
	outcome := controller.Unsent
	defer func() { queue.Leave(place, outcome) }()

	rejectedMeanwhile := x.queued.Password && c.rejections.Load() != rejections
	if rejectedMeanwhile && queue.Shared(x.queued.System) {
		return false, resource.NewError(x.Method, c.url(x.Target), http.StatusUnauthorized, nil, c.place.Password)
	}
	if x.expands() && c.host.expandHangs() {
		return false, ErrExpandHangs
	}

	err = c.converse(ctx, prio, x)
	if errors.Is(err, errInterrupted) {
		return true, nil
	}
	outcome = x.outcome(err)
	c.noteEnd(ctx, x, err)
	return c.explain(place, x, err)
}

// noteEnd learns from the end of a request, before the next one gets its place.
func (c *Client) noteEnd(ctx context.Context, x *exchange, err error) {
	broken, unanswered := errors.AsType[*ConnectionError](err)
	if unanswered || err == nil {
		c.host.queue.SetSilent(unanswered)
	}
	if unanswered && broken.connected {
		c.host.queue.Abandon(errors.Is(ctx.Err(), context.Canceled))
	}
	if x.queued.Password && err == nil && x.in.Status == http.StatusUnauthorized {
		c.rejections.Add(1)
	}
	if x.expands() && (errors.Is(err, errTimeout) || err == nil && x.in.Status == http.StatusGatewayTimeout) {
		c.host.expandHung.Store(new(time.Now()))
	}
}

// explain handles an answer that another request may have caused. The BMC has not acted on it (S12), and a login is never repeated here.
func (c *Client) explain(place controller.Place, x *exchange, err error) (again bool, _ error) {
	status := resource.Status(err) // of the reading that compares the machine
	if err == nil {
		status = x.in.Status
	}
	busy := status == http.StatusServiceUnavailable || status == http.StatusTooManyRequests
	unread := x.Method == http.MethodGet && (status == http.StatusBadRequest || status == http.StatusConflict)
	if x.logsIn || !busy && !unread && status != http.StatusForbidden {
		return false, err
	}

	switch cause := c.host.queue.Explain(place); {
	case busy, cause == controller.Itself: // callers repeat the former, after the pause that it asks for
		return false, err
	case cause == controller.Overlap:
		return true, nil
	case err == nil:
		err = c.failure(x)
	}
	if unauthorized(err) {
		return false, err
	}
	return false, fmt.Errorf("%s; %w", err.Error(), ErrOccupied) // not wrapped: callers take a 403 for something that the account may not see
}

func (x *exchange) outcome(err error) controller.Outcome {
	switch {
	case err != nil && !Describe(err).Later:
		return controller.Unsent
	case err != nil, x.in.Status >= http.StatusInternalServerError:
		return controller.Failed
	case x.in.Status >= http.StatusMultipleChoices:
		return controller.Refused
	default:
		return controller.Answered
	}
}

// awaitLogin takes host.login. The wait for a neighbour's login is time in our own queue.
func (c *Client) awaitLogin(ctx context.Context, by Caller) error {
	if c.host.queue.Shared(by.System) {
		defer c.host.queue.Pause(ctx)()
	}
	return c.host.login.acquire(ctx)
}

// SlowControllers counts the BMCs that cannot answer for all their systems in each interval, and logs the new ones.
func (e *Engine) SlowControllers(interval func() time.Duration) int {
	slow := map[*host]bool{}
	for _, c := range e.all() {
		round, _ := c.host.queue.Load()
		needed := round * 3 / 2 // readings come unevenly, and health checks take places too
		isSlow := round > 0 && interval() > 0 && needed > interval()
		if isSlow {
			slow[c.host] = true
		}
		if was := c.host.slow.Swap(isSlow); isSlow && !was {
			e.cfg.Logger.Warn("a controller is too slow for sync_power_state_interval",
				"bmc", c.place.String(), "needs", needed.Round(time.Second).String())
		}
	}
	return len(slow)
}
