// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/testkit/testwait"
	"ferrite/node/inventory"
	"ferrite/node/inventory/selector"
	"ferrite/persistence"
)

// deploy enrolls fake nodes and makes them active.
func (u jobUser) deploy(names ...string) {
	u.enroll(nil, names...)
	for _, verb := range []string{"manage", "provide", "active"} {
		require.NotContains(u.t, u.run(strings.Join(names, ","), "provision", verb), "failed")
	}
}

func TestJobLosesOnlyTheMachinesThatItCounted(t *testing.T) { // J7
	c := start(t, settings(t))
	u, ctx := newJobUser(t, c), t.Context()
	u.deploy("n1", "n2", "n3", "n4")
	require.Equal(t, "n3:succeeded", u.run("n3", "provision", "undeploy"))
	undeploy := func(o client.JobOptions) (*client.Job, error) {
		return u.CreateJob(ctx, client.JobRequest{Selector: "n[1-4]", Verb: "provision", Target: "undeploy", JobOptions: o})
	}
	_, err := undeploy(client.JobOptions{ExpectInUse: new(2)})
	require.ErrorContains(t, err, "expect_in_use is 2, found 3")
	assert.Equal(t, http.StatusConflict, client.Status(err))
	assert.Equal(t, http.StatusBadRequest, statusOf(undeploy(client.JobOptions{ExpectInUse: new(-1)})))
	assert.Equal(t, "n1 n2 n4", u.selected("state=active"))

	job, err := undeploy(client.JobOptions{ExpectInUse: new(3), WaveSize: 1, Interval: 3600})
	require.NoError(t, err)
	assert.Equal(t, new(3), job.ExpectInUse)
	assert.Equal(t, "n[1-4]", job.Selector)
	testwait.Until(t, "the first wave", func() bool { j, err := u.GetJob(ctx, job.UUID); return err == nil && j.Counts.Succeeded == 1 })
	require.Equal(t, "n4:succeeded", u.run("n4", "provision", "undeploy"))
	require.Equal(t, "n3:succeeded n4:succeeded", u.run("n3,n4", "provision", "active")) // somebody else's instances
	u.results(u.CancelJob(ctx, job.UUID))

	stored, _ := c.store.Get(persistence.Key{Kind: persistence.KindJob, ID: job.UUID})
	_, terms, _ := strings.Cut(stored.Value.(*inventory.Job).Spec.Selector, "\n")
	_, err = selector.Parse("* " + terms)
	require.Error(t, err, "a conductor that does not know the count must refuse the job's requests")

	job, err = u.RetryJob(ctx, job.UUID, client.JobOptions{WaveSize: 3})
	assert.Equal(t, "n2:succeeded n3:failed:412 n4:failed:412", u.results(job, err))
	_, err = u.RetryJob(ctx, job.UUID, client.JobOptions{ExpectInUse: new(1)})
	require.ErrorContains(t, err, "found 2")
	assert.Equal(t, "n3:succeeded n4:succeeded", u.results(u.RetryJob(ctx, job.UUID, client.JobOptions{ExpectInUse: new(2)})))
}

func TestChildrenThatLosePowerAreNamedAndCounted(t *testing.T) { // J7
	u, ctx := newJobUser(t, start(t, settings(t))), t.Context()
	u.deploy("c1", "c2", "own", "below")
	u.enroll(nil, "parent")
	u.run("parent", "provision", "manage")
	u.run("parent,c1,own,below", "power", "power on")
	u.run("c2", "power", "power off")
	u.run("own", "patch", "", client.Op{Op: "add", Path: "/driver_info/has_dedicated_power_supply", Value: true})
	for children, name := range map[string]string{"c1,c2,own": "parent", "below": "c1"} {
		parent, err := u.GetNode(ctx, name)
		require.NoError(t, err)
		require.NotContains(t, u.run(children, "patch", "", client.Op{Op: "add", Path: "/parent_node", Value: parent.UUID}), "failed")
	}

	off := u.plan("parent", "power", "power off", nil)
	assert.Equal(t, "nodes 1, refused 0, in use 2, lost 0, running 3, destroys false", totals(off))
	assert.Equal(t, "below,c1", off.Groups[0].Nodes)
	assert.Equal(t, "nodes 2, refused 0, in use 2, lost 0, running 3, destroys false", totals(u.plan("parent,c1", "power", "power off", nil)))
	for step, want := range map[string]int{"power_off": 3, "power_on": 0} {
		steps := []any{map[string]any{"interface": "power", "step": step, "execute_on_child_nodes": true}}
		assert.Equal(t, want, u.plan("parent", "provision", "clean", map[string]any{"clean_steps": steps}).InUse, step)
	}

	powerOff := func(o client.JobOptions) (*client.Job, error) {
		return u.CreateJob(ctx, client.JobRequest{Selector: "own,parent", Verb: "power", Target: "power off", JobOptions: o})
	}
	_, err := powerOff(client.JobOptions{ExpectInUse: new(1)})
	require.ErrorContains(t, err, "expect_in_use is 1, found 3")
	job, err := powerOff(client.JobOptions{ExpectInUse: new(3), WaveSize: 1, Interval: 3600})
	require.NoError(t, err)
	testwait.Until(t, "the first wave", func() bool { j, err := u.GetJob(ctx, job.UUID); return err == nil && j.Counts.Succeeded == 1 })
	u.run("c2", "power", "power on")
	u.results(u.CancelJob(ctx, job.UUID))
	assert.Equal(t, "parent:failed:412", u.results(u.RetryJob(ctx, job.UUID, client.JobOptions{})))
	assert.Equal(t, "c1 c2 below parent", u.selected("power=on"))
}
