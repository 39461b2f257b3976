// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/cluster/clusterkey"
	"ferrite/internal/errcode"
	"ferrite/internal/openstack/keystone/keystonetest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/archive"
)

type keyedRequest struct{ key, method, path, body string }

type keyedAnswer struct {
	status               int
	fate, location, body string
}

func (k keyedRequest) send(t *testing.T, c *Conductor) keyedAnswer {
	t.Helper()
	q, _ := http.NewRequest(k.method, c.APIURL()+"/v1/"+k.path, strings.NewReader(k.body))
	q.Header.Set("X-OpenStack-Ironic-API-Version", "latest")
	q.Header.Set("Accept", "application/problem+json")
	if k.key != "" {
		q.Header.Set("Idempotency-Key", k.key)
	}
	r, err := http.DefaultClient.Do(q)
	if !assert.NoError(t, err) { //nolint:testifylint // goroutines call this
		return keyedAnswer{}
	}
	defer r.Body.Close()

	body, _ := io.ReadAll(r.Body)
	location := strings.TrimPrefix(r.Header.Get("Location"), c.APIURL())
	return keyedAnswer{r.StatusCode, r.Header.Get("Ferrite-Idempotency"), location, string(body)}
}

// race sends a request twice to each conductor at once, and returns the answer of the one that was carried out.
func (k keyedRequest) race(t *testing.T, cs []*Conductor) keyedAnswer {
	t.Helper()
	answers := make([]keyedAnswer, 2*len(cs))
	var all sync.WaitGroup
	for i := range answers {
		all.Go(func() { answers[i] = k.send(t, cs[i%len(cs)]) })
	}
	all.Wait()

	var firsts []keyedAnswer
	for _, a := range answers {
		require.Less(t, a.status, 300, a.body)
		assert.Equal(t, answers[0].status, a.status)
		assert.Equal(t, answers[0].location, a.location)
		if a.fate != "replayed" {
			firsts = append(firsts, a)
		}
	}
	require.Len(t, firsts, 1, k.key)
	return firsts[0]
}

func TestRepeatsRaceAndOutliveTheNodesConductor(t *testing.T) { // R6
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		cs := three(t)
		available(t, cs[0], "small", "n1", "n2")
		job := `{"selector":"n1 maintenance=%t","verb":"maintenance","target":%q,"uuid":%s}`
		firsts := map[keyedRequest]keyedAnswer{}
		for _, k := range []keyedRequest{
			{"power", "PUT", "nodes/n1/states/power", `{"target":"rebooting"}`},
			{"provision", "PUT", "nodes/n1/states/provision", `{"target":"manage"}`},
			{"allocation", "POST", "allocations", `{"resource_class":"small"}`},
			{"job", "POST", "x/bulk", fmt.Sprintf(job, false, "on", "null")},
			{"job with a UUID", "POST", "x/bulk", fmt.Sprintf(job, true, "off", `"`+uuid.NewString()+`"`)},
			{"later power", "PUT", "nodes/n1/states/power", `{"target":"power off"}`},
		} {
			firsts[k] = k.race(t, cs)
			time.Sleep(3 * time.Second)
		}

		_, text := ask(t, cs[0], "GET", "/v1/nodes/n1", "")
		var survivor *Conductor
		for _, c := range cs {
			if c.cfg.Name == field(text, "conductor") {
				stop(t, c)
			} else {
				survivor = c
			}
		}
		time.Sleep(5 * time.Second)

		for k, first := range firsts {
			again := k.send(t, survivor)
			assert.Equal(t, keyedAnswer{first.status, "replayed", first.location, again.body}, again, k.key)
			assert.Equal(t, field(first.body, "uuid"), field(again.body, "uuid"), k.key)
		}
		time.Sleep(time.Second)

		_, after := ask(t, survivor, "GET", "/v1/nodes/n1", "")
		assert.NotEqual(t, field(text, "conductor"), field(after, "conductor"))
		assert.Equal(t, "power off", field(after, "power_state"))
		assert.Len(t, survivor.jobs.List(), 2)
		assert.Equal(t, 1, survivor.store.Len(persistence.KindAllocation))
	})
}

