// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/fake"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

// stepCounter records the numbers of the steps that it runs. The first run of one of them never ends.
type stepCounter struct {
	mu      sync.Mutex
	ran     []int
	hangsAt int
	hanging chan struct{}
}

func (s *stepCounter) RunStep(ctx context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	number, _ := c.Step.Args["n"].(float64)
	s.mu.Lock()
	hangs := int(number) == s.hangsAt && !slices.Contains(s.ran, s.hangsAt)
	s.ran = append(s.ran, int(number))
	s.mu.Unlock()
	if hangs {
		close(s.hanging)
		<-ctx.Done()
	}
	return bmc.StepResult{}, ctx.Err()
}

func TestTakeoverContinuesALongListAtTheRightStep(t *testing.T) { // S3, L7
	bubble.Test(t, func(t *testing.T) {
		driver := &stepCounter{hangsAt: 70, hanging: make(chan struct{})}
		with := func(c *Config) {
			c.Policy.Valid = time.Second
			c.Drivers["fake"] = &bmc.Driver{Skills: &fake.Skills, Steps: driver, Power: &machine{power: node.PowerOff}}
		}
		w := newWorld(t, with)
		_, release, err := w.store.Stash(context.Background(), "the log uses the new formats from here on")
		require.NoError(t, err)
		release()
		id := w.create(func(n *node.Node) { n.Driver, n.Interfaces = "fake-hardware", map[string]string{"bios": "fake"} })
		w.provision(id, node.SetProvision{Verb: "manage"}, node.Manageable)
		var steps []node.StepSpec
		var want []int
		for i := range 200 {
			steps, want = append(steps, node.StepSpec{Interface: "bios", Step: "factory_reset", Args: map[string]any{"n": float64(i)}}), append(want, i)
		}
		w.must(id, node.SetProvision{Verb: "clean", CleanSteps: steps})
		<-driver.hanging
		w.end()
		n, _ := w.store.Node(id)
		require.NotNil(t, n.StoredSteps)

		w.start(node.Owner{Name: "c2", Incarnation: 8}, with)
		n = w.wait(id, "the end", func(n *node.Node) bool { return n.ProvisionState == node.Manageable && idle(n) })
		assert.Nil(t, n.StoredSteps)
		driver.mu.Lock()
		defer driver.mu.Unlock()
		assert.Equal(t, slices.Insert(want, driver.hangsAt, driver.hangsAt), driver.ran, "each step runs once, in order; only the interrupted one runs again")
	})
}
