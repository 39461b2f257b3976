// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"ferrite/client"
	"ferrite/internal/errcode"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node/inventory/pace"
)

const (
	pollsPerSecond = 1000            // of one command, however many of its nodes are under way
	longestOutage  = 2 * time.Minute // that a wait outlasts; it covers the restart of a conductor
)

var (
	errOnHold      = errors.New(`it needs a person: it is on hold until "ferrite node provision unhold" or "abort"`)
	errMaintenance = errors.New(`it needs a person: its work stands still until "ferrite node maintenance off"`)
	errOvertaken   = errors.New("its operation has ended, and the node has been changed since")
)

// needsPerson says why a node's operation has no deadline; nil = it ends by itself.
func needsPerson(n *client.Node) error {
	switch {
	case !pace.NeedsPerson(n.ProvisionState, n.Maintenance):
		return nil
	case n.ProvisionState.Row().Hold:
		return errOnHold
	default:
		return errMaintenance
	}
}

// flights are the nodes that this process has under way.
type flights struct {
	byName sync.Map // *flight
	polls  *rate.Limiter
}

// flight is one of them. Only the goroutine of its node uses it.
type flight struct {
	turn *pace.Turn

	// These are set while the node is awaited.
	throttle   func()
	stop       context.CancelCauseFunc
	endsAtHold bool
	seenAt     time.Time
	stuck      error // why the last poll has found the wait futile
}

func (all *flights) add(name string, turn *pace.Turn) (remove func()) {
	all.byName.Store(name, &flight{turn: turn})
	return func() { all.byName.Delete(name) }
}

func (all *flights) find(name string) *flight {
	value, _ := all.byName.Load(name)
	f, _ := value.(*flight)
	return f
}

// saw takes a poll of a node. A cause must show twice in a row, so the client's own verdict on a poll comes first.
func (all *flights) saw(name string, n *client.Node) {
	f := all.find(name)
	if f == nil || f.stop == nil {
		return
	}
	f.turn.Saw(n.ProvisionState, n.Maintenance, n.CleanStep)

	var stuck error
	hasTarget := n.TargetProvisionState != "" || n.TargetPowerState != ""
	atRest := !hasTarget && n.Reservation == "" && !n.ProvisionState.Unstable()
	if atRest {
		stuck = errOvertaken
	} else {
		f.throttle()
		if f.endsAtHold && n.Reservation == "" { // an operation beside the held one ends by itself
			stuck = needsPerson(n)
		}
	}
	if stuck != nil && errors.Is(f.stuck, stuck) {
		f.stop(stuck)
	}
	f.stuck, f.seenAt = stuck, time.Now()
}

// Await returns the outcome of a node whose request was accepted. If the command waits, wait reads the node until it is in the state,
// with a client that calls Observe. The wait has no deadline, because the conductor has one for each operation.
func (m *Runner) Await(ctx context.Context, name, state string, wait func(context.Context) (*client.Node, error)) (string, error) {
	if !m.Wait {
		return m.Awaited(state), nil
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)

	f := m.flights.find(name)
	f.turn.Accepted()
	*f = flight{turn: f.turn, stop: stop, seenAt: time.Now()}
	f.throttle = func() { ctxtime.Sleep(ctx, m.flights.polls.Reserve().Delay()) }
	f.endsAtHold = m.endsAtHold()
	for {
		_, err := wait(ctx)
		if !mayOutlast(ctx, err, f.seenAt) {
			return state, err
		}
	}
}

// AwaitUnlocked waits for the end of an operation that leads to no state.
func AwaitUnlocked(ctx context.Context, api *client.Client, name string) error {
	for {
		n, err := api.GetNode(ctx, name)
		if err != nil || n.Reservation == "" {
			return errcode.Mark(errcode.Unconfirmed, err)
		}
		ctxtime.Sleep(ctx, outagePause)
	}
}

// endsAtHold reports whether the command stops waiting for a node that needs a person. A user who gives a timeout may be that person.
func (m *Runner) endsAtHold() bool { return m.job.request.Verb != "power" && !m.given("timeout") }

// mayOutlast reports, after a pause, whether a wait should go on that has failed for want of a conductor. seenAt is its last answer.
func mayOutlast(ctx context.Context, err error, seenAt time.Time) bool {
	isOutage := client.Status(err) == http.StatusServiceUnavailable || errors.As(err, new(*url.Error))
	return isOutage && time.Since(seenAt) < longestOutage && ctxtime.Sleep(ctx, time.Second)
}
