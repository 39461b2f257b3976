// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/errcode"
	"ferrite/internal/testkit/slow"
)

func TestARacksMaintenanceNamesOtherHoldsAndLeavesMayBeInUse(t *testing.T) { // G3
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 3)
	held := func() string { return succeeds(t, "node list --fold --select maintenance=true") }
	suspect := func() { require.NoError(t, api.Suspect(t.Context(), "n1", "wrong serial")) }
	const others = `(?s)n1: [^\n]*may be in use: "wrong serial".*n2: [^\n]*"DIMM, ticket 1"`

	suspect()
	for _, way := range []struct{ on, off string }{
		{"--select n*", "maintenance off --select n*"},
		{"n[1-3] --wave-size 3", "maintenance off n[1-3] --wave-size 3"},
		{"n[1-3]", "set n[1-3] maintenance=false"},
		{"n[1-3]", "set --select n* maintenance=false --wave-size 3"},
	} {
		require.NoError(t, api.SetMaintenance(t.Context(), "n2", "DIMM, ticket 1"))
		assert.Regexp(t, others, succeeds(t, "node maintenance on --reason switch "+way.on))
		assert.Contains(t, succeeds(t, "node list --fields maintenance_reason"), "DIMM, ticket 1; switch")

		assert.Regexp(t, others, transcript("node "+way.off+" --dry-run"))
		s := typeCommand(t, "node "+way.off)
		question := s.question()
		assert.Regexp(t, others, question)
		assert.NotContains(t, question, `"switch"`)
		s.press("\n").end(1)
		assert.Contains(t, held(), "n[1-3]")

		assert.Regexp(t, "(?s)^1\n.*n1 failed: The node stays in maintenance", transcript("node "+way.off))
		assert.Contains(t, held(), "n1\n")
	}

	for _, told := range []string{"n1", "n1 --wave-size 1", "--select n* --even-if-in-use", "n[1-3] --even-if-in-use --wave-size 3"} {
		suspect()
		succeeds(t, "node maintenance off "+told)
		assert.Contains(t, succeeds(t, "node list --fold --select maintenance=false"), "n[1-3]", told)
	}
}

func TestAScriptEndsItsMaintenanceByItsLatestReason(t *testing.T) { // G3
	slow.Costly(t)
	conductorWithNodes(t, 3)
	succeeds(t, "node maintenance on n3 --reason DIMM")

	for _, way := range []string{"", " --wave-size 3"} {
		succeeds(t, "node maintenance on n[1-3] --reason queued")
		succeeds(t, "node maintenance on n[1-3] --reason flashing"+way)
		assert.NotContains(t, transcript("node list --fold --select maintenance_reason=queued"), "n[1")
		succeeds(t, "node maintenance off --select maintenance_reason=flashing"+way)
		succeeds(t, "node maintenance off --select maintenance_reason=queued"+way)
		assert.Contains(t, succeeds(t, "node list --fold --select maintenance=false"), "n[1-2]\n")
	}
}

func TestSelectingByAReasonEndsOnlyThatReason(t *testing.T) { // G3
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 3)
	succeeds(t, "node maintenance on n[1-2] --reason DIMM")

	for _, off := range []string{
		"maintenance off --select maintenance_reason=100%",
		"maintenance off --select maintenance_reason=100% --wave-size 3",
		"maintenance off --select maintenance_reason=*0% --even-if-in-use",
		"set maintenance=false --select maintenance_reason=100%",
		"set maintenance=false --select maintenance_reason=100% --wave-size 3",
	} {
		succeeds(t, "node maintenance on n[1-3] --reason 100%")
		assert.Regexp(t, `n\[1-2\]: The node stays in maintenance[^\n]*"DIMM"`, succeeds(t, "node "+off), off)

		for name, reason := range map[string]string{"n1": "DIMM", "n2": "DIMM", "n3": ""} {
			n, err := api.GetNode(t.Context(), name)
			require.NoError(t, err)
			require.Equal(t, reason, n.MaintenanceReason, off)
			require.Equal(t, reason != "", n.Maintenance, off)
		}
	}
}

