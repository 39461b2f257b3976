// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package teardown

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/gate"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

var undeploy = node.SetProvision{Verb: "undeploy"}

// owner stands for the actors. It accepts each request unless answer refuses it.
type owner struct {
	answer   func(meta node.Meta) error
	accepted atomic.Int32
}

func (o *owner) Do(_ context.Context, _ string, meta node.Meta, _ node.Msg) (any, error) {
	if o.answer != nil {
		if err := o.answer(meta); err != nil {
			return nil, err
		}
	}
	if !meta.DryRun {
		o.accepted.Add(1)
	}
	return nil, nil
}

type rig struct {
	*Limiter
	owner
	t *testing.T
}

func newRig(t *testing.T, limit int) *rig {
	store := memory.New(memory.Options{})
	t.Cleanup(func() { _ = store.Close() })
	return &rig{Limiter: NewLimiter(store, limit, nil, slog.New(slog.DiscardHandler)), t: t}
}

// put writes a node in a state.
func (r *rig) put(id string, state node.State) string {
	key := persistence.Key{Kind: persistence.KindNode, ID: id}
	old, _ := r.store.Get(key)
	n := &node.Node{UUID: id, ProvisionState: state, Outer: uint64(old.Rev) + 1}
	_, err := r.store.Commit(r.t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key, Rev: old.Rev}}, Put: []persistence.Put{{Key: key, Value: n}}})
	require.NoError(r.t, err)
	return id
}

func (r *rig) active() string { return r.put(uuid.NewString(), node.Active) }

func (r *rig) send(id string, meta node.Meta) error {
	_, err := r.Guard(&r.owner).Do(r.t.Context(), id, meta, undeploy)
	return err
}

func (r *rig) undeploy(id string) error { return r.send(id, node.Meta{}) }

func (r *rig) run() {
	go func() { _ = r.Run(r.t.Context()) }()
}

func (r *rig) counted() int { return r.Read().Counted() }

func limited(err error) bool {
	e, ok := errors.AsType[*node.Error](err)
	return ok && e.Kind == node.Unavailable && e.Limit == node.TeardownLimit
}

func TestTheLimitIsExactAtSeveralConductors(t *testing.T) { // T1
	r := newRig(t, 7)
	limiters := []*Limiter{r.Limiter, NewLimiter(r.store, 7, nil, r.log), NewLimiter(r.store, 7, nil, r.log)}
	var all sync.WaitGroup
	for i := range 60 {
		id := r.active()
		all.Go(func() {
			_, err := limiters[i%3].Guard(limiters[i%2].Guard(&r.owner)).Do(t.Context(), id, node.Meta{}, undeploy)
			assert.True(t, err == nil || limited(err), "%v", err)
		})
	}
	all.Wait()
	assert.EqualValues(t, 7, r.accepted.Load())
	assert.True(t, r.Read().Tripped())
}

func TestTheHourMovesButATripStays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 2)
		r.run()
		first, second := r.active(), r.active()
		require.NoError(t, r.undeploy(first))
		require.NoError(t, r.undeploy(second))
		time.Sleep(40 * time.Minute)
		require.NoError(t, r.undeploy(first), "a machine counts once")
		time.Sleep(21 * time.Minute)
		require.NoError(t, r.undeploy(r.active()), "the second has left the hour")
		require.True(t, limited(r.undeploy(second)), "the first has not")

		time.Sleep(48 * time.Hour)
		free, before := r.put(uuid.NewString(), node.DeployFailed), r.store.Applied()
		assert.True(t, limited(r.undeploy(first)))
		require.NoError(t, r.undeploy(free))
		assert.Equal(t, before, r.store.Applied(), "neither writes to the log")
		require.NoError(t, r.Lift(t.Context(), "ann", 0, 0))
		assert.NoError(t, r.undeploy(first))
	})
}

func TestAMachineCountsForAnHourWhateverClockHasCountedIt(t *testing.T) { // S11
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 3)
		require.NoError(t, r.update(t.Context(), func(record *Record, now time.Time) bool {
			record.count("behind", 1, now.Add(-2*time.Hour))
			record.count("ahead", 2, now.Add(2*time.Hour))
			return true
		}))

		r.run()
		time.Sleep(time.Hour - time.Nanosecond)
		assert.Equal(t, 2, r.counted())

		time.Sleep(time.Second)
		assert.Zero(t, r.counted())
	})
}

