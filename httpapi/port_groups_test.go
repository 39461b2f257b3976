// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"os"
	"strings"
	"testing"
)

const (
	sampleGroup = "0e6c7a1b-55a1-4a1b-9d70-6f3c1f2a9b03"
	nobodysID   = "0e6c7a1b-55a1-4a1b-9d70-000000000000"
)

// TestPortGroupIsIronics: the response matches the sample, except for the creation time (spec samples/20).
func TestPortGroupIsIronics(t *testing.T) {
	w := newWorld(t)
	w.seed()
	sample, err := os.ReadFile("testdata/20-portgroup-detail-at-1.111.json")
	if err != nil {
		t.Fatal(err)
	}
	a := w.at("1.111").want(201, "POST", "/v1/portgroups", `{"uuid":"`+sampleGroup+`","name":"bond0","node_uuid":"`+sampleNode+`"}`)
	made, _ := a.get("created_at").(string)
	if want := strings.Replace(strings.TrimSpace(string(sample)), "2026-03-02T08:15:30.120450+00:00", made, 1); strings.TrimSpace(a.text) != want {
		t.Errorf(" got %s\nwant %s", a.text, want)
	}
}

func TestPortGroupLifeCycle(t *testing.T) {
	w := newWorld(t)
	w.seed()
	const all = "/v1/portgroups"
	w.want(201, "POST", all, `{"name":"bond0","address":"52:54:00:AA:00:01","node_uuid":"`+sampleNode+`","mode":"802.3ad","properties":{"miimon":100}}`)
	id, _ := w.want(200, "GET", all+"/bond0", "").get("uuid").(string)
	port := w.want(201, "POST", "/v1/ports", `{"node_uuid":"`+sampleNode+`","address":"52:54:00:00:09:01","portgroup_uuid":"`+id+`"}`)
	for path, want := range map[string]int{
		all: 1, all + "/detail": 1, all + "?node=rack7-u12": 1, all + "?address=52:54:00:aa:00:01": 1, all + "?address=52:54:00:aa:00:02": 0,
		"/v1/nodes/rack7-u12/portgroups": 1, "/v1/nodes/rack7-u12/portgroups/detail": 1,
	} {
		if got := w.want(200, "GET", path, "").list("portgroups"); len(got) != want {
			t.Errorf("%s: %d groups, wanted %d", path, len(got), want)
		}
	}
	for path, want := range map[string]int{all + "/bond0/ports": 1, all + "/bond0/ports/detail": 1, "/v1/ports?portgroup=bond0": 1} {
		if got := w.want(200, "GET", path, "").list("ports"); len(got) != want {
			t.Errorf("%s: %d ports, wanted %d", path, len(got), want)
		}
	}
	for _, c := range []struct {
		method, path, body string
		status             int
		text               string
	}{
		{"DELETE", all + "/bond0", "", 400, "contains ports"},
		{"POST", all, `{"name":"bond0","node_uuid":"` + sampleNode + `"}`, 409, "A portgroup with name bond0 already exists."},
		{"POST", all, `{"name":"bond1"}`, 400, "'node_uuid' is a required property"},
		{"POST", all, `{"node_uuid":"` + nobodysID + `"}`, 400, "could not be found"},
		{"POST", all, `{"address":"x","node_uuid":"` + sampleNode + `"}`, 400, "Expected a MAC address"},
		{"POST", "/v1/ports", `{"node_uuid":"` + sampleNode + `","address":"52:54:00:00:09:02","portgroup_uuid":"` + nobodysID + `"}`, 400, "Portgroup " + nobodysID + " could not be found."},
		{"POST", "/v1/ports", `{"node_uuid":"` + sampleNode + `","address":"52:54:00:00:09:02","portgroup_uuid":"` + id + `","physical_network":"net2"}`, 409, `with physical network \"net2\" cannot be in port group`},
		{"GET", all + "/nix", "", 404, "Portgroup nix could not be found."},
	} {
		if a := w.want(c.status, c.method, c.path, c.body); !strings.Contains(a.text, strings.ReplaceAll(c.text, `\"`, `\\\"`)) {
			t.Errorf("%s %s %s: %s; wanted %q", c.method, c.path, c.body, a.text, c.text)
		}
	}
	if a := w.want(200, "PATCH", all+"/bond0", `[{"op":"replace","path":"/mode","value":"balance-rr"},{"op":"remove","path":"/properties/miimon"}]`); a.get("mode") != "balance-rr" || a.get("updated_at") == nil {
		t.Errorf("patched %s", a.text)
	}
	portID, _ := port.get("uuid").(string)
	w.want(204, "DELETE", "/v1/ports/"+portID, "")
	w.want(204, "DELETE", all+"/bond0", "")
	if a := w.at("1.22").want(404, "GET", all, ""); !strings.Contains(a.text, "Resource could not be found.") {
		t.Errorf("before 1.23: %s", a.text)
	}
}
