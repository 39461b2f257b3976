// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmcwork

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

var now = time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)

// guarded returns the facts of a node that is in maintenance for a task.
func guarded(task node.BMCTask) Facts {
	n := &node.Node{Maintenance: true}
	n.Guard.Record(task)
	noDriver := func(node.StepSpec) *node.StepRow { return nil }
	return Facts{Env: &node.Env{Now: now}, Old: n, Node: n, Row: noDriver}
}

func TestOnlyProofEndsTheTaskOfAnAbortedFlow(t *testing.T) {
	betweenSteps := &node.Intent{Steps: []node.StepSpec{{}, {Interface: "firmware", Step: "wait", Kept: true}}}
	for name, c := range map[string]struct {
		task  node.BMCTask
		stays bool
	}{
		"it runs":                  {node.BMCTask{}, true},
		"it has ended":             {node.BMCTask{Ended: true}, false},
		"a boot may write":         {node.BMCTask{Ended: true, InBoot: true}, true},
		"the machine has booted":   {node.BMCTask{Ended: true, Booted: now}, true},
		"it waits for a reboot":    {node.BMCTask{Ended: true, Deferred: true}, true},
		"an earlier update is due": {node.BMCTask{Ended: true, Earlier: []node.BMCTask{{}}}, true},
	} {
		f := guarded(c.task)
		g := f.AfterFailure(betweenSteps, "", node.Done{})
		assert.Equal(t, c.stays, g.HasTask(), name)
		assert.Equal(t, guarded(c.task).Node, f.Node, name)
	}
}

func TestWhichLooksAreNews(t *testing.T) {
	task, other := node.BMCTask{Path: "/1"}, node.BMCTask{Path: "/2"}
	for name, c := range map[string]struct {
		look node.TaskSeen
		news bool
	}{
		"no change":               {node.TaskSeen{Was: task, Is: task}, false},
		"a job has taken over":    {node.TaskSeen{Was: task, Is: node.BMCTask{Path: "/1", Job: "/2"}}, true},
		"the end":                 {node.TaskSeen{Was: task, Is: task, Over: true}, true},
		"the end of another task": {node.TaskSeen{Was: other, Is: other, Over: true}, false},
	} {
		_, news := guarded(task).News(c.look)
		assert.Equal(t, c.news, news, name)
	}
}

func TestWhichSignsHoldACommandUp(t *testing.T) {
	for _, c := range []struct {
		sign             node.WriteSign
		seen, cut, start bool // a write was seen before; a cut waits; a start waits
	}{
		{node.WriteRunning, false, true, true},
		{node.WriteScheduled, true, true, false},
		{node.WriteUnreadable, false, true, false},
		{node.WriteUnreadable, true, true, true},
		{node.WriteBooting, false, false, false},
		{node.WriteBooting, true, true, false},
	} {
		n := &node.Node{}
		n.SetWriteWait(node.WriteWait{Since: now, Seen: c.seen})
		for target, waits := range map[node.PowerState]bool{node.PowerOff: c.cut, node.PowerOn: c.start} {
			_, why := WaitFor(&node.Env{Now: now}, n, node.FirmwareWrite{Sign: c.sign}, target)
			assert.Equal(t, waits, why != "", "%s after %+v", target, c)
		}
	}
}
