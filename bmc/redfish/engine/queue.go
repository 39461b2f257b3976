// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"net/http"
	"time"

	"ferrite/bmc/internal/controller"
	"ferrite/bmc/redfish/resource"
)

// roundTrip sends a request when the BMC has a place for it. The permit is checked after that wait.
func (c *Client) roundTrip(ctx context.Context, prio priority, x *exchange) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	queue := &c.host.queue
	rejections := c.rejections.Load()
	place, err := queue.Enter(ctx, x.queued)
	if err != nil {
		return err
	}
	outcome := controller.Unsent
	defer func() { queue.Leave(place, outcome) }()

	rejectedMeanwhile := x.queued.Password && c.rejections.Load() != rejections
	if rejectedMeanwhile && queue.Shared(x.queued.System) {
		return resource.NewError(x.Method, c.url(x.Target), http.StatusUnauthorized, nil, c.place.Password)
	}

	err = c.converse(ctx, prio, x)
	outcome = x.outcome(err)
	if _, unanswered := errors.AsType[*ConnectionError](err); unanswered || err == nil {
		queue.SetSilent(unanswered)
	}
	if x.queued.Password && err == nil && x.in.Status == http.StatusUnauthorized {
		c.rejections.Add(1)
	}
	return err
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
