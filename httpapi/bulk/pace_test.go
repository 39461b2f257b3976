// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/pace"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// stage is a version of a node, and how long it lasts.
type stage struct {
	node.Node
	lasts time.Duration
}

// play lets each accepted node go through the stages. It has the job's intent until the last one.
func (r *rig) play(stages ...stage) {
	var show func(id string, at int)
	show = func(id string, at int) {
		n := stages[at].Node
		n.UUID = id
		if at < len(stages)-1 {
			n.Intent = &node.Intent{Request: "req"}
			defer time.AfterFunc(stages[at].lasts, func() { show(id, at+1) })
		}
		r.putNode(&n)
	}
	r.send = func(id string, ticket node.Ticket) (int, string) {
		status, text := r.accept(id, ticket)
		if status == http.StatusAccepted {
			show(id, 0)
		}
		return status, text
	}
}

func (r *rig) job() *inventory.Job {
	synctest.Wait()
	j, _ := r.Get("job")
	return j
}

func TestAllShutdownsAreUnderWayAtOnceAndOutliveTheirRunner(t *testing.T) { // J1, J9
	withRig(t, func(t *testing.T, r *rig) {
		const nodes = 1500
		var largest atomic.Int64
		r.mem.SetHook(func(tx persistence.Tx) memory.Fault {
			if j, ok := tx.Put[len(tx.Put)-1].Value.(*inventory.Job); ok {
				text, _ := json.Marshal(j)
				largest.Store(max(largest.Load(), int64(len(text))))
			}
			return memory.Fault{}
		})
		r.play(stage{node.Node{PowerState: node.PowerOn}, 90 * time.Second}, stage{Node: node.Node{PowerState: node.PowerOff}})
		r.create(nodes, inventory.JobSpec{Verb: inventory.JobPower, Target: "soft power off", Wait: true, Concurrency: 64, MaxFailures: -1, DefaultPace: true})
		stop := r.runner("c1")
		time.Sleep(10 * time.Second)
		j := r.job()
		assert.Equal(t, nodes, j.UnderWay())
		running, err := r.Results(j, 0, nodes, inventory.ItemRunning)
		require.NoError(t, err)
		assert.Len(t, running, nodes)
		assert.True(t, j.Pending(0), "a restore protects it")

		stop()
		r.runner("c2")
		j, _ = r.finished()
		assert.Equal(t, nodes, j.Succeeded)
		assert.Less(t, j.FinishedAt.Sub(j.CreatedAt), 100*time.Second)
		assert.Less(t, largest.Load(), int64(1500), "bytes of the job's record")
		for i := range nodes {
			require.Len(t, r.taken[fmt.Sprint(i)], 1)
		}
	})
}

func TestCancelingEndsTheWaitForNodesWithoutAPlace(t *testing.T) {
	withRig(t, func(t *testing.T, r *rig) {
		r.play(stage{node.Node{PowerState: node.PowerOn}, 2 * time.Hour}, stage{})
		r.create(10, inventory.JobSpec{Verb: inventory.JobPower, Target: "soft power off", Wait: true, Concurrency: 2, MaxFailures: -1, DefaultPace: true})
		r.runner("c1")
		time.Sleep(time.Second)
		_, err := r.Cancel(t.Context(), "job", "test")
		require.NoError(t, err)
		j, _ := r.finished()
		assert.Equal(t, []int{10, 0}, []int{j.Unconfirmed, j.UnderWay()})
	})
}

func TestAnErasureHoldsAPlaceOnlyAtAChosenPace(t *testing.T) {
	for defaultPace, want := range map[bool]time.Duration{true: 3*4*time.Minute + 10*time.Minute, false: 3 * 14 * time.Minute} {
		withRig(t, func(t *testing.T, r *rig) {
			r.play(
				stage{node.Node{ProvisionState: node.CleanWait}, 4 * time.Minute},
				stage{node.Node{ProvisionState: node.CleanWait, CleanStep: map[string]any{"step": "erase_devices"}}, 10 * time.Minute},
				stage{Node: node.Node{ProvisionState: node.Available}},
			)
			r.create(6, inventory.JobSpec{Verb: inventory.JobProvision, Target: "provide", Wait: true, Concurrency: 2, MaxFailures: -1, DefaultPace: defaultPace})
			r.runner("c1")
			j, _ := r.finished()
			assert.Equal(t, 6, j.Succeeded)
			assert.InDelta(t, want, j.FinishedAt.Sub(j.CreatedAt), float64(time.Second))
		})
	}
}

func TestAFullLimitIsAWaitUntilTheJobHasTooManyFailures(t *testing.T) {
	for end, succeeded := range map[node.State]int{node.Active: 5, node.DeployFailed: 0} {
		withRig(t, func(t *testing.T, r *rig) {
			r.play(stage{node.Node{ProvisionState: node.Deploying}, 6*time.Minute + 500*time.Millisecond}, stage{Node: node.Node{ProvisionState: end}})
			deploy, place := r.send, make(chan struct{}, 1)
			r.causes = map[string]node.Error{}
			for i := range 5 {
				r.causes[fmt.Sprint(i)] = node.Error{Limit: node.ConcurrencyLimit}
			}
			r.send = func(id string, ticket node.Ticket) (int, string) {
				select {
				case place <- struct{}{}:
					time.AfterFunc(6*time.Minute+500*time.Millisecond, func() { <-place })
					return deploy(id, ticket)
				default:
					return http.StatusServiceUnavailable, "full"
				}
			}
			r.create(5, inventory.JobSpec{Verb: inventory.JobProvision, Target: "active", Wait: true, Concurrency: 5})
			r.runner("c1")
			j, _ := r.finished()
			assert.Equal(t, succeeded, j.Succeeded)
			assert.Len(t, r.taken, max(succeeded, 1))
			if succeeded == 0 {
				assert.Contains(t, j.Reason, "max_failures")
			}
		})
	}
}

func TestNodesThatWaitForTheirSubnetDoNotStartAfterTooManyFailures(t *testing.T) { // J9
	withRig(t, func(t *testing.T, r *rig) {
		r.send = func(string, node.Ticket) (int, string) {
			time.Sleep(time.Minute)
			return http.StatusBadRequest, "refused"
		}
		targets := make([]inventory.JobTarget, 5*pace.Usual)
		for i := range targets {
			targets[i] = inventory.JobTarget{UUID: fmt.Sprint(i), Subnet: pace.Programs}
		}
		spec := inventory.JobSpec{Verb: inventory.JobProvision, Target: "manage", Wait: true, Concurrency: pace.Reading, DefaultPace: true}
		require.NoError(t, r.Create(t.Context(), &inventory.Job{UUID: "job", Spec: spec}, "{}", targets, nil))

		r.runner("c1")
		j, _ := r.finished()
		assert.LessOrEqual(t, j.Failed, 2*pace.Usual, "each failure frees a place before it is counted")
		assert.Contains(t, j.Reason, "max_failures is 0")
	})
}
