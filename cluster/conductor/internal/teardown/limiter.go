// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package teardown

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"strconv"
	"sync/atomic"
	"time"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/gate"
	"ferrite/node/protection"
	"ferrite/persistence"
	"ferrite/persistence/fact"
)

const (
	maxChecks   = 3               // of a node that keeps changing
	uncountTime = 2 * time.Second // for taking back the count of a refused request
)

// Commands brings a request to its node.
type Commands interface {
	Do(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error)
}

// Limiter applies one conductor's max_teardowns_per_hour to the cluster's count (T1).
type Limiter struct {
	setting int                   // 0 = off, or config.Auto
	census  atomic.Pointer[[]int] // for config.Auto: the machines in use at each round of Run in the last hour, the oldest first
	store   persistence.Store
	log     *slog.Logger
	record  *fact.One[Record]
	turn    chan struct{} // held during a commit, so that only other conductors cause conflicts
	plan    Planner
}

// Planner returns what a provision request would do to a node.
type Planner func(*node.Node, node.SetProvision) flowplan.Plan

// NewLimiter returns a Limiter that keeps its count in a store.
func NewLimiter(store persistence.Store, setting int, plan Planner, log *slog.Logger) *Limiter {
	record := &fact.One[Record]{Store: store, Key: fact.Teardowns.Key()}
	return &Limiter{setting: setting, plan: plan, store: store, log: log, record: record, turn: make(chan struct{}, 1)}
}

// Guard returns next behind the limit. The replica must be fresh when a request arrives (R2).
func (l *Limiter) Guard(next Commands) Commands {
	if l.setting == 0 {
		return next
	}
	return guard{l, next}
}

type guard struct {
	*Limiter
	next Commands
}

// Do implements Commands.
func (g guard) Do(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error) {
	if meta.TeardownChecked || !g.concerns(uuid, m) || g.exempts(uuid, meta, m) {
		return g.next.Do(ctx, uuid, meta, m)
	}
	meta.TeardownChecked = true
	for range maxChecks {
		n, found := g.store.Node(uuid)
		switch {
		case !found:
			return nil, &node.Error{Op: m.MsgName(), Node: uuid, Kind: node.NotFound, Text: "Node " + uuid + " could not be found."}
		case g.harm(n, m) == gate.TearsDown:
			return g.tearDown(ctx, uuid, meta, m)
		case meta.DryRun || meta.If.UUID == uuid: // the caller's version of the node is no newer than n
			return g.next.Do(ctx, uuid, meta, m)
		}
		// The request may wait for a deployment that puts the machine into use, so it holds only for this version.
		pinned := meta
		pinned.If = node.Precondition{Kind: uint8(persistence.KindNode), UUID: uuid, Version: n.Outer}
		value, err := g.next.Do(ctx, uuid, pinned, m)
		if e, ok := errors.AsType[*node.Error](err); !ok || e.Kind != node.PreconditionFailed {
			return value, err
		}
		if _, err := g.store.ReadIndex(ctx); err != nil {
			return nil, uncounted(uuid, m, err)
		}
	}
	return nil, uncounted(uuid, m, errors.New("the node kept changing"))
}

// concerns reports whether a request may destroy what a machine in use holds. That depends on the steps of a service, and on the node
// for a deployment, which may follow a failed rebuild.
func (l *Limiter) concerns(uuid string, m node.Msg) bool {
	request, _ := m.(node.SetProvision)
	if node.DeclaredActs(m).Harm() == gate.TearsDown || len(request.ServiceSteps) > 0 {
		return true
	}
	if !request.Deploys() {
		return false
	}
	n, found := l.store.Node(uuid)
	return found && n.InUse()
}

// harm judges a request by its plan, if its verb does not decide.
func (l *Limiter) harm(n *node.Node, m node.Msg) gate.Harm {
	request, _ := m.(node.SetProvision)
	if len(request.ServiceSteps) == 0 || !n.InUse() {
		return protection.HarmOf(n, m, nil)
	}
	plan := l.plan(n, request)
	return protection.HarmOf(n, m, &plan)
}

