// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// scenario is a world with one record of each kind, whose node "n1" is in the given state.
func scenario(t *testing.T, state node.State) *world {
	t.Helper()
	w, _ := withChassis(t)
	w.seed()
	for path, body := range map[string]string{
		"chassis":           `"description":"rack"`,
		"portgroups":        `"name":"bond0","node_uuid":"$N"`,
		"allocations":       `"name":"a1","resource_class":"gold"`,
		"deploy_templates":  `"name":"CUSTOM_T","steps":[{"interface":"bios","step":"factory_reset","args":{},"priority":1}]`,
		"runbooks":          `"name":"CUSTOM_R","steps":[{"interface":"bios","step":"factory_reset","order":1}]`,
		"inspection_rules":  `"sensitive":true,"actions":[{"op":"fail","args":["no"]}]`,
		"volume/connectors": `"type":"iqn","connector_id":"c","node_uuid":"$N"`,
		"volume/targets":    `"volume_type":"iscsi","volume_id":"v","boot_index":0,"node_uuid":"$N"`,
	} {
		w.want(201, "POST", "/v1/"+path, scenarioIDs.Replace(`{"uuid":"$U",`+body+`}`))
	}
	n, _ := w.store.Node(sampleNode)
	n = n.Clone()
	n.Name, n.Driver, n.ProvisionState, n.Interfaces = "n1", "fake-hardware", state, map[string]string{}
	for _, kind := range node.InterfaceKinds {
		n.Interfaces[kind] = "fake"
	}
	n.Interfaces["network"] = "flat"
	w.rewrite(n)
	return w
}

var scenarioIDs = strings.NewReplacer("$N", sampleNode, "$P", samplePort, "$U", sampleGroup)

// tableRows reads a file of rows whose columns are separated by " | ".
func tableRows(t *testing.T, file string) (rows [][]string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(scenarioIDs.Replace(string(text))) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			rows = append(rows, strings.Split(line, " | "))
		}
	}
	return rows
}

// expect sends "METHOD path [body]" and checks "STATUS [text]" against the answer. A text that starts with "!" must be absent.
func (w *world) expect(request, want string) {
	w.t.Helper()
	parts := append(strings.SplitN(request, " ", 3), "")
	a := w.do(parts[0], "/v1/"+parts[1], parts[2])
	status, text, _ := strings.Cut(want, " ")
	text, absent := strings.CutPrefix(text, "!")
	if strconv.Itoa(a.StatusCode) != status || strings.Contains(a.text+fmt.Sprint(a.Header), text) == absent {
		w.t.Errorf("%s at %s: wanted %s, found %d %.400s", request, w.minor, want, a.StatusCode, a.text)
	}
}

func TestEveryMicroversion(t *testing.T) {
	slow.Costly(t)
	rows := tableRows(t, "testdata/microversions.txt")
	if len(rows) != wire.MaxMinor-wire.MinMinor {
		t.Fatalf("%d rows, wanted one for each version from 1.2 to 1.%d", len(rows), wire.MaxMinor)
	}
	for i, row := range rows {
		t.Run(row[0], func(t *testing.T) {
			t.Parallel() // most of a row's time is the wait for its server to shut down
			if want := wire.VersionString(i + 2); row[0] != want {
				t.Fatalf("wanted the row of %s here", want)
			}
			state := node.Manageable
			if len(row) > 4 {
				state = node.State(row[4])
			}
			w := scenario(t, state)
			w.at(wire.VersionString(i+1)).expect(row[1], row[2])
			w.at(row[0]).expect(row[1], row[3])
		})
	}
}

func TestRulesAcrossResources(t *testing.T) {
	w := scenario(t, node.Manageable)
	for _, row := range tableRows(t, "testdata/rules.txt") {
		w.at(row[0]).expect(row[1], row[2])
	}
}
