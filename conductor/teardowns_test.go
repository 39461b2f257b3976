// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/slow"
)

func TestTheLimitOnTeardownsHoldsOnEveryRouteUntilItIsLifted(t *testing.T) { // T1
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		cfg := settings(t)
		cfg.MaxTeardowns = 3
		c := start(t, cfg)
		u, ctx := newJobUser(t, c), t.Context()
		u.deploy("n1", "n2", "n3", "n4", "n5", "n6")
		undeploy := func(o client.JobOptions) (*client.Job, error) {
			return u.CreateJob(ctx, client.JobRequest{Selector: "n[3-6]", Verb: "provision", Target: "undeploy", JobOptions: o})
		}
		provision(t, c, "n1", `{"target":"rebuild"}`, "active")
		provision(t, c, "n1", `{"target":"rebuild"}`, "active")
		require.Equal(t, "n2:succeeded", u.run("n2", "maintenance", "on"))
		require.Equal(t, "n2:succeeded", u.run("n2", "delete", ""))
		require.NotContains(t, u.results(undeploy(client.JobOptions{DryRun: true})), "failed")
		plan, err := u.Plan(ctx, client.JobRequest{Selector: "n[3-6]", Verb: "provision", Target: "undeploy"})
		require.NoError(t, err)
		assert.Regexp(t, "room for 1 more.*--allow 4", plan.Warnings)

		job, err := undeploy(client.JobOptions{Concurrency: 1, ExpectInUse: &plan.InUse})
		assert.Equal(t, "n3:succeeded n4:failed:503 n5:skipped n6:skipped", u.results(job, err))
		job, err = u.GetJob(ctx, job.UUID)
		require.NoError(t, err)
		assert.Contains(t, job.Reason, "max_teardowns_per_hour")
		assert.Equal(t, "n3:failed:400 n4:failed:503 n5:failed:503 n6:failed:503", u.results(undeploy(client.JobOptions{DryRun: true})))

		stop(t, c)
		c = start(t, cfg)
		u = newJobUser(t, c)
		code, text := askOnce(t, c, "PUT", "/v1/nodes/n5/states/provision", `{"target":"deleted"}`)
		assert.Equal(t, http.StatusServiceUnavailable, code)
		assert.Regexp(t, "max_teardowns_per_hour is 3.*ferrite teardown-limit lift", text)
		_, metrics := get(t, c.APIURL()+"/metrics")
		assert.Contains(t, metrics, "\nconductor_teardown_limit_tripped 1\n")
		assert.Equal(t, "n3:succeeded", u.run("n3", "provision", "active"))

		assert.Equal(t, http.StatusBadRequest, statusOf(u.LiftTeardownLimit(ctx, client.Allowance{Period: 60})))
		limit, err := u.LiftTeardownLimit(ctx, client.Allowance{Machines: 2})
		require.NoError(t, err)
		assert.Equal(t, new(5), limit.Remaining)
		assert.Equal(t, "n4:succeeded n5:succeeded n6:succeeded", u.results(u.RetryJob(ctx, job.UUID, client.JobOptions{})))
		limit, err = u.TeardownLimit(ctx)
		require.NoError(t, err)
		assert.Equal(t, []any{1, 0, false}, []any{limit.Counted, limit.Allowed, limit.Tripped})
	})
}

func TestTheLimitOnTeardownsHoldsIfReceiverOrOwnerHasIt(t *testing.T) { // T1
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		cs := several(t, 2, func(i int, c *Config) { c.MaxTeardowns = 1 - i })
		agree(t, cs...)
		with, without := newJobUser(t, cs[0]), newJobUser(t, cs[1])
		owned := map[string]string{} // a node of each conductor
		for i := 0; len(owned) < 2; i++ {
			with.enroll(nil, fmt.Sprint("n", i))
			n, err := with.GetNode(t.Context(), fmt.Sprint("n", i))
			require.NoError(t, err)
			owned[n.Conductor] = n.Name
		}
		for _, verb := range []string{"manage", "provide", "active"} {
			require.NotContains(t, with.run(owned["c1"]+","+owned["c2"], "provision", verb), "failed")
		}
		assert.Equal(t, owned["c2"]+":succeeded", with.run(owned["c2"], "provision", "undeploy"))
		assert.Equal(t, owned["c1"]+":failed:503", without.run(owned["c1"], "provision", "undeploy"))
		limit, err := with.TeardownLimit(t.Context())
		require.NoError(t, err)
		assert.Equal(t, []client.ConductorLimit{{Conductor: "c2"}}, limit.Differing)
	})
}