func TestAnAllowanceIsUsedFirstAndLapses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 1)
		require.NoError(t, r.Lift(t.Context(), "ann", keptAllowed+30, time.Minute))
		var last string
		for range keptAllowed + 20 {
			last = r.active()
			require.NoError(t, r.undeploy(last))
		}
		require.NoError(t, r.undeploy(last))
		assert.Equal(t, 11, r.Read().Room(1, time.Now()))
		assert.Len(t, r.Read().Machines, keptAllowed)
		time.Sleep(2 * time.Minute)
		require.NoError(t, r.undeploy(r.active()))
		assert.True(t, limited(r.undeploy(last)))
	})
}

func TestOnlyARequestThatMayHaveTakenEffectCounts(t *testing.T) {
	for want, refusals := range [][]error{
		{&node.Error{Kind: node.Locked}, &node.Error{Kind: node.Unavailable, Limit: node.ConcurrencyLimit}, &node.Error{Kind: node.Unavailable, Ahead: 9}, &node.Error{Kind: node.Unavailable, Outcome: node.NotDone}},
		{&node.Error{Kind: node.Unavailable}, &node.Error{Kind: node.Internal}, context.Canceled},
	} {
		for _, refusal := range refusals {
			r := newRig(t, 1)
			r.answer = func(meta node.Meta) error {
				if meta.DryRun {
					return nil
				}
				return refusal
			}
			require.ErrorIs(t, r.undeploy(r.active()), refusal)
			assert.Equal(t, want, r.counted(), "%#v", refusal)
		}
	}
}

func TestARefusalLeavesTheCountOfAnotherRequest(t *testing.T) {
	r := newRig(t, 1)
	id := r.active()
	r.answer = func(meta node.Meta) error {
		if meta.DryRun || meta.By == "quicker" {
			return nil
		}
		require.NoError(t, r.send(id, node.Meta{By: "quicker"}))
		return &node.Error{Kind: node.Invalid}
	}
	require.Error(t, r.undeploy(id))
	assert.Equal(t, 1, r.counted())
}

func TestDryRunsAndInvalidRequestsDoNotTrip(t *testing.T) {
	r := newRig(t, 1)
	ofJob := node.Meta{DryRun: true, Ticket: node.Ticket{ID: "job/0"}}
	require.NoError(t, r.send(r.active(), ofJob))
	require.NoError(t, r.undeploy(r.active()))
	assert.True(t, limited(r.send(r.active(), ofJob)))
	require.NoError(t, r.send(r.active(), node.Meta{DryRun: true}), "the request that follows a rehearsal must trip the limit")
	invalid := &node.Error{Kind: node.Invalid}
	r.answer = func(node.Meta) error { return invalid }
	require.ErrorIs(t, r.undeploy(r.active()), invalid)
	assert.False(t, r.Read().Tripped())
}

func TestAMachineThatComesIntoUseWhileTheRequestWaitsCounts(t *testing.T) { // T1
	r := newRig(t, 1)
	id := r.put(uuid.NewString(), node.Deploying)
	deployed := sync.OnceFunc(func() { r.put(id, node.Active) })
	r.answer = func(meta node.Meta) error {
		deployed()
		n, _ := r.store.Node(id)
		return meta.If.Check("undeploy", n.Outer)
	}
	require.NoError(t, r.undeploy(id))
	assert.Equal(t, 1, r.counted())
}

func TestTheDefaultLimitIsATenthOfTheMachinesInUseBeforeTheHour(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, config.Auto)
		r.plan = func(*node.Node, node.SetProvision) flowplan.Plan { return flowplan.Plan{Acts: gate.Erases} }
		r.run()
		synctest.Wait()
		var machines []string
		for range 700 {
			machines = append(machines, r.active())
		}
		time.Sleep(59 * time.Minute)
		assert.Equal(t, 50, r.Limit(), "new machines raise it only after an hour")
		time.Sleep(2 * time.Minute)

		for _, id := range machines[:70] {
			require.NoError(t, r.undeploy(id))
			r.put(id, node.Available)
			time.Sleep(30 * time.Second)
		}
		assert.Equal(t, 70, r.Limit(), "the teardowns of this hour do not lower it")
		assert.Equal(t, 70, NewLimiter(r.store, config.Auto, nil, r.log).Limit(), "nor does a restart")
		assert.True(t, limited(r.undeploy(machines[70])))
		time.Sleep(61 * time.Minute)
		assert.Equal(t, 63, r.Limit())
		assert.Len(t, r.counts(), 181)

		r.census.Store(&[]int{50_000})
		assert.Equal(t, 1000, r.Limit())
	})
}
