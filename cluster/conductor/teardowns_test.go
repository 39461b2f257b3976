// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/testkit/slow"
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

func TestTheDefaultLimitStopsAScriptAfterFiftyMachines(t *testing.T) { // T1
	onGateRig(t, 60, nil, func(r *guardRig) {
		t, u, ctx := r.t, newJobUser(r.t, r.c), r.t.Context()
		for i := range 60 {
			r.adopted(i)
		}
		u.deploy("fake1", "fake2")
		undeploy := func(selector string, o client.JobOptions) client.JobRequest {
			return client.JobRequest{Selector: selector, Verb: "provision", Target: "undeploy", JobOptions: o}
		}
		warnings := func(q client.JobRequest) string {
			plan, err := u.Plan(ctx, q)
			require.NoError(t, err)
			return fmt.Sprint(plan.Warnings)
		}
		assert.Regexp(t, "room for 50 more.*--allow 60.*--expect-in-use", warnings(undeploy("*", client.JobOptions{})))
		assert.NotContains(t, warnings(undeploy("*", client.JobOptions{ExpectInUse: new(62)})), "limit")

		require.Equal(t, "fake1:succeeded", u.run("fake1", "provision", "undeploy"))
		require.Equal(t, "m59:succeeded", u.results(u.CreateJob(ctx, undeploy("m59", client.JobOptions{ExpectInUse: new(1)}))))
		require.Zero(t, r.teardowns())

		_, err := u.CreateJob(ctx, undeploy("m* state=active", client.JobOptions{}))
		require.NoError(t, err)
		time.Sleep(30 * time.Minute)
		var spared []string
		for i := range 60 {
			if name := fmt.Sprint("m", i); r.record(name).InUse() {
				spared = append(spared, name)
				assert.Empty(t, r.farm.Look(i).Disk.Erased)
			}
		}
		require.Len(t, spared, 9)
		r.ask(503, spared[0], "deleted", "", "max_teardowns_per_hour is auto", "ferrite teardown-limit lift")

		rebuild := func(name, options string) string {
			n := r.record(name)
			seen := fmt.Sprintf(`{%q:%q}`, n.UUID, n.ProvisionUpdatedAt.Truncate(time.Microsecond).Format(time.RFC3339Nano))
			answer := r.want(202, "POST", "x/bulk", fmt.Sprintf(
				`{"selector":%q,"verb":"provision","target":"rebuild"%s,"args":{"deployment":{"image":%q,"checksum":%q,"hostname":"{name}.example.org","seen":%s}}}`,
				name, options, r.url, r.sum, seen))
			time.Sleep(20 * time.Minute)
			return u.results(u.GetJob(ctx, field(answer, "uuid")))
		}
		assert.Equal(t, spared[0]+":failed:503", rebuild(spared[0], ""), "to have seen an instance is not to have confirmed it")

		// What the limit does not count goes on after it has tripped.
		assert.Equal(t, spared[0]+":succeeded", rebuild(spared[0], `,"expect_in_use":1`))
		assert.Equal(t, "fake2:succeeded", u.run("fake2", "provision", "undeploy"))
		r.set(spared[1], "/automated_clean", "false")
		r.move(spared[1], "deleted", "", "available")
		require.Equal(t, spared[2]+":succeeded", u.run(spared[2], "maintenance", "on"))
		assert.Equal(t, spared[2]+":succeeded", u.run(spared[2], "delete", ""))

		_, err = u.LiftTeardownLimit(ctx, client.Allowance{})
		require.NoError(t, err)
		r.move(spared[3], "deleted", "", "available")
		assert.Equal(t, 1, r.teardowns())
	})
}
