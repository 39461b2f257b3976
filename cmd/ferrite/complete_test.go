// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"ferrite/internal/testkit/slow"
)

// fewNodes is an API with three nodes and two conductors.
func fewNodes(t *testing.T) {
	t.Helper()
	answers := map[string]string{
		"/v1/nodes":        `{"nodes": [{"name": "r01n01"}, {"name": "r01n02"}, {"uuid": "7d7f8a5e-0000-4000-8000-000000000001", "name": null}]}`,
		"/v1/nodes/r01n01": `{"name": "r01n01"}`,
		"/v1/x/cluster":    `{"members": [{"name": "c2"}, {"name": "c1"}]}`,
	}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, there := answers[r.URL.Path]
		if !there {
			w.WriteHeader(http.StatusNotFound)
			body = `{"error_message": "{\"faultcode\": \"Client\", \"faultstring\": \"Node could not be found.\"}"}`
		}
		_, _ = io.WriteString(w, body)
	}))
	t.Cleanup(s.Close)
	t.Setenv("FERRITE_API", s.URL)
}

// TestTabKnowsVerbsEnumsAndNames: completion offers valid next words, and never falls back to file names.
func TestTabKnowsVerbsEnumsAndNames(t *testing.T) {
	slow.Costly(t)
	fewNodes(t)
	for line, want := range map[string]string{
		"node power ":                     "restore End --keep-off, and start the machines that ran on off reboot soft-off soft-reboot",
		"node power on ":                  "r01n01 r01n02 7d7f8a5e-0000-4000-8000-000000000001",
		"node power on r01n01 r01n0":      "r01n01 r01n02",
		"node show r":                     "r01n01 r01n02",
		"node logs r01n01 ":               "",
		"node provision un":               "undeploy unhold unrescue",
		"node boot-device ":               "show pxe disk cdrom bios safe",
		"node list --power-state ":        "on off unknown",
		"node list -o ":                   "table json yaml csv ansible ansible-json",
		"node list --fields name,last_":   "name,last_error",
		"node enroll --driver ":           "fake-hardware idrac ipmi manual-management redfish",
		"cluster drain ":                  "c1 c2",
		"cluster members ":                "",
		"serve --log-level ":              "debug info warn error",
		"notifications replay --from 1 x": "",
		"notifications tail --subject ":   "",
		"serve --conductor-group ":        "",
	} {
		code, out, errOut := ferrite(append([]string{"__complete"}, strings.Split(line, " ")...)...)
		words, directive, _ := strings.Cut(out, ":")
		if got := strings.Join(strings.Fields(words), " "); code != 0 || got != want || strings.TrimSpace(directive) != "4" {
			t.Errorf("%q: %d, %q, directive %q: wanted %q and no files\n%s", line, code, got, directive, want, errOut)
		}
	}
	for _, line := range []string{"restore ", "serve --tls-ca ", "serve --data-dir ", "node list --password-file ", "serve --config ", "bench sync --out "} {
		if _, out, _ := ferrite(append([]string{"__complete"}, strings.Split(line, " ")...)...); out != ":0\n" {
			t.Errorf("%q wants a file, and completes %q", line, out)
		}
	}
	if _, out, _ := ferrite("__complete", "sim", "--fault", "slow=0.1,gar"); out != "slow=0.1,garbage=\n:6\n" {
		t.Errorf("the simulator's faults are completed by %q", out)
	}
}

// TestNamesWithOtherZeros: the usual cause of unknown names is reported, with an existing name.
func TestNamesWithOtherZeros(t *testing.T) {
	fewNodes(t)
	for names, want := range map[string]string{
		"r01n[1-3]": "power on failed for 3 of 3 nodes, since there is no r01n[1-3]: there is r01n01",
		"r99n99":    `power on failed for 1 node, since there is no r99n99: "ferrite node list --fold" lists the nodes`,
	} {
		if code, _, errOut := ferrite("node", "power", "on", names); code != exitFailed || !strings.Contains(errOut, want) {
			t.Errorf("%s: %d %s, wanted %s", names, code, errOut, want)
		}
	}
}

// TestWhyNodesFailed: only missing nodes are reported as missing, and a refusal does not point to a record that lacks it.
func TestWhyNodesFailed(t *testing.T) {
	for text, want := range map[string]struct {
		status int
		text   string
	}{
		"Node r01n01 could not be found.":                           {http.StatusNotFound, "1 node, since there is no r01n01: "},
		"No valid host was found. Reason: No conductor service ...": {http.StatusNotFound, "1 node\n"},
		"Conductor c1 waits for c2 and c3.":                         {http.StatusServiceUnavailable, "1 node\n"},
	} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodGet && !strings.HasPrefix(text, "Node ") {
				_, _ = io.WriteString(w, `{"name": "r01n01"}`)
				return
			}
			w.WriteHeader(want.status)
			_, _ = io.WriteString(w, `{"error_message": "{\"faultcode\": \"Client\", \"faultstring\": \"`+text+`\"}"}`)
		}))
		code, out, errOut := ferrite("node", "power", "on", "r01n01", "--api", s.URL)
		if code != exitFailed || !strings.Contains(out, text) || !strings.Contains(errOut, "power on failed for "+want.text) {
			t.Errorf("%s: %d %s%s, wanted %s", text, code, out, errOut, want.text)
		}
		s.Close()
	}
}

// TestANodeThatNobodyServesIsThere: an unserved node is not reported as missing.
func TestANodeThatNobodyServesIsThere(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusNotFound)
		_, _ = io.WriteString(w, `{"error_message": "{\"faultstring\": \"No valid host was found. Reason: No conductor service registered which supports driver ipmi.\"}"}`)
	}))
	defer s.Close()
	for _, verb := range []string{"sensors", "events"} {
		if code, _, errOut := ferrite("node", verb, "m2", "--api", s.URL); code != exitFailed || !strings.Contains(errOut, "No valid host") || strings.Contains(errOut, "lists the nodes") {
			t.Errorf("%s: %d %s: wanted no word of a missing node", verb, code, errOut)
		}
	}
}
