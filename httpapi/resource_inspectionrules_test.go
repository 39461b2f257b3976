// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"ferrite/node/inventory"
	"ferrite/persistence"
)

const (
	rulesAt    = "/v1/inspection_rules"
	sampleRule = "0e6c7a1b-55a1-4a1b-9d70-6f3c1f2a9b03"
	anAction   = `"actions":[{"op":"fail","args":["no such machine"]}]`
)

// TestInspectionRuleIsIronics: the answer has Ironic's keys and links.
func TestInspectionRuleIsIronics(t *testing.T) {
	w, _ := withChassis(t)
	sample, err := os.ReadFile("testdata/31-inspection-rule-at-1.96.json")
	if err != nil {
		t.Fatal(err)
	}
	a := w.at("1.96").want(201, "POST", rulesAt, `{"uuid":"`+sampleRule+`","description":"count the cores","priority":50,
		"conditions":[{"op":"is-true","args":{"value":"{inventory[cpu][count]}"}}],"actions":[{"op":"set-attribute","args":{"path":"/properties/cpus","value":"{inventory[cpu][count]}"}}]}`)
	if got := a.Header.Get("Location"); got != "http://h:6385"+rulesAt+"/"+sampleRule {
		t.Errorf("Location %s", got)
	}
	made, _ := a.get("created_at").(string)
	want := strings.TrimSpace(strings.Replace(string(sample), "2026-03-02T08:15:30.120450+00:00", made, 1))
	for _, got := range []string{a.text, w.want(200, "GET", rulesAt+"/"+sampleRule, "").text} {
		if strings.TrimSpace(got) != want {
			t.Errorf(" got %s\nwant %s", got, want)
		}
	}
	if got := w.want(200, "GET", "/v1", "").list("inspection_rules"); len(got) != 2 {
		t.Errorf("the v1 document has inspection_rules %v", got)
	}
}

func TestInspectionRuleLifeCycle(t *testing.T) {
	w, c := withChassis(t)
	for _, body := range []string{`"description":"b","priority":7`, `"description":"a"`} {
		w.want(201, "POST", rulesAt, "{"+body+","+anAction+"}")
	}
	list := func(query string) (names []string) {
		for _, x := range w.want(200, "GET", rulesAt+query, "").list("inspection_rules") {
			name, _ := x.(map[string]any)["description"].(string)
			names = append(names, name)
		}
		return names
	}
	for query, want := range map[string]string{"": "b a", "?sort_key=priority": "a b", "?phase=main&limit=1": "b", "?phase=other": "", "?detail=true": "b a", "?fields=description&sort_dir=desc": "a b"} {
		if got := list(query); !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%s: %v, wanted %s", query, got, want)
		}
	}
	first := w.want(200, "GET", rulesAt, "").list("inspection_rules")[0].(map[string]any)
	if got := strings.Join(sorted(first), " "); got != "description links phase priority uuid" {
		t.Errorf("the short list has %s", got)
	}
	one := rulesAt + "/" + first["uuid"].(string)
	a := w.want(200, "PATCH", one, `[{"op":"replace","path":"/actions/0/args/0","value":"x"},{"op":"add","path":"/conditions","value":[{"op":"!eq","args":[[1,2]],"loop":[1],"multiple":"all"}]},{"op":"remove","path":"/description"}]`)
	if !strings.Contains(a.text, `"args":["x"]`) || !strings.Contains(a.text, `"op":"!eq"`) || a.get("description") != nil {
		t.Errorf("patched: %s", a.text)
	}
	w.want(204, "DELETE", one, "")
	if n := w.store.Len(persistence.KindRule); n != 1 {
		t.Errorf("%d are left, wanted 1", n)
	}
	if got := strings.Join(c.told[len(c.told)-4:], " "); got != "update.start update.end delete.start delete.end" {
		t.Errorf("told %s", got)
	}
}

// TestSensitiveRulesAreNotShown: their operations are hidden from creation on and stay hidden, but can still be changed.
func TestSensitiveRulesAreNotShown(t *testing.T) {
	w, _ := withChassis(t)
	a := w.want(201, "POST", rulesAt, `{"sensitive":true,"actions":[{"op":"set-attribute","args":{"path":"/driver_info/ipmi_password","value":"geheim"}}]}`)
	id, _ := a.get("uuid").(string)
	if a.get("actions") != nil || a.get("conditions") != nil || a.get("sensitive") != true {
		t.Errorf("made: %s", a.text)
	}
	for _, patch := range []string{`{"op":"replace","path":"/sensitive","value":false}`, `{"op":"remove","path":"/sensitive"}`} {
		if a := w.want(400, "PATCH", rulesAt+"/"+id, "["+patch+"]"); !strings.Contains(a.text, "cannot have the sensitive flag unset") {
			t.Errorf("%s: %s", patch, a.text)
		}
	}
	w.want(200, "PATCH", rulesAt+"/"+id, `[{"op":"replace","path":"/actions/0/args/value","value":"neu"}]`)
	if got := w.want(200, "GET", rulesAt+"?detail=true", "").text; strings.Contains(got, "geheim") || strings.Contains(got, "neu") {
		t.Errorf("shown: %s", got)
	}
	x, _ := persistence.One[inventory.InspectionRule](w.store, id)
	if got := x.Operations("actions")[0].(map[string]any)["args"].(map[string]any)["value"]; got != "neu" {
		t.Errorf("stored: %v", got)
	}
}

