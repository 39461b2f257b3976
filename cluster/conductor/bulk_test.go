// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"

	"ferrite/client"
	"ferrite/internal/openstack/keystone/keystonetest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/archive"
)

// jobUser runs jobs through the API.
type jobUser struct {
	*client.Client
	t *testing.T
}

func newJobUser(t *testing.T, c *Conductor, opts ...client.Option) jobUser {
	t.Helper()
	api := newClient(t, c.APIURL(), append(opts, client.WithExtensions(), client.WithPoll(20*time.Millisecond))...)
	t.Cleanup(api.Close)
	return jobUser{api, t}
}

func (u jobUser) enroll(fields map[string]any, names ...string) {
	for _, name := range names {
		_, err := u.CreateNode(u.t.Context(), client.NewNode{Name: name, Driver: "fake-hardware", Fields: fields})
		require.NoError(u.t, err)
	}
}

// results waits for a job and returns "name:state[:status]" for each node.
func (u jobUser) results(job *client.Job, err error) string {
	u.t.Helper()
	require.NoError(u.t, err)
	testwait.Until(u.t, "the end of the job", func() bool { j, err := u.GetJob(u.t.Context(), job.UUID); return err == nil && j.Finished() })
	var out []string
	for n, err := range u.JobNodes(u.t.Context(), job.UUID) {
		require.NoError(u.t, err)
		out = append(out, strings.TrimSuffix(fmt.Sprintf("%s:%s:%d", n.Name, n.State, n.Status), ":0"))
	}
	return strings.Join(out, " ")
}

func (u jobUser) run(selector, verb, target string, ops ...client.Op) string {
	u.t.Helper()
	return u.results(u.CreateJob(u.t.Context(), client.JobRequest{Selector: selector, Verb: verb, Target: target, Patch: ops}))
}

func (u jobUser) selected(selector string) string {
	nodes, err := u.ListNodes(u.t.Context(), client.Query{PageSize: 2, Filter: map[string]string{"selector": selector}})
	require.NoError(u.t, err)
	var names []string
	for _, n := range nodes {
		names = append(names, n.Name)
	}
	return strings.Join(names, " ")
}

// paused starts a job that sets maintenance on its first node and then pauses for an hour.
func (u jobUser) paused() *client.Job {
	job, err := u.CreateJob(u.t.Context(), client.JobRequest{Selector: "*", Verb: "maintenance", Target: "on", JobOptions: client.JobOptions{WaveSize: 1, Interval: 3600}})
	require.NoError(u.t, err)
	testwait.Until(u.t, "the first wave", func() bool { j, err := u.GetJob(u.t.Context(), job.UUID); return err == nil && j.Counts.Succeeded == 1 })
	return job
}

func statusOf[T any](_ T, err error) int { return client.Status(err) }

