// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"os"
	"strings"
	"testing"
)

// TestAllocationIsIronics: the response matches the sample, except for the creation time (spec samples/21).
func TestAllocationIsIronics(t *testing.T) {
	w, _ := withChassis(t)
	sample, err := os.ReadFile("testdata/21-allocation-at-1.60.json")
	if err != nil {
		t.Fatal(err)
	}
	a := w.want(201, "POST", "/v1/allocations", `{"uuid":"9a3e7d55-1f2b-4a61-8f0e-3b5f7c2d1e04","name":"web1","resource_class":"baremetal"}`)
	made, _ := a.get("created_at").(string)
	if want := strings.Replace(strings.TrimSpace(string(sample)), "2026-03-02T08:15:30.120450+00:00", made, 1); strings.TrimSpace(a.text) != want {
		t.Errorf(" got %s\nwant %s", a.text, want)
	}
	if got := w.want(200, "GET", "/v1/allocations", "").list("allocations"); len(got) != 1 || len(got[0].(map[string]any)) != 13 {
		t.Errorf("the list is always detailed, found %v", got)
	}
}

func TestAllocationRequests(t *testing.T) {
	w, _ := withChassis(t)
	w.seed()
	const all = "/v1/allocations"
	w.want(201, "POST", all, `{"name":"a1","resource_class":"gold","owner":"p","candidate_nodes":["rack7-u12"],"traits":["CUSTOM_B","CUSTOM_A"]}`)
	a := w.want(201, "POST", all, `{"name":"a2","resource_class":"tin"}`)
	if one := w.want(200, "GET", all+"/a1", ""); one.list("candidate_nodes")[0] != sampleNode || one.list("traits")[0] != "CUSTOM_A" {
		t.Errorf("made %s", one.text)
	}
	for query, want := range map[string]int{"?resource_class=gold": 1, "?state=allocating": 2, "?state=active": 0, "?owner=p": 1, "?node=rack7-u12": 0, "?limit=1": 1} {
		if got := w.want(200, "GET", all+query, "").list("allocations"); len(got) != want {
			t.Errorf("%s: %d allocations, wanted %d", query, len(got), want)
		}
	}
	if a := w.want(200, "PATCH", all+"/a2", `[{"op":"replace","path":"/name","value":"a3"},{"op":"add","path":"/extra/k","value":1}]`); a.get("name") != "a3" {
		t.Errorf("patched %s", a.text)
	}
	id, _ := a.get("uuid").(string)
	for _, c := range []struct {
		method, path, minor, body string
		status                    int
		text                      string
	}{
		{"POST", all, "1.115", `{"name":"a1","resource_class":"gold"}`, 409, "An allocation with name a1 already exists."},
		{"POST", all, "1.115", `{"name":"b"}`, 400, "'resource_class' is a required property"},
		{"POST", all, "1.115", `{"resource_class":"gold","candidate_nodes":["nix"]}`, 400, "Node nix could not be found."},
		{"POST", all, "1.115", `{"resource_class":"gold","traits":["x"]}`, 400, "The trait 'x' is invalid"},
		{"POST", all, "1.115", `{"resource_class":"gold","name":"` + id + `"}`, 400, "no UUID"},
		{"POST", all, "1.57", `{"node":"rack7-u12"}`, 406, "1.58"},
		{"POST", all, "1.59", `{"resource_class":"gold","owner":"p"}`, 406, "1.60"},
		{"PATCH", all + "/a1", "1.115", `[{"op":"replace","path":"/resource_class","value":"tin"}]`, 400, "Only the following can be updated: extra, name"},
		{"GET", all + "?owner=p", "1.59", "", 406, "1.60"},
		{"GET", all + "/nix", "1.115", "", 404, "Allocation nix could not be found."},
		{"GET", "/v1/nodes/rack7-u12/allocation", "1.115", "", 404, "has no allocation"},
	} {
		if a := w.at(c.minor).want(c.status, c.method, c.path, c.body); !strings.Contains(a.fault(t)["faultstring"].(string), c.text) {
			t.Errorf("%s %s %s: %s; wanted %q", c.method, c.path, c.body, a.text, c.text)
		}
	}
	n, _ := w.store.Node(sampleNode)
	given := n.Clone()
	given.AllocationUUID = id
	w.rewrite(given)
	for query, keys := range map[string]int{"": 13, "?fields=name,state": 3} {
		if a := w.want(200, "GET", "/v1/nodes/rack7-u12/allocation"+query, ""); a.get("name") != "a3" || len(a.object()) != keys {
			t.Errorf("of the node%s: %s", query, a.text)
		}
	}
	w.rewrite(n)
	w.at("1.56").want(405, "PATCH", all+"/a1", "[]")
	w.at("1.51").want(404, "GET", all, "")
	w.at("1.51").want(405, "POST", all, "{}")
	w.at("1.115").want(204, "DELETE", all+"/a3", "")
}
