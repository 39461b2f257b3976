// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
	"ferrite/httpapi/internal/jobs"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
)

// outcome is what a request has caused, without the values that tell a job from a client.
type outcome struct {
	status     int
	code, text string
	audit      map[string]any
	messages   []node.Msg
}

func (c *cloud) outcomeOf(send func() (status int, code, text string)) (o outcome) {
	c.audit.Reset()
	c.owner.asked = nil
	o.status, o.code, o.text = send()
	o.messages = c.owner.asked
	require.NoError(c.t, json.Unmarshal(c.audit.Bytes(), &o.audit), "wanted one audit line")
	for _, key := range []string{"time", "remote", "request_id", "global_request_id", "job"} {
		delete(o.audit, key)
	}
	return o
}

// unserved is a cluster in which no conductor manages a node if that is set.
type unserved struct {
	members
	err *error
}

func (u unserved) Served(*node.Node) error { return *u.err }

func TestAJobIsJudgedAndAuditedLikeItsSingleRequest(t *testing.T) { // J4
	t.Parallel()
	var noHost error
	c := newCloud(t, func(cfg *httpapi.Config) { cfg.Members = unserved{err: &noHost} })
	c.owner.before = func(id string, _ node.Msg) (any, error, bool) {
		n, _ := c.store.Node(id)
		return n, noHost, true
	}

	callers := map[string]policy.Principal{
		sysAdmin:        {Role: policy.Admin, System: true},
		"reader@system": {Role: policy.Reader, System: true},
		"guest@system":  {System: true},
		"admin@blue":    {Role: policy.Admin, Project: "blue-id"},
		"reader@blue":   {Role: policy.Reader, Project: "blue-id"},
		"member@green":  {Role: policy.Member, Project: "green-id"},
		"admin@red":     {Role: policy.Admin, Project: "red-id"},
	}
	untested := slices.Collect(maps.Keys(jobs.Verbs))
	for _, x := range []struct{ verb, target, request, body string }{
		{inventory.JobPower, "power on", "PUT /states/power", `{"target":"power on","timeout":5}`},
		{inventory.JobProvision, "manage", "PUT /states/provision", `{"target":"manage"}`},
		{inventory.JobProvision, "clean", "PUT /states/provision", `{"target":"clean","runbook":"private"}`},
		{inventory.JobProvision, "clean", "PUT /states/provision", `{"target":"clean","clean_steps":[{"interface":"vendor","step":"send_raw"}]}`},
		{inventory.JobMaintenance, "on", "PUT /maintenance", `{"reason":"fan"}`},
		{inventory.JobMaintenance, "off", "DELETE /maintenance", ""},
		{inventory.JobPatch, "", "PATCH ", setField("driver_info/a", "1")},
		{inventory.JobDelete, "", "DELETE ", ""},
	} {
		untested = slices.DeleteFunc(untested, func(verb string) bool { return verb == x.verb })
		method, below, _ := strings.Cut(x.request, " ")
		for _, noHost = range []error{nil, &node.Error{Kind: node.NoHost, Text: "no conductor"}} {
			for user, who := range callers {
				single := c.outcomeOf(func() (int, string, string) {
					a := c.do(method, "/v1/nodes/"+sharedID+below, x.body, c.as(user), "Ferrite-Batch: 1")
					if a.StatusCode < 400 {
						return a.StatusCode, "", ""
					}
					return a.StatusCode, a.Header.Get("Ferrite-Error-Code"), node.Text(a.fault(t)["faultstring"])
				})

				stored, err := json.Marshal(struct {
					policy.Principal
					UserID string
				}{who, user + "-id"})
				require.NoError(t, err)
				job := &inventory.Job{User: user, Caller: string(stored), Spec: inventory.JobSpec{Verb: x.verb, Target: x.target}}
				ofJob := c.outcomeOf(func() (int, string, string) {
					status, refusal := c.api.SendJobRequest(t.Context(), job, x.body, inventory.JobTarget{UUID: sharedID}, node.Ticket{})
					if refusal == nil {
						return status, "", ""
					}
					return status, refusal.Code, refusal.Text
				})

				assert.Equal(t, single, ofJob, "%s: %v", user, x)
				if strings.HasPrefix(user, "reader") {
					assert.Equal(t, 403, ofJob.status, "%s: %v", user, x)
				}
			}
		}
	}
	assert.ElementsMatch(t, []string{inventory.JobFirmware, inventory.JobBaseline}, untested, "only those that are stored as provision jobs")
}
