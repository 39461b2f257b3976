// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

func TestDeployAndRebuildOutlastAConductorThatDies(t *testing.T) {
	slow.Test(t, "simulated machines boot several times")
	api := inspectedRack(t)
	address := os.Getenv("FERRITE_API")
	target, err := url.Parse(address)
	require.NoError(t, err)
	conductor := httputil.NewSingleHostReverseProxy(target)

	for _, row := range []struct{ verb, image string }{{"deploy", "a"}, {"rebuild", "b"}} {
		var tries atomic.Int32
		unsteady := intercepting(t, address, func(w http.ResponseWriter, r *http.Request) bool {
			if path.Base(r.URL.Path) != row.verb {
				return false
			}
			switch tries.Add(1) {
			case 1: // an election
				w.Header().Set("Ferrite-Unchanged", "1")
			case 2:
				conductor.ServeHTTP(httptest.NewRecorder(), r)
				w.Header().Set("Ferrite-Outcome-Unknown", "1")
			case 3:
				panic(http.ErrAbortHandler)
			default:
				return false
			}
			w.WriteHeader(http.StatusServiceUnavailable)
			return true
		})

		out := succeeds(t, "node "+row.verb+" n1 --image "+row.image+" --wait --yes --api "+unsteady)
		assert.Regexp(t, `(?s)^0\nactive: n1\n.*/dev/sda`, out)
		assert.EqualValues(t, 4, tries.Load())
		assert.Equal(t, row.image, readNode(t, api, "n1").InstanceInfo["image_name"])
	}
}

func TestMoreThanFiftyNodesAreInstalledByAJob(t *testing.T) {
	slow.Test(t, "simulated machines boot several times")
	api := inspectedRack(t)
	succeeds(t, "node enroll n[4-52] --driver fake-hardware --yes") // each of them refuses
	require.NoError(t, os.WriteFile("large", append([]byte("#!/bin/sh\n"), make([]byte, 200<<10)...), 0o600))

	for _, row := range []struct {
		line, want string
		jobs       int
	}{
		{"deploy n[3-52] --image a --wait", "active: n3\n", 0},
		{"deploy n[2-52] --image a --dry-run", "would be deployed: n2\n", 0},
		{"deploy n[2-52] --image a --watch", "active: n2\n", 0},
		{"deploy n[1-52] --image a --wait", `(?s)active: n1\n.*n\[4-52\] failed: its deploy interface is "fake".*\nn1 +- +/dev/sda`, 1},
		{"rebuild n[2-52] --image b --wait --hostname {name}.example -o json", `"end": "active",\s+"hostname": "n2.example"`, 2},
		{"rebuild n[2-52] --image a --wait --config-drive large", `active: n\[2-3\]\n`, 2},
		{"rebuild n[2-52] --image b --root-disk sda", `(?s)accepted: n\[2-3\]\n.*\nn2 +- +/dev/sda`, 3},
	} {
		assert.Regexp(t, row.want, transcript("node "+row.line+" --yes"), row.line)
		jobs, err := api.ListJobs(t.Context())
		require.NoError(t, err)
		assert.Len(t, jobs, row.jobs, row.line)
	}
}

func TestAnAnswerToARebuildDoesNotCoverANewerInstance(t *testing.T) { // J7
	slow.Test(t, "simulated machines boot several times")
	api := inspectedRack(t)
	succeeds(t, "node enroll n[4-52] --driver fake-hardware --yes")
	succeeds(t, "node deploy n[1-2] --image a --wait")
	assert.Contains(t, typeCommand(t, "node deploy n[1-52] --image a --wait").press("y\ny\n").end(1), "active: n3\n")

	for line, want := range map[string]string{
		"node rebuild n1 --image b":      "n1 failed: .*has changed since",
		"node rebuild n[1-52] --image b": "Nothing was done: node n1 has changed since the plan was shown",
	} {
		s := typeCommand(t, line)
		s.question()
		succeeds(t, "node rebuild n1 --wait")
		assert.Regexp(t, want, s.press("y\n").end(1), line)
		for _, name := range []string{"n1", "n2"} {
			assert.Equal(t, "a", readNode(t, api, name).InstanceInfo["image_name"], line)
		}
	}
}