func TestJobVerbs(t *testing.T) {
	c := start(t, settings(t))
	u, ctx := newJobUser(t, c), t.Context()
	u.enroll(nil, "n1", "n2", "n3")
	assert.Equal(t, "n3:succeeded n1:succeeded n9:failed:404", u.run("n3 n[1,9]", "provision", "manage"))
	assert.Equal(t, "n1:succeeded n2:failed:400 n3:succeeded", u.results(u.CreateJob(ctx, client.JobRequest{
		Selector: "*", Verb: "provision", Target: "provide", JobOptions: client.JobOptions{DryRun: true, WaveSize: 1, Interval: 3600, MaxFailures: new(0)},
	})))
	assert.Equal(t, "n1 n3", u.selected("state=manageable"))
	assert.Equal(t, "n2:succeeded", u.run("n[1-9] state=enroll", "power", "power on"))
	assert.Equal(t, "n2", u.selected("power=on"))

	assert.Equal(t, "n1:succeeded n2:succeeded n3:succeeded n4:failed:404", u.run("n[1-4]", "patch", "",
		client.Op{Op: "add", Path: "/extra/rack", Value: 7}, client.Op{Op: "add", Path: "/driver_info/ipmi_password", Value: "hunter2"}))
	assert.Equal(t, "n1 n2 n3", u.selected("extra.rack>6"))
	c.store.Nodes(nil, func(n *node.Node) bool { return assert.Equal(t, "hunter2", n.DriverInfo["ipmi_password"]) })
	var backup bytes.Buffer
	_, err := c.store.Backup(&backup)
	require.NoError(t, err)
	_, jobs := ask(t, c, "GET", "/v1/x/bulk", "")
	assert.NotContains(t, backup.String()+jobs, "hunter2") // L3

	job := u.paused()
	assert.Equal(t, 409, statusOf(u.RetryJob(ctx, job.UUID, client.JobOptions{})), "still running")
	assert.Equal(t, "n1:succeeded n2:skipped n3:skipped", u.results(u.CancelJob(ctx, job.UUID)))
	assert.Equal(t, "n1", u.selected("maintenance=true"))
	_, page := ask(t, c, "GET", "/v1/x/bulk/"+job.UUID+"/nodes?state=skipped&limit=1", "")
	assert.Regexp(t, `marker=1.*state=skipped.*"name":"n2"`, page)
	assert.Equal(t, "n2:succeeded n3:succeeded", u.results(u.RetryJob(ctx, job.UUID, client.JobOptions{WaveSize: 2})))
	assert.Equal(t, 409, statusOf(u.RetryJob(ctx, job.UUID, client.JobOptions{})), "already retried")
	assert.Equal(t, 409, statusOf(u.CreateJob(ctx, client.JobRequest{Selector: "*", Verb: "delete", JobOptions: client.JobOptions{UUID: job.UUID}})))
	assert.Equal(t, "n1:succeeded", u.run("n1", "maintenance", "off"))
	assert.Equal(t, "n2 n3", u.selected("maintenance=true"))

	for _, row := range [][2]string{
		{`"verb":"delete"`, "parameter: selector"},
		{`"verb":"delete","selector":""`, "is empty"},
		{`"verb":"delete","selector":"x*"`, "matches no node"},
		{`"verb":"delete","selector":"*","dryrun":true`, "Unexpected arguments: dryrun"},
		{`"verb":"delete","selector":"*","target":"n1"`, "takes no target"},
		{`"verb":"delete","selector":"*","interval":5`, "wanted a wave_size"},
		{`"verb":"delete","selector":"*","concurrency":0`, "from 1 to 10000"},
		{`"verb":"delete","selector":"n* !n22"`, "no such node"},
		{`"verb":"reboot"`, "Invalid verb"},
		{`"verb":"power","target":"on"`, "power on"},
		{`"verb":"power","target":"power on","args":{"target":"power off"}`, "Unexpected arguments: target"},
		{`"verb":"provision","target":"clean"`, "clean_steps"},
		{`"verb":"patch","patch":[{"op":"move"}]`, "op"},
	} {
		code, text := ask(t, c, "POST", "/v1/x/bulk", "{"+row[0]+"}")
		assert.Equal(t, 400, code, row[0])
		assert.Contains(t, text, row[1])
	}
	code, _ := get(t, c.APIURL()+"/v1/nodes?selector=n1")
	assert.Equal(t, 400, code) // P6

	assert.Equal(t, "n1:succeeded n2:succeeded n3:succeeded", u.run("*", "delete", ""))
	assert.Zero(t, c.store.Len(persistence.KindNode)+c.store.Len(persistence.KindTimeline))
}

func TestJobLeavesOutANodeThatNoLongerMatches(t *testing.T) { // J5
	c := start(t, settings(t))
	u, ctx := newJobUser(t, c), t.Context()
	u.enroll(nil, "n1", "n2", "n3")
	job, err := u.CreateJob(ctx, client.JobRequest{
		Selector: strings.Repeat("n1 ", 200) + "n* state=enroll", // longer than the selector that a job shows
		Verb:     "power", Target: "power on", JobOptions: client.JobOptions{WaveSize: 1, Interval: 3600},
	})
	require.NoError(t, err)
	testwait.Until(t, "the first wave", func() bool { j, err := u.GetJob(ctx, job.UUID); return err == nil && j.Counts.Succeeded == 1 })
	require.Equal(t, "n2:succeeded", u.run("n2", "provision", "manage"))
	u.results(u.CancelJob(ctx, job.UUID))
	job, err = u.RetryJob(ctx, job.UUID, client.JobOptions{WaveSize: 2})
	assert.Equal(t, "n2:failed:412 n3:succeeded", u.results(job, err))
	_, page := ask(t, c, "GET", "/v1/x/bulk/"+job.UUID+"/nodes", "")
	assert.Regexp(t, "no longer matches.*state=enroll", page)
	assert.Equal(t, "n1 n3", u.selected("power=on"))
	assert.Equal(t, "n1:succeeded n3:succeeded", u.run("power=on", "patch", "", client.Op{Op: "add", Path: "/extra/k", Value: 1}))
	assert.Equal(t, "n1:succeeded n3:succeeded", u.run("extra.k=1", "delete", ""))
}

func TestJobTicketIsGoodForOneCommit(t *testing.T) { // J1
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		cs := several(t, 2, func(int, *Config) {})
		code, text := ask(t, cs[0], "POST", "/v1/nodes", `{"name":"n1","driver":"fake-hardware"}`)
		require.Equal(t, 201, code, text)
		for i, c := range cs { // one of them sends the request to the other
			key := persistence.Key{Kind: persistence.KindJobItem, ID: fmt.Sprint("job/", i)}
			rev, err := c.store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key}}, Put: []persistence.Put{{Key: key, Value: &inventory.JobItem{}}}})
			require.NoError(t, err)
			n, _ := c.store.Holder("name/n1")
			meta := node.Meta{Ticket: node.Ticket{ID: key.ID, Rev: rev}}
			_, err = c.hop.Do(t.Context(), n.ID, meta, node.SetMaintenance{On: true, Reason: key.ID})
			require.NoError(t, err)
			_, err = c.hop.Do(t.Context(), n.ID, meta, node.SetPower{Target: node.Rebooting})
			require.ErrorContains(t, err, "already sent")
		}
	})
}