func TestTheAdviceForMachinesThatMayBeInUseWorks(t *testing.T) { // G3
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 2)
	succeeds(t, "node provision manage n[1-2] --wait")
	advice := regexp.MustCompile(`ferrite (node maintenance off) '(.*)'(.*)`)

	for _, request := range []string{"node provision provide n[1-2] --wait", "node provision deploy n[1-2] --wait"} {
		require.NoError(t, api.Suspect(t.Context(), "n1", "wrong serial"))
		require.NoError(t, api.Suspect(t.Context(), "n2", "wrong serial"))
		refused := transcript(request)
		found := advice.FindStringSubmatch(refused)
		require.NotNil(t, found, refused)
		succeeds(t, found[1]+" "+found[2]+found[3])
		succeeds(t, request)
	}

	succeeds(t, "node provision undeploy n1 --wait")
	succeeds(t, "node power on n1 --wait")
	require.NoError(t, api.Suspect(t.Context(), "n1", "it runs"))
	require.ErrorContains(t, api.UnsetMaintenance(t.Context(), "n1"), `"ferrite node maintenance off n1"`)
	succeeds(t, "node maintenance off n1")
}

func TestOneReasonEndsOnTheGivenNodes(t *testing.T) { // G3
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 4)
	const odd = `2.5"*,`
	reasons := func() (all []string) {
		for _, name := range []string{"n1", "n2", "n3", "n4"} {
			n, err := api.GetNode(t.Context(), name)
			require.NoError(t, err)
			all = append(all, n.MaintenanceReason)
		}
		return all
	}

	for _, targets := range []string{"n[1-3]", "n[1-3] --wave-size 3", "--select n[1-3]"} {
		succeeds(t, "node maintenance off n[1-4]")
		succeeds(t, "node maintenance on n1 --reason "+odd)
		succeeds(t, "node maintenance on n2 --reason DIMM")
		succeeds(t, "node maintenance on n[2-4] --reason "+odd)
		succeeds(t, "node maintenance on --select n2 --reason fan")

		assert.NotContains(t, succeeds(t, "node maintenance off --dry-run --reason "+odd+" "+targets), "would end")
		said := succeeds(t, "node maintenance off --reason "+odd+" "+targets)
		assert.Contains(t, said, "maintenance off: n[1,3]\nstill in maintenance: n2\n", targets)
		assert.Equal(t, []string{"", "DIMM; fan", "", odd}, reasons(), targets)
	}

	assert.Contains(t, succeeds(t, "node maintenance off --select maintenance_reason=*fan*"), "still in maintenance: n2")
	assert.Contains(t, succeeds(t, "node maintenance off n2 --reason DIMM"), "maintenance off: n2")
}

func TestAScriptLeavesTheReasonOfATechnician(t *testing.T) { // G3
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 3)
	succeeds(t, "node maintenance on n1 --reason DIMM")
	keepsIt := func(line string) {
		t.Helper()
		n, err := api.GetNode(t.Context(), "n1")
		require.NoError(t, err)
		require.Equal(t, "DIMM", n.MaintenanceReason, line)
	}

	for _, line := range []string{"off n1 --reason=", "off n[1-3] --reason=", "on n1 --reason="} {
		assert.Regexp(t, "^2\n.*--reason is empty", transcript("node maintenance "+line))
		keepsIt(line)
	}

	for _, targets := range []string{"n1", "n[1-3]", "n[1-3] --wave-size 3", "--select n*", "n[1-3] --even-if-in-use", "n1 --dry-run"} {
		assert.Regexp(t, `(?s)^1\n.*does not have the reason "DIM"`, transcript("node maintenance off --reason DIM "+targets), targets)
		keepsIt(targets)
	}
	assert.Equal(t, errcode.UnknownReason, client.CodeOf(api.EndMaintenanceReason(t.Context(), "n1", "DIM", false)))

	assert.NotContains(t, succeeds(t, "node maintenance on n1 --reason patch"), "warning")
	assert.Contains(t, succeeds(t, "node maintenance off n1 --reason patch"), "still in maintenance: n1")
	keepsIt("after on and off")

	for _, way := range []string{"", " --wave-size 3"} {
		succeeds(t, "node maintenance on n2 --reason patch")
		assert.Contains(t, succeeds(t, "node maintenance off n[1-3] --reason patch"+way), "maintenance off: n[2-3]\nstill in maintenance: n1\n")
		assert.Contains(t, succeeds(t, "node maintenance off n[2-3] --reason patch"+way), "maintenance off: n[2-3]", "a repeat")
		keepsIt(way)
	}
}

func TestTimeoutBoundsTheMaintenanceOfOneNode(t *testing.T) {
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // only then does the server notice that the client has gone
		<-r.Context().Done()
	}))
	defer silent.Close()

	began := time.Now()
	for _, verb := range []string{"on", "off"} {
		assert.Contains(t, transcript("node maintenance "+verb+" n1 --reason fan --timeout 50ms --api "+silent.URL), "timeout 50ms")
	}
	assert.Less(t, time.Since(began), 25*time.Second, "a plan alone may take 30 s")
}