func TestARepeatedDeploymentSparesTheReleasedMachine(t *testing.T) { // R6
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, nil)
		name := r.available(0, "direct")
		body := fmt.Sprintf(`{"image":%q,"checksum":%q}`, r.url, r.sum)
		requests := []keyedRequest{
			{"deploy", "POST", "x/nodes/" + name + "/deploy", body},
			{"unchanged", "POST", "x/nodes/" + name + "/deploy", body},
			{"rebuild", "POST", "x/nodes/" + name + "/rebuild", body},
		}

		var firsts []keyedAnswer
		for i, status := range []int{202, 200, 202} {
			firsts = append(firsts, requests[i].race(t, []*Conductor{r.c}))
			require.Equal(t, status, firsts[i].status)
			r.settles(name, "active")
		}
		r.move(name, "deleted", "", "available")

		for i, want := range firsts {
			want.fate = "replayed"
			assert.Equal(t, want, requests[i].send(t, r.c))
		}
		r.settles(name, "available")
	})
}

func TestWhatAKeyRefuses(t *testing.T) { // R6
	onFakeClock(t, func(t *testing.T) {
		c, ctx := start(t, settings(t)), t.Context()
		u := newJobUser(t, c)
		power := func(key, name, target string) keyedAnswer {
			defer time.Sleep(time.Second)
			return keyedRequest{key, "PUT", "nodes/" + name + "/states/power", `{"target":"` + target + `"}`}.send(t, c)
		}

		assert.Equal(t, 404, power("k", "n1", "power on").status)
		u.enroll(nil, "n1", "n2")
		assert.Equal(t, 202, power("k", "n1", "power on").status, "a refusal does not use the key up")
		assert.Equal(t, "replayed", power(`"k"`, "n1", "power on").fate)
		assert.Equal(t, 422, power("k", "n1", "power off").status)
		assert.Equal(t, 422, power("k", "n2", "power on").status)
		assert.Contains(t, power("k", "n2", "power on").body, `"Unprocessable Content"`)
		assert.Equal(t, keyedAnswer{status: 202, location: "/v1/nodes/n1/states", fate: "ignored"}, power(`""`, "n1", "power on"))
		assert.Equal(t, 400, power(strings.Repeat("k", 256), "n1", "power on").status)
		assert.Equal(t, keyedAnswer{status: 202, location: "/v1/nodes/n1/states"}, power("", "n1", "power off"))
		assert.Equal(t, "ignored", keyedRequest{"k", "POST", "chassis", "{}"}.send(t, c).fate)
		assert.Equal(t, 1, c.store.Len(persistence.KindReceipt))

		wanted := client.Allocation{ResourceClass: "small"}
		made, err := u.IdempotencyKey("a").CreateAllocation(ctx, wanted)
		require.NoError(t, err)
		require.NoError(t, u.DeleteAllocation(ctx, made.UUID))
		assert.Equal(t, 410, statusOf(u.IdempotencyKey("a").CreateAllocation(ctx, wanted)))

		backfill := keyedRequest{"b", "POST", "allocations", `{"node":"n1"}`}.send(t, c)
		assert.Equal(t, 409, backfill.status, backfill.body)
		assert.Zero(t, c.store.Len(persistence.KindAllocation))

		q := client.JobRequest{Selector: "n1 maintenance=false", Verb: "maintenance", Target: "on"}
		job, err := u.IdempotencyKey("j").CreateJob(ctx, q)
		require.Equal(t, "n1:succeeded", u.results(job, err))
		again, err := u.IdempotencyKey("j").CreateJob(ctx, q)
		require.NoError(t, err)
		assert.Equal(t, job.UUID, again.UUID)

		q.UUID = job.UUID
		_, err = u.CreateJob(ctx, q)
		assert.Equal(t, errcode.JobExists, client.CodeOf(err), "its selector finds nothing any more")
	})
}

func TestARefusedRepeatStopsItsFirstRequest(t *testing.T) { // R6
	onFakeClock(t, func(t *testing.T) {
		c := start(t, settings(t))
		powerOn := func(repeat string) int {
			q, _ := http.NewRequest("PUT", c.APIURL()+"/v1/nodes/n1/states/power", strings.NewReader(`{"target":"power on"}`))
			q.Header.Set("X-OpenStack-Ironic-API-Version", "latest")
			q.Header.Set("Idempotency-Key", "k")
			q.Header.Set("Ferrite-Repeat", repeat)
			r, err := http.DefaultClient.Do(q)
			require.NoError(t, err)
			require.NoError(t, r.Body.Close())
			return r.StatusCode
		}

		require.Equal(t, 404, powerOn("1"))
		newJobUser(t, c).enroll(nil, "n1")
		assert.Equal(t, 404, powerOn(""), "the first request, which was delayed")
		assert.Equal(t, 202, powerOn("2"), "a later repeat is judged anew")
		assert.Equal(t, 202, powerOn(""))
	})
}

