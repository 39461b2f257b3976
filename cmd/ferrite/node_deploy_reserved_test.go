// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/testkit/slow"
)

func TestASelectorDeploysNoReservedNode(t *testing.T) {
	slow.Test(t, "simulated machines boot three times")
	api := inspectedRack(t)
	succeeds(t, "node set n[1-3] resource_class=large")
	succeeds(t, "allocation create train-1 n1 --resource-class large")

	assert.Regexp(t, `(?s)would be deployed: n\[2-3\]\n.*Left out, n1: It is reserved as train-1`, succeeds(t, "node deploy --select n* --image a --dry-run"))
	assert.Regexp(t, "(?s)^1\n.*deploy a reserved node by its name", transcript("node deploy --select n1 --image a"))
	assert.Contains(t, succeeds(t, "node deploy n1 --image a --dry-run"), "n1: It is reserved as train-1")

	_, listed, _ := ferrite(strings.Fields("node deploy --select n[1-2] --image a --dry-run -o json")...)
	assert.JSONEq(t, `[{"node": "n2", "ok": true, "end": "would be deployed", "root_disk": "/dev/sda (10 GiB, sata, Simulated disk, serial SIM000001)"},
		{"node": "n1", "ok": false, "left_out": true, "code": "reserved", "retry": "no", "error": "It is reserved as train-1."}]`, listed)
	assert.Contains(t, succeeds(t, "node deploy --select n* --image a --allow reserved --dry-run"), "would be deployed: n[1-3]")

	deployment := map[string]any{"deployment": client.Deployment{Image: "a"}}
	plan, err := api.Plan(t.Context(), client.JobRequest{Selector: "state=available", Verb: "provision", Target: "active", Args: deployment})
	require.NoError(t, err)
	assert.Contains(t, plan.Warnings, "n1: It is reserved as train-1.")

	// A colleague is faster, after the nodes were selected and before their turn.
	reservedBefore := func(path, name string) string {
		reserve := sync.OnceFunc(func() { succeeds(t, "allocation create for-"+name+" "+name+" --resource-class large") })
		return " --api " + intercepting(t, os.Getenv("FERRITE_API"), func(_ http.ResponseWriter, r *http.Request) bool {
			if r.URL.Path == path {
				reserve()
			}
			return false
		})
	}
	assert.Regexp(t, "^1\nn2 failed: .*reserved and was left alone", transcript("node deploy --select n2 --image a"+reservedBefore("/v1/x/nodes/n2/deploy", "n2")))
	succeeds(t, "allocation delete for-n2")
	job := strings.Fields(succeeds(t, "node deploy --select n* --image a --detach"+reservedBefore("/v1/x/bulk", "n3")))[1]
	assert.Contains(t, succeeds(t, "job show --wait "+job), "1 succeeded: n2")

	s := typeCommand(t, "node deploy n1 --image a --wait")
	assert.Contains(t, s.question(), "n1: It is reserved as train-1")
	assert.Contains(t, s.press("y\n").end(0), "active: n1")
	assert.Contains(t, activeNodes(), "n[1-2]")
}
