// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/testkit/slow"
)

func TestAFleetIsKeptOffAndRestored(t *testing.T) { // P15
	slow.Test(t, "it waits for a real conductor")
	conductorWithNodes(t, 4)
	succeeds(t, "node power on n[1-4] --wait")
	succeeds(t, "node power off n2 --wait")
	succeeds(t, "node maintenance on n3 --reason fan")
	succeeds(t, "node set n4 disable_power_off=true")

	for _, row := range [][2]string{
		{"on n1 --keep-off heat", "^2\n.*only with off"},
		{"off n1 --keep-off --yes", "^2\n.*wanted a reason"},
		{"soft-off --select n* --keep-off --force-after 2m", "^2\n.*wanted a reason"},
		{"off n1 --force-after 1m", "^2\n.*only with soft-off"},
		{"soft-off n[1-4] --keep-off heat --force-after 1m --yes", `(?s)^1\nkept off: n\[1-3\]\nn4 failed: it still runs.*disable_power_off`},
		{"on n1", `^1\n.*"heat".*ferrite node power restore n1`},
		{"off n1 --keep-off smoke --yes", "^0\nkept off: n1"},
		{"restore n[1-4]", `(?s)^1\n.*"heat" and "smoke".*--reason`},
		{"restore n[1-4] --reason smoek", `(?s)^1\n.*no stop has the reason`},
		{"restore n[1-2] --reason smoke --wait", `(?s)^0\n.*still kept off: n1\n.*"heat".*`},
		{"restore n[1-4]", `(?s)^0\nleft off: n2\n.*did not run.*left off: n3\n.*power on 'n3'.*power on: n\[1,4\]`},
		{"restore n1", "^0\nnot kept off: n1"},
		{"on --select stayed_off=true", `(?s)^1\n.*n3.*start it by its name`},
	} {
		assert.Regexp(t, row[1], transcript("node power "+row[0]), row[0])
	}
}

func TestAStopWithoutAQuorumSaysThatNothingWasStopped(t *testing.T) { // P15
	slow.Test(t, "the command waits for an election")
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Ferrite-Unchanged", "1")
		http.Error(w, "There is no leader.", http.StatusServiceUnavailable)
	}))
	defer api.Close()
	for _, targets := range []string{"--select *", "n1"} {
		assert.Regexp(t, "(?s)^1\n.*no machine was stopped", transcript("node power off "+targets+" --keep-off heat --yes --timeout 2s --api "+api.URL))
	}
}
