// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestARefusalNamesTheNodeAndAStepThatFits(t *testing.T) {
	api, _ := conductorWithNodes(t, 5)
	provisionAll(t, "n[1-4]", "manage", "provide")
	provisionAll(t, "n[1-3]", "deploy")
	require.Regexp(t, "^0\n", transcript("node set n[1-2] protected=true"))
	require.Regexp(t, "^0\n", transcript("node set n4 resource_class=small"))
	gone := httptest.NewServer(nil)
	gone.Close()

	for line, want := range map[string]string{
		"node provision undeploy n1":     `(?s)n1 failed: Node n1 is protected.*\nnext \(protected\): .*: ferrite node set n1 protected=false\n`,
		"node provision undeploy n[1-2]": `ferrite node set 'n\[1-2\]' protected=false\n`,
		"node provision manage n3":       `on node "n3" .*\nnext: .*keep its system: ferrite node maintenance on n3\n`,
		"node provision provied n4":      `verb "provied": wanted .*provide`,
		"node provision clean n5":        `next: the node must be manageable first`,
		"node release n4 --guard":        `ferrite: Node n4 has no unfinished firmware work`,
		"node trait add gpu n4":          `like CUSTOM_GPU\n`,
		"node timeline n9":               `ferrite: Node n9 could not be found: "ferrite node list"`,
		"job show none":                  `ferrite: Job none could not be found`,

		"allocation create a --resource-class small --owner blue": `blue neither owns nor leases.*ferrite node set n4 lessee=blue\n`,
		"allocation create a --resource-class large --owner blue": `for a: no available nodes match the resource class large\. To see`,
		"node deploy n4 --image " + gone.URL + "/a.raw":           `Check the URL and the image server; .*--checksum\n`,
	} {
		out := transcript(line)
		assert.Regexp(t, want, out, line)
		assert.NotRegexp(t, `^0|[0-9a-f]{8}-[0-9a-f]{4}-|\(40\d\)|has the details`, out, line)
	}

	n, err := api.GetNode(t.Context(), "n1")
	require.NoError(t, err)
	assert.Regexp(t, `"error": "Node `+n.UUID+` is protected.* \(403\)"`, transcript("node provision undeploy n1 -o json"))
}

func TestAFailedPowerCommandFailsAlthoughTheRecordMatches(t *testing.T) {
	for events, want := range map[string]string{
		`[{"kind": "operation", "failed": true}]`:  "^1\nn1 failed: the BMC said no\n.*has the details",
		`[{"kind": "operation", "failed": false}]`: "^0\npower off: n1\n", // last_error is only a note
		`[]`: "^1\nn1 failed: the BMC said no\n",
	} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/timeline") {
				_, _ = io.WriteString(w, `{"events": `+events+`}`)
			} else {
				_, _ = io.WriteString(w, `{"name": "n1", "power_state": "power off", "last_error": "the BMC said no"}`)
			}
		}))
		assert.Regexp(t, want, transcript("node power off n1 --wait --api "+s.URL), events)
		s.Close()
	}
}
