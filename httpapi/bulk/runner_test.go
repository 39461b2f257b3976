// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// rig runs jobs on a store in memory, in the virtual time of a synctest bubble.
type rig struct {
	*Jobs
	t      *testing.T
	mem    *memory.Store
	send   func(nodeUUID string, ticket node.Ticket) (int, string)
	causes map[string]node.Error // of the refusals of send, by node

	mu    sync.Mutex
	taken map[string][]time.Time // when requests took effect, by node
}

func withRig(t *testing.T, test func(*testing.T, *rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := &rig{t: t, mem: memory.New(memory.Options{}), taken: map[string][]time.Time{}}
		t.Cleanup(func() { _ = r.mem.Close() })
		r.Jobs, r.send = NewJobs(r.mem, node.Owner{Name: "c1"}), r.accept
		test(t, r)
	})
}

func (r *rig) SendJobRequest(_ context.Context, _ *inventory.Job, _ string, target inventory.JobTarget, ticket node.Ticket) (int, *node.Error) {
	status, text := r.send(target.UUID, ticket)
	if status < http.StatusMultipleChoices {
		return status, nil
	}
	refusal := r.causes[target.UUID]
	refusal.Text = text
	return status, &refusal
}

// accept redeems a ticket as the actor of a node does.
func (r *rig) accept(nodeUUID string, ticket node.Ticket) (int, string) {
	if key := (persistence.Key{Kind: persistence.KindJobItem, ID: ticket.ID}); ticket.ID != "" {
		if _, err := r.mem.Commit(context.Background(), persistence.Tx{
			If: []persistence.Cond{{Key: key, Rev: ticket.Rev}}, Put: []persistence.Put{{Key: key, Value: &inventory.JobItem{State: inventory.ItemAccepted}}},
		}); err != nil {
			return http.StatusConflict, err.Error()
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.taken[nodeUUID] = append(r.taken[nodeUUID], time.Now())
	return http.StatusAccepted, ""
}

// runner starts a conductor that takes all others for dead.
func (r *rig) runner(name string) (stop func()) {
	ctx, cancel := context.WithCancel(r.t.Context())
	var wg sync.WaitGroup
	wg.Go(func() {
		_ = (&Runner{Jobs: NewJobs(r.mem, node.Owner{Name: name}), Sender: r, Alive: func() []node.Owner { return nil }, Retention: 5 * time.Minute, Logger: slog.New(slog.DiscardHandler)}).Run(ctx)
	})
	r.t.Cleanup(wg.Wait)
	return func() { cancel(); wg.Wait() }
}

func (r *rig) create(nodes int, spec inventory.JobSpec) {
	targets := make([]inventory.JobTarget, nodes)
	for i := range targets {
		targets[i].UUID = fmt.Sprint(i)
	}
	require.NoError(r.t, r.Create(r.t.Context(), &inventory.Job{UUID: "job", RequestID: "req", Spec: spec}, "{}", targets, nil))
}

func (r *rig) finished() (*inventory.Job, []inventory.JobResult) {
	var j *inventory.Job
	if !testwait.Poll(time.Hour, func() bool { j, _ = r.Get("job"); return j.State.Finished() }) {
		r.t.Fatalf("the job hangs: %+v", j)
	}
	results, err := r.Results(j, 0, j.Total)
	require.NoError(r.t, err)
	require.Len(r.t, results, j.Total)
	return j, results
}

func (r *rig) putNode(n *node.Node) {
	key := persistence.Key{Kind: persistence.KindNode, ID: n.UUID}
	old, _ := r.mem.Get(key)
	_, err := r.mem.Commit(context.Background(), persistence.Tx{If: []persistence.Cond{{Key: key, Rev: old.Rev}}, Put: []persistence.Put{{Key: key, Value: n}}})
	assert.NoError(r.t, err)
}

func TestWavesPauseAndStopAtMaxFailures(t *testing.T) {
	withRig(t, func(t *testing.T, r *rig) {
		r.send = func(id string, ticket node.Ticket) (int, string) {
			if time.Sleep(time.Second); id == "1" || id == "8" {
				return http.StatusBadRequest, "no"
			}
			return r.accept(id, ticket)
		}
		r.create(20, inventory.JobSpec{Concurrency: 2, WaveSize: 3, Interval: time.Minute, MaxFailures: 1})
		r.runner("c1")
		j, results := r.finished()
		assert.Equal(t, []int{9, 7, 2}, []int{j.Started, j.Succeeded, j.Failed})
		assert.Equal(t, inventory.ItemSkipped, results[9].State)
		assert.InDelta(t, 1, r.taken["2"][0].Sub(r.taken["0"][0]).Seconds(), 0.2, "two at once")
		assert.InDelta(t, 61, r.taken["3"][0].Sub(r.taken["2"][0]).Seconds(), 0.2, "the pause follows the end of the wave")
	})
}

// J1, J2: answers get lost, requests arrive late, commits have unknown outcomes, two runners compete, and some jobs are canceled.
func TestResultsAreExactUnderFaults(t *testing.T) {
	for seed := range uint64(6) {
		withRig(t, func(t *testing.T, r *rig) {
			random := rand.New(rand.NewPCG(seed, 0))
			roll := func(n int) int { r.mu.Lock(); defer r.mu.Unlock(); return random.IntN(n) }
			r.send = func(id string, ticket node.Ticket) (int, string) {
				time.Sleep(time.Duration(roll(300)) * time.Millisecond)
				switch roll(6) {
				case 0:
					r.accept(id, ticket)
				case 1, 2:
					time.AfterFunc(time.Duration(roll(600))*time.Millisecond, func() { r.accept(id, ticket) })
				case 3:
					return http.StatusConflict, "locked"
				default:
					return r.accept(id, ticket)
				}
				return http.StatusServiceUnavailable, "the outcome is not known"
			}
			r.create(120, inventory.JobSpec{Concurrency: 8, MaxFailures: -1})
			r.mem.SetHook(func(tx persistence.Tx) memory.Fault {
				if len(tx.Put) > 1 && roll(10) == 0 {
					return memory.Fault{Err: persistence.ErrUnknown, Applied: roll(2) == 0}
				}
				return memory.Fault{}
			})
			stop := r.runner("c1")
			r.runner("c2")
			time.Sleep(3 * time.Second)
			if stop(); seed%3 == 0 {
				_, err := r.Cancel(t.Context(), "job", "test")
				require.NoError(t, err)
			}
			j, results := r.finished()
			time.Sleep(time.Second)
			r.mu.Lock()
			defer r.mu.Unlock()
			assert.Equal(t, seed%3 == 0, j.Started < j.Total)
			assert.Len(t, r.taken, j.Succeeded)
			for _, x := range results {
				assert.Len(t, r.taken[x.UUID], map[inventory.ItemState]int{inventory.ItemSucceeded: 1}[x.State], "seed %d: %+v", seed, x)
			}
		})
	}
}

func TestARequestThatAnEarlierReleaseSentWithoutATicketIsNotRepeated(t *testing.T) { // J1
	withRig(t, func(t *testing.T, r *rig) {
		r.send = func(_ string, ticket node.Ticket) (int, string) {
			key := persistence.Key{Kind: persistence.KindJobItem, ID: ticket.ID}
			_, err := r.mem.Commit(context.Background(), persistence.Tx{
				If: []persistence.Cond{{Key: key, Rev: ticket.Rev}}, Put: []persistence.Put{{Key: key, Value: &inventory.JobItem{State: "sent"}}},
			})
			if err != nil {
				t.Error(err) // this is not the test's goroutine
			}
			time.Sleep(2 * time.Second)
			return http.StatusAccepted, ""
		}
		r.create(2, inventory.JobSpec{Concurrency: 1, MaxFailures: -1})
		stop := r.runner("c1")
		time.Sleep(time.Second)
		stop()
		r.send = r.accept
		r.runner("c2")
		_, results := r.finished()
		assert.Equal(t, inventory.ItemUnconfirmed, results[0].State)
		assert.Equal(t, inventory.ItemSucceeded, results[1].State)
		assert.Empty(t, r.taken["0"])
	})
}

func TestOutcomesOfAReboot(t *testing.T) {
	withRig(t, func(t *testing.T, r *rig) {
		r.send = func(id string, ticket node.Ticket) (int, string) {
			r.accept(id, ticket)
			r.putNode(&node.Node{UUID: id, PowerState: node.PowerOn, Intent: &node.Intent{Request: "req"}})
			switch id {
			case "0":
				r.putNode(&node.Node{UUID: id, PowerState: node.PowerOn})
			case "1": // fails, and the next request clears the error before the job can poll
				r.putNode(&node.Node{UUID: id, PowerState: node.PowerOn, LastError: "no answer"})
				r.putNode(&node.Node{UUID: id, PowerState: node.PowerOn, Intent: &node.Intent{Request: "other"}})
			}
			return http.StatusAccepted, ""
		}
		r.create(3, inventory.JobSpec{Verb: inventory.JobPower, Target: "rebooting", Wait: true, Timeout: time.Minute, Concurrency: 3, MaxFailures: -1})
		r.runner("c1")
		_, results := r.finished()
		assert.Equal(t, inventory.ItemSucceeded, results[0].State)
		assert.Contains(t, results[1].Error, "no answer")
		assert.Equal(t, inventory.ItemUnconfirmed, results[2].State)
		assert.Contains(t, results[2].Error, "timeout 1m0s")
	})
}

func TestLogBytesGrowLinearlyAndExpire(t *testing.T) {
	perNode := func(nodes int) float64 {
		var written atomic.Int64
		withRig(t, func(t *testing.T, r *rig) {
			r.mem.SetHook(func(tx persistence.Tx) memory.Fault {
				b, _ := json.Marshal(tx)
				written.Add(int64(len(b)))
				return memory.Fault{}
			})
			r.create(nodes, inventory.JobSpec{Concurrency: 64, MaxFailures: -1})
			r.runner("c1")
			j, _ := r.finished()
			require.Equal(t, nodes, j.Succeeded)
			time.Sleep(4 * time.Minute)
			require.Len(t, r.List(), 1)
			time.Sleep(2 * time.Minute)
			for k := persistence.KindJob; k <= persistence.KindJobItem; k++ {
				assert.Zero(t, r.mem.Len(k), k.Info().Name)
			}
		})
		return float64(written.Load()) / float64(nodes)
	}
	assert.InEpsilon(t, perNode(210), perNode(2100), 0.1)
}

func TestTheOldestJobsExpireEarlyBeyondTheBounds(t *testing.T) {
	now := time.Now()
	old := &inventory.Job{State: inventory.JobFailed, Total: 1, FinishedAt: now.Add(-time.Hour)}
	jobs := []*inventory.Job{
		{State: inventory.JobFailed, Total: maxKeptNodes, FinishedAt: old.FinishedAt},
		old,
		{State: inventory.JobFailed, FinishedAt: now},
		{State: inventory.JobRunning},
		{State: inventory.JobCreating, UpdatedAt: now},
	}
	assert.Equal(t, []*inventory.Job{old}, expired(jobs, 24*time.Hour, now))
}

func TestARecoveryCancelsRunningJobs(t *testing.T) { // J3
	withRig(t, func(t *testing.T, r *rig) {
		r.create(3, inventory.JobSpec{Concurrency: 1})
		key := persistence.RecoveryKey
		_, err := r.mem.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key}}, Put: []persistence.Put{{Key: key, Value: []byte("id")}}})
		require.NoError(t, err)
		r.runner("c1")
		j, _ := r.finished()
		assert.Equal(t, inventory.JobCanceled, j.State)
		assert.Contains(t, j.Reason, "recovered")
		assert.Empty(t, r.taken)
	})
}
