// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"ferrite/persistence"
)

const (
	sampleTemplate = "0e6c7a1b-55a1-4a1b-9d70-6f3c1f2a9b03"
	sampleSteps    = `[{"interface":"bios","step":"apply_configuration","args":{},"priority":150}]`
)

// TestDeployTemplateIsIronics: the response matches the sample, except for the creation time (spec samples/28).
func TestDeployTemplateIsIronics(t *testing.T) {
	w, _ := withChassis(t)
	sample, err := os.ReadFile("testdata/28-deploy-template.json")
	if err != nil {
		t.Fatal(err)
	}
	a := w.want(201, "POST", "/v1/deploy_templates", `{"uuid":"`+sampleTemplate+`","name":"CUSTOM_HYPER","steps":`+sampleSteps+`}`)
	if got := a.Header.Get("Location"); got != "http://h:6385/v1/deploy_templates/"+sampleTemplate {
		t.Errorf("Location %s", got)
	}
	made, _ := a.get("created_at").(string)
	want := strings.TrimSpace(strings.ReplaceAll(strings.Replace(string(sample), "2026-03-02T08:15:30.120450+00:00", made, 1), "http://h:6385", "http://h:6385"))
	for _, by := range []string{sampleTemplate, "CUSTOM_HYPER"} {
		if got := w.want(200, "GET", "/v1/deploy_templates/"+by, "").text; strings.TrimSpace(got) != want {
			t.Errorf("by %s:\n got %s\nwant %s", by, got, want)
		}
	}
	if got := w.want(200, "GET", "/v1", "").list("deploy_templates"); len(got) != 2 {
		t.Errorf("the v1 document has deploy_templates %v", got)
	}
}

func TestDeployTemplateLifeCycle(t *testing.T) {
	w, c := withChassis(t)
	for _, name := range []string{"CUSTOM_B", "CUSTOM_A"} {
		w.want(201, "POST", "/v1/deploy_templates", `{"name":"`+name+`","extra":{"n":1},"steps":`+sampleSteps+`}`)
	}
	list := func(query string) (names []string) {
		for _, x := range w.want(200, "GET", "/v1/deploy_templates"+query, "").list("deploy_templates") {
			name, _ := x.(map[string]any)["name"].(string)
			names = append(names, name)
		}
		return names
	}
	if got := list(""); !slices.Equal(got, []string{"CUSTOM_B", "CUSTOM_A"}) {
		t.Errorf("in order of creation: %v", got)
	}
	if got := list("?sort_key=name&detail=true"); !slices.Equal(got, []string{"CUSTOM_A", "CUSTOM_B"}) {
		t.Errorf("by name: %v", got)
	}
	short := w.want(200, "GET", "/v1/deploy_templates", "").list("deploy_templates")[0].(map[string]any)
	if got := strings.Join(sorted(short), " "); got != "links name uuid" {
		t.Errorf("the short list has %s", got)
	}
	const one = "/v1/deploy_templates/CUSTOM_A"
	c.spoil = 2 // read again and repeat
	a := w.want(200, "PATCH", one, `[{"op":"replace","path":"/name","value":"HW_CPU_X86_VMX"},{"op":"replace","path":"/steps/0/priority","value":"20"},{"op":"add","path":"/extra/m","value":2}]`)
	if steps := a.list("steps"); a.get("name") != "HW_CPU_X86_VMX" || len(steps) != 1 || steps[0].(map[string]any)["priority"] != 20.0 {
		t.Errorf("patched: %s", a.text)
	}
	w.want(404, "GET", one, "")
	w.want(201, "POST", "/v1/deploy_templates", `{"name":"CUSTOM_A","steps":`+sampleSteps+`}`) // the name is free again
	w.want(204, "DELETE", "/v1/deploy_templates/HW_CPU_X86_VMX", "")
	if n := w.store.Len(persistence.KindTemplate); n != 2 {
		t.Errorf("%d are left, wanted 2", n)
	}
	if got := strings.Join(c.told[len(c.told)-6:], " "); got != "update.start update.end create.start create.end delete.start delete.end" {
		t.Errorf("told %s", got)
	}
}

func TestDeployTemplateRefusals(t *testing.T) {
	w, _ := withChassis(t)
	const all = "/v1/deploy_templates"
	w.want(201, "POST", all, `{"name":"CUSTOM_A","steps":`+sampleSteps+`}`)
	w.want(201, "POST", all, `{"name":"CUSTOM_B","steps":`+sampleSteps+`}`)
	for _, c := range []struct {
		method, path, minor, body string
		status                    int
		text                      string
	}{
		{"POST", all, "1.115", `{"name":"CUSTOM_A","steps":` + sampleSteps + `}`, 409, "A deploy template with name CUSTOM_A already exists."},
		{"PATCH", all + "/CUSTOM_B", "1.115", `[{"op":"replace","path":"/name","value":"CUSTOM_A"}]`, 409, "A deploy template with name CUSTOM_A already exists."},
		{"POST", all, "1.115", `{"name":"hyper","steps":` + sampleSteps + `}`, 400, "The trait 'hyper' is invalid"},
		{"POST", all, "1.115", `{"steps":` + sampleSteps + `}`, 400, "'name' is a required property"},
		{"POST", all, "1.115", `{"name":"CUSTOM_C"}`, 400, "'steps' is a required property"},
		{"POST", all, "1.115", `{"name":"CUSTOM_C","steps":[]}`, 400, "wanted at least one step"},
		{"POST", all, "1.115", `{"name":"CUSTOM_C","steps":[{"interface":"bios","step":"x","priority":1}]}`, 400, "'args' is a required property"},
		{"POST", all, "1.115", `{"name":"CUSTOM_C","steps":[{"interface":"bios","step":"x","args":{},"priority":1},{"interface":"bios","step":"x","args":{"a":1},"priority":2}]}`, 400, "found bios.x twice"},
		{"PATCH", all + "/CUSTOM_B", "1.115", `[{"op":"remove","path":"/steps"}]`, 400, "steps is a required property"},
		{"PATCH", all + "/CUSTOM_B", "1.115", `[{"op":"remove","path":"/name"}]`, 400, "name is a required property"},
		{"GET", all + "/CUSTOM_X", "1.115", "", 404, "Deploy template CUSTOM_X could not be found."},
		{"DELETE", all, "1.115", "", 400, "Missing mandatory parameter: template_ident"},
	} {
		if a := w.at(c.minor).want(c.status, c.method, c.path, c.body); !strings.Contains(a.fault(t)["faultstring"].(string), c.text) {
			t.Errorf("%s %s %s: %s; wanted %q", c.method, c.path, c.body, a.text, c.text)
		}
	}
	w.at("1.54").want(404, "GET", all, "")
	w.at("1.54").want(405, "POST", all, "{}")
}