func TestAKeyBelongsToItsCaller(t *testing.T) { // R6
	cfg, identity, ctx := settings(t), keystonetest.Start(t), t.Context()
	cfg.AuthStrategy, cfg.Keystone.AuthURL = "keystone", identity.URL
	cfg.Keystone.User, cfg.Keystone.Password, cfg.Keystone.Project = "service@service", keystonetest.Password, "service"
	c := start(t, cfg)
	as := func(user string) jobUser { return newJobUser(t, c, client.WithToken(identity.Token(user))) }

	for _, user := range []string{"member@blue", "admin@blue", "member@red", "member@blue"} {
		_, err := as(user).IdempotencyKey("k").CreateAllocation(ctx, client.Allocation{ResourceClass: "small"})
		require.NoError(t, err)
	}
	assert.Equal(t, 3, c.store.Len(persistence.KindAllocation))

	admin := as("admin@system")
	admin.enroll(map[string]any{"lessee": "blue-id"}, "n1")
	switchOn := func(user string) error { return as(user).IdempotencyKey("p").SetPower(ctx, "n1", node.PowerOn, 0) }
	require.NoError(t, switchOn("member@blue"))
	require.Equal(t, "n1:succeeded", admin.run("n1", "patch", "", client.Op{Op: "remove", Path: "/lessee"}))
	require.NoError(t, switchOn("member@blue"), "the repeat of a former lessee")
	assert.Equal(t, 404, client.Status(switchOn("admin@blue")))
}

func TestAReceiptIsSealedAndSurvivesRotationAndRestart(t *testing.T) { // L3, R6
	cfg := settings(t)
	cfg.KeyFile = keyFile(t, filepath.Join(t.TempDir(), "key"), clusterkey.New(), clusterkey.New())
	keys, err := clusterkey.ReadAll(cfg.KeyFile)
	require.NoError(t, err)
	cfg.Key, cfg.Keys = keys[0], keys[1:]
	c := start(t, cfg)
	k := keyedRequest{"k", "POST", "allocations", `{"resource_class":"small"}`}
	first := k.send(t, c)

	require.NoError(t, c.keys.RotateKey(t.Context(), "", ""))
	testwait.Until(t, "it has rotated", func() bool { return c.keys.KeyStatus(t.Context()).Rotating == "" })
	stop(t, c)

	report, err := archive.CheckDir(cfg.DataDir, keys[1:], nil)
	require.NoError(t, err)
	require.NoError(t, report.Err())
	assert.Equal(t, 1, report.Secrets)

	cfg.Key, cfg.Keys = keys[1], nil
	again := k.send(t, start(t, cfg))
	assert.Equal(t, keyedAnswer{201, "replayed", first.location, again.body}, again)
}

func TestAKeyedRequestWaitsForTheLockAndReachesTheFamily(t *testing.T) { // R6
	onGateRig(t, 2, withoutCleaning, func(r *guardRig) {
		t := r.t
		parent, child := r.parentOfTenant()
		u := newJobUser(t, r.c)
		n, err := u.GetNode(t.Context(), parent)
		require.NoError(t, err)
		switchOff := func() error {
			return u.IfMatch(n.ETag).IdempotencyKey("off").SetPower(t.Context(), parent, node.PowerOff, 0)
		}

		require.True(t, u.IfMatch(n.ETag).HonorsKeys(t.Context()))
		require.NoError(t, switchOff())
		time.Sleep(time.Minute)
		assert.False(t, r.bmcs.BMC(0).Power() || r.bmcs.BMC(1).Power())

		require.NoError(t, u.SetPower(t.Context(), child, node.PowerOn, 0))
		time.Sleep(time.Minute)
		r.bmcs.BMC(1).SetLatency(50 * time.Millisecond)
		for range 2 { // the second one waits for the lock
			require.NoError(t, u.SetPower(t.Context(), child, node.PowerOn, 0))
		}

		require.NoError(t, switchOff(), "its If-Match is outdated by now")
		time.Sleep(time.Minute)
		assert.True(t, r.bmcs.BMC(0).Power() && r.bmcs.BMC(1).Power())
		assert.Equal(t, 4, r.c.store.Len(persistence.KindReceipt))
	})
}