// tearDown counts a machine in use, and passes its request on.
func (g guard) tearDown(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error) {
	r := g.Read()
	jobDryRun := meta.DryRun && meta.Ticket.ID != "" // any other precedes a real request, which must get the chance to trip the limit
	if r.Tripped() || jobDryRun && !r.admits(uuid, g.Limit(), time.Now()) {
		return nil, g.refusal(uuid, m)
	}
	if meta.DryRun {
		return g.next.Do(ctx, uuid, meta, m)
	}
	trial := meta // a request that the rules refuse must neither take the place of another nor trip the limit
	trial.Ticket, trial.DryRun, trial.Waits = node.Ticket{}, true, true
	if _, err := g.next.Do(ctx, uuid, trial, m); err != nil {
		return nil, g.showToStop(ctx, uuid, meta, m, err)
	}
	request := 1 + rand.Uint32N(math.MaxUint32)
	if err := g.take(ctx, uuid, request, meta, m); err != nil {
		return nil, err
	}
	value, err := g.next.Do(ctx, uuid, meta, m)
	if hadNoEffect(err) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), uncountTime)
		defer cancel()
		_ = g.update(ctx, func(r *Record, _ time.Time) bool { return r.uncount(uuid, request) }) // or it stays counted, which is safe
	}
	return value, err
}

// showToStop lets a node that is kept off refuse the real request too, because it remembers a refused teardown (P15). The request holds
// only for a version of the node that refuses it, so nothing is torn down uncounted.
func (g guard) showToStop(ctx context.Context, uuid string, meta node.Meta, m node.Msg, refusal error) error {
	if e, ok := errors.AsType[*node.Error](refusal); !ok || e.Code != errcode.KeptOff {
		return refusal
	}
	for range maxChecks {
		n, found := g.store.Node(uuid)
		if !found || n.KeptOff == nil {
			break
		}
		meta.If = node.Precondition{Kind: uint8(persistence.KindNode), UUID: uuid, Version: n.Outer}
		_, err := g.next.Do(ctx, uuid, meta, m)
		if e, ok := errors.AsType[*node.Error](err); !ok || e.Kind != node.PreconditionFailed {
			return err
		}
		if _, err := g.store.ReadIndex(ctx); err != nil {
			break
		}
	}
	return refusal
}

// take counts a machine, or else trips the limit.
func (l *Limiter) take(ctx context.Context, uuid string, request uint32, meta node.Meta, m node.Msg) error {
	var admitted, trips bool
	limit := l.Limit()
	err := l.update(ctx, func(r *Record, now time.Time) bool {
		admitted = r.admits(uuid, limit, now)
		trips = !admitted && !r.Tripped()
		if admitted {
			r.count(uuid, request, now)
		} else if trips {
			r.TrippedAt = now
		}
		return admitted || trips
	})
	switch {
	case err != nil:
		return uncounted(uuid, m, err)
	case admitted:
		return nil
	case trips:
		l.log.Error(`the limit on teardowns has tripped: the teardowns that it counts are refused until "ferrite teardown-limit lift"`,
			"max_teardowns_per_hour", limit, "node", uuid, "user", meta.By, "request_id", meta.RequestID)
	}
	return l.refusal(uuid, m)
}

// hadNoEffect reports whether an error proves that the request changed nothing.
func hadNoEffect(err error) bool {
	e, ok := errors.AsType[*node.Error](err)
	if !ok {
		return false
	}
	if e.Kind == node.Unavailable {
		return e.Ahead > 0 || e.Outcome == node.NotDone || e.Limit != node.NoLimit
	}
	return e.Kind != node.Internal
}

// refusal is the same for all callers, and reveals no count, node or user (A2).
func (l *Limiter) refusal(uuid string, m node.Msg) error {
	setting := strconv.Itoa(l.setting)
	if l.Auto() {
		setting = "auto"
	}
	return &node.Error{Op: m.MsgName(), Node: uuid, Kind: node.Unavailable, Limit: node.TeardownLimit, Text: fmt.Sprintf(
		`The cluster has reached its limit on tearing down machines in use (max_teardowns_per_hour is %s), so this one was left as it is. `+
			`An admin must lift the limit with "ferrite teardown-limit lift".`, setting)}
}

func uncounted(uuid string, m node.Msg, cause error) error {
	return &node.Error{Op: m.MsgName(), Node: uuid, Kind: node.Unavailable, Outcome: node.NotDone, Text: fmt.Sprintf(
		"The request could not be checked against max_teardowns_per_hour (%s): nothing was done, try again.", cause)}
}