func TestInspectionRuleRefusals(t *testing.T) {
	w, _ := withChassis(t)
	w.want(201, "POST", rulesAt, `{"uuid":"`+sampleRule+`",`+anAction+`}`)
	for _, c := range []struct {
		method, path, body string
		status             int
		text               string
	}{
		{"POST", rulesAt, `{"uuid":"` + sampleRule + `",` + anAction + `}`, 409, "An inspection rule with UUID " + sampleRule + " already exists."},
		{"POST", rulesAt, `{"description":"x"}`, 400, "'actions' is a required property"},
		{"POST", rulesAt, `{"actions":[]}`, 400, "wanted at least one action"},
		{"POST", rulesAt, `{"actions":{}}`, 400, "found an object, wanted type 'array'"},
		{"POST", rulesAt, `{"actions":["fail"]}`, 400, "wanted an object with op and args"},
		{"POST", rulesAt, `{"actions":[{"op":"explode","args":[]}]}`, 400, `actions: item 0: op: wanted one of add-trait, `},
		{"POST", rulesAt, `{"actions":[{"op":"!fail","args":["x"]}]}`, 400, `found "!fail"`},
		{"POST", rulesAt, `{"actions":[{"op":"fail"}]}`, 400, "fail: args must be either a list or dictionary"},
		{"POST", rulesAt, `{"actions":[{"op":"set-attribute","args":["/extra/a"]}]}`, 400, "Missing: value"},
		{"POST", rulesAt, `{"actions":[{"op":"set-attribute","args":{"path":"/extra/a"}}]}`, 400, "missing required argument(s): value"},
		{"POST", rulesAt, `{"actions":[{"op":"fail","args":{"msg":"x","more":1}}]}`, 400, "unexpected argument(s): more"},
		{"POST", rulesAt, `{"actions":[{"op":"fail","args":["x","y"]}]}`, 400, "2 arguments, wanted at most 1: msg"},
		{"POST", rulesAt, `{"actions":[{"op":"fail","args":["x"],"loop":3}]}`, 400, "loop: wanted a list or an object"},
		{"POST", rulesAt, `{"actions":[{"op":"fail","args":["x"],"invert":true}]}`, 400, `unknown key "invert"`},
		{"POST", rulesAt, `{"conditions":[{"op":"eq","args":[[1]],"multiple":"some"}],` + anAction + `}`, 400, `multiple: wanted one of [any all first last], found "some"`},
		{"POST", rulesAt, `{"phase":"early",` + anAction + `}`, 400, "Invalid phase: early. Valid phases are: main"},
		{"POST", rulesAt, `{"priority":-1,` + anAction + `}`, 400, "Priority must be between 0 and 9999"},
		{"POST", rulesAt, `{"priority":10000,` + anAction + `}`, 400, "Priority must be between 0 and 9999"},
		{"POST", rulesAt, `{"priority":"high",` + anAction + `}`, 400, "priority: wanted a whole number"},
		{"POST", rulesAt, `{"scope":"x",` + anAction + `}`, 400, "'scope' was unexpected"},
		{"PATCH", rulesAt + "/" + sampleRule, `[{"op":"remove","path":"/actions"}]`, 400, "actions is a required property"},
		{"PATCH", rulesAt + "/" + sampleRule, `[{"op":"remove","path":"/actions/0"}]`, 400, "wanted at least one action"},
		{"GET", rulesAt + "/" + nobodysID, "", 404, "Inspection rule " + nobodysID + " could not be found."},
		{"GET", rulesAt + "/cores", "", 400, "Expected a UUID"},
		{"GET", rulesAt + "?sort_key=actions", "", 400, "invalid field for sorting"},
		{"DELETE", rulesAt, "", 400, "Missing mandatory parameter: inspection_rule_uuid"},
	} {
		if a := w.want(c.status, c.method, c.path, c.body); !strings.Contains(a.fault(t)["faultstring"].(string), c.text) {
			t.Errorf("%s %s %s: %s; wanted %q", c.method, c.path, c.body, a.text, c.text)
		}
	}
	w.at("1.95").want(404, "GET", rulesAt, "")
	w.at("1.95").want(405, "POST", rulesAt, "{}")
}
