// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/persistence"
)

func (w *world) provision(id string, m node.SetProvision, want node.State) {
	w.t.Helper()
	w.must(id, m)
	w.wait(id, string(want), func(n *node.Node) bool { return n.ProvisionState == want && idle(n) })
}

func (w *world) manageable() string {
	id := w.create(nil)
	w.provision(id, node.SetProvision{Verb: "manage"}, node.Manageable)
	return id
}

// waitStep waits for so many seconds; with 0, for a heartbeat that never comes.
func waitStep(seconds float64) []node.StepSpec {
	return []node.StepSpec{{Interface: "deploy", Step: "wait", Priority: 50, Args: map[string]any{"seconds": seconds}}}
}

func TestPauseEndsThoughItsCommitWasNotAnswered(t *testing.T) { // S13
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		id := w.manageable()
		w.store.SetHook(once(lostAnswer, func(tx persistence.Tx) bool { n := written(tx); return n != nil && n.Paused != nil }))
		w.provision(id, node.SetProvision{Verb: "clean", CleanSteps: waitStep(0.01)}, node.Manageable)
	})
}

func TestOnlyTheDeployInterfaceMayLackATearDown(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		id := w.create(func(n *node.Node) { n.Interfaces = map[string]string{"deploy": "direct", "raid": "no-raid"} })
		w.provision(id, node.SetProvision{Verb: "manage"}, node.Manageable)
		for _, c := range []struct {
			kind string
			end  node.State
		}{{"deploy", node.Manageable}, {"raid", node.CleanFailed}} {
			w.provision(id, node.SetProvision{Verb: "clean", DisableRamdisk: true, CleanSteps: []node.StepSpec{{Interface: c.kind, Step: "tear_down"}}}, c.end)
		}
	})
}

func TestConcurrentFlowLimits(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			setting, stop string
			request       node.SetProvision
			stopped       node.State
		}{
			{"max_concurrent_deploy", "deleted", node.SetProvision{Verb: "active", DeploySteps: waitStep(0)}, node.Available},
			{"max_concurrent_clean", "abort", node.SetProvision{Verb: "clean", CleanSteps: waitStep(0)}, node.CleanFailed},
		} {
			w := newWorld(t, func(c *Config) { c.Policy.MaxDeploys, c.Policy.MaxCleans = 2, 2 })
			ids, errs := make([]string, 8), make([]error, 8)
			for i := range ids {
				if ids[i] = w.manageable(); c.request.Verb == "active" {
					w.provision(ids[i], node.SetProvision{Verb: "provide"}, node.Available)
				}
			}
			var all sync.WaitGroup
			for i, id := range ids {
				all.Go(func() { _, errs[i] = w.do(id, c.request) })
			}
			all.Wait()
			var accepted, refused []string
			for i, err := range errs {
				if err == nil {
					accepted = append(accepted, ids[i])
					continue
				}
				var e *node.Error
				require.ErrorAs(t, err, &e)
				require.Contains(t, e.Text, c.setting+" is 2")
				require.Equal(t, node.Unavailable, e.Kind)
				refused = append(refused, ids[i])
			}
			require.Len(t, accepted, 2)
			w.provision(w.manageable(), node.SetProvision{Verb: "provide"}, node.Available)
			w.wait(accepted[0], "its wait", idle)
			w.provision(accepted[0], node.SetProvision{Verb: c.stop}, c.stopped)
			w.must(refused[0], c.request)
		}
	})
}