func TestJobDoesNotResumeFromABackup(t *testing.T) { // J3
	cfg := settings(t)
	cfg.Key = bytes.Repeat([]byte{7}, 32)
	c := start(t, cfg)
	u := newJobUser(t, c)
	u.enroll(nil, "n1", "n2")
	job := u.paused()
	var backup bytes.Buffer
	_, err := c.store.Backup(&backup)
	require.NoError(t, err)
	cfg.DataDir = t.TempDir()
	_, err = archive.Restore(bytes.NewReader(backup.Bytes()), archive.RestoreConfig{Dir: cfg.DataDir, Name: cfg.Name, Keys: [][]byte{cfg.Key}, Logger: cfg.Logger})
	assert.Equal(t, "n1:succeeded n2:skipped", newJobUser(t, start(t, cfg)).results(job, err))
}

func TestJobFollowsTheRoleOfItsCreator(t *testing.T) { // J4
	cfg := settings(t)
	cfg.AuthStrategy, cfg.HtpasswdFile, cfg.RolesFile = "http_basic", filepath.Join(t.TempDir(), "users"), filepath.Join(t.TempDir(), "roles")
	hash, err := bcrypt.GenerateFromPassword([]byte("pw"), bcrypt.MinCost)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(cfg.HtpasswdFile, fmt.Appendf(nil, "ada:%s\notto:%s\n", hash, hash), 0o600))
	require.NoError(t, os.WriteFile(cfg.RolesFile, []byte("ada:admin\notto:operator\n"), 0o600))
	c, ctx := start(t, cfg), t.Context()
	newJobUser(t, c, client.WithBasicAuth("ada", "pw")).enroll(nil, "n1", "n2")
	otto := newJobUser(t, c, client.WithBasicAuth("otto", "pw"))
	assert.Equal(t, 403, statusOf(otto.CreateJob(ctx, client.JobRequest{Selector: "*", Verb: "delete"})))
	assert.Equal(t, 403, statusOf(otto.CreateJob(ctx, client.JobRequest{Selector: "*", Verb: "patch", Patch: []client.Op{{Op: "add", Path: "/shard", Value: "a"}}})))

	job, _ := c.jobs.Get(otto.paused().UUID)
	require.NoError(t, os.WriteFile(cfg.RolesFile, []byte("ada:admin\notto:reader\n"), 0o600))
	status, _ := c.front.Load().SendJobRequest(ctx, job, "{}", inventory.JobTarget{UUID: "n2"}, node.Ticket{})
	assert.Equal(t, 403, status)
	assert.Equal(t, 403, statusOf(otto.CancelJob(ctx, job.UUID)))
}

func TestJobStaysInItsProject(t *testing.T) { // J4
	cfg, identity, ctx := settings(t), keystonetest.Start(t), t.Context()
	cfg.AuthStrategy, cfg.Keystone.AuthURL = "keystone", identity.URL
	cfg.Keystone.User, cfg.Keystone.Password, cfg.Keystone.Project = "service@service", keystonetest.Password, "service"
	c := start(t, cfg)
	as := func(user string) jobUser { return newJobUser(t, c, client.WithToken(identity.Token(user))) }
	admin, blue, red := as("admin@system"), as("member@blue"), as("admin@red")
	admin.enroll(map[string]any{"owner": "blue-id"}, "owned")
	admin.enroll(map[string]any{"owner": "red-id", "lessee": "blue-id"}, "leased")
	admin.enroll(map[string]any{"owner": "red-id"}, "foreign")
	assert.Equal(t, "owned:succeeded leased:succeeded", blue.run("*", "power", "power on"))
	assert.Equal(t, "owned", blue.selected(`last_error=""`), "a lessee may not read last_error")

	job, err := blue.CreateJob(ctx, client.JobRequest{Selector: "owned leased foreign", Verb: "provision", Target: "manage"})
	assert.Equal(t, "owned:succeeded leased:failed:403 foreign:failed:404", blue.results(job, err))
	assert.Equal(t, 403, statusOf(admin.RetryJob(ctx, job.UUID, client.JobOptions{})))
	assert.Equal(t, 404, statusOf(red.GetJob(ctx, job.UUID)))
	assert.Equal(t, 404, statusOf(red.CancelJob(ctx, job.UUID)))
	jobs, err := red.ListJobs(ctx)
	require.NoError(t, err)
	assert.Empty(t, jobs)
	assert.Equal(t, 403, statusOf(blue.Timeline(ctx, "leased", client.TimelineQuery{})))
}
